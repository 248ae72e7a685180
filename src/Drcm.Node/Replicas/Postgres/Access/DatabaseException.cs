using Drcm.Node.Replicas.Databases;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Replicas.Databases.Agent;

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

    public override bool IsOfLostFile =>
        InnerException
            is Npgsql.PostgresException
            {
                SqlState: Npgsql.PostgresErrorCodes.UndefinedFile,
                InvariantSeverity: "FATAL"
            };

    public override bool IsLockedOut =>
        InnerException
            is Npgsql.PostgresException
            {
                SqlState: Npgsql.PostgresErrorCodes.InvalidAuthorizationSpecification
                    or Npgsql.PostgresErrorCodes.ObjectNotInPrerequisiteState,
                InvariantSeverity: "FATAL",
            };

    /// <summary>The server takes no session, because it is starting, crashing or shutting down.</summary>
    public bool IsOfEndingServer => InnerException is Npgsql.PostgresException { SqlState: ['5', '7', 'P', ..] };

    /// <summary>The server itself has refused, for another reason.</summary>
    public bool IsOfLiveServer => InnerException is Npgsql.PostgresException && !IsOfEndingServer;

    /// <summary>A failed start has no error code, but PostgreSQL names the file in each language.</summary>
    public override bool IsOfAccessRules => Message.Contains("pg_hba.conf", StringComparison.Ordinal);

    public override bool IsFull =>
        InnerException is Npgsql.PostgresException { SqlState: Npgsql.PostgresErrorCodes.TooManyConnections };
}
