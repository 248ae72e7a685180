using Drcm.Node.Replicas.Databases;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>PostgreSQL refused something, or does not answer. The message says what to do, if drcm knows it.</summary>
internal sealed class DatabaseException(string message, Exception? inner = null)
    : ReplicaException(TerminalCodes.Without(message), inner)
{
    /// <summary>Each attempt costs the primary a checkpoint, and WAL for its archive. So the driver doubles its pause
    /// before each retry.</summary>
    public bool IsCostly { get; init; }

    /// <summary>The server did not start. The node reports that, so that no switchover waits for this server.</summary>
    public bool IsOfStart { get; init; }

    /// <summary>The server has neither answered nor refused. Callers do not take that as proof of a wrong setting or
    /// login, and the health poll keeps waiting.</summary>
    public bool IsTimeout => InnerException is TimeoutException or { InnerException: TimeoutException };

    /// <summary>The host lacks the locale of the database, so drcm asks the administrator to install it. All other
    /// errors of PostgreSQL's <c>CheckMyDatabase</c> have their own SQLSTATE.</summary>
    public bool IsLocaleMissing =>
        InnerException
            is Npgsql.PostgresException
            {
                Routine: "CheckMyDatabase",
                SqlState: Npgsql.PostgresErrorCodes.InternalError
            };

    /// <summary>A file that the server needs is gone, such as its shared memory after <c>RemoveIPC</c> of systemd. Only
    /// a start recreates it, so drcm stops the server or asks for a restart.</summary>
    public bool IsOfLostFile =>
        InnerException
            is Npgsql.PostgresException
            {
                SqlState: Npgsql.PostgresErrorCodes.UndefinedFile,
                InvariantSeverity: "FATAL"
            };

    /// <summary>The role may not log in, or the database accepts no sessions. A read-only replica cannot change that.
    /// So drcm tells the administrator to allow the login on the primary, and how to get a new base backup for a
    /// replica that cannot rejoin.</summary>
    public bool IsLockedOut =>
        InnerException
            is Npgsql.PostgresException
            {
                SqlState: Npgsql.PostgresErrorCodes.InvalidAuthorizationSpecification
                    or Npgsql.PostgresErrorCodes.ObjectNotInPrerequisiteState,
                InvariantSeverity: "FATAL",
            };

    /// <summary>The server has no free connection; this is not about its disk. Callers treat the server as working, and
    /// do without the session: they ask through a WAL sender, read the WAL files, or skip a check.</summary>
    public bool IsFull =>
        InnerException is Npgsql.PostgresException { SqlState: Npgsql.PostgresErrorCodes.TooManyConnections };
}
