using Drcm.Node.Replicas.Databases;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>PostgreSQL refused something, or does not answer. The message says what to do, if drcm knows it.</summary>
internal sealed class DatabaseException(string message, Exception? inner = null) : ReplicaException(message, inner)
{
    /// <summary>A retry is expensive: each attempt costs the primary a checkpoint, and WAL for its archive.</summary>
    public bool IsCostly { get; init; }

    /// <summary>The server did not start.</summary>
    public bool IsOfStart { get; init; }

    /// <summary>The server has neither answered nor refused.</summary>
    public bool IsTimeout => InnerException is TimeoutException or { InnerException: TimeoutException };

    /// <summary>The host lacks the locale of the database. All other errors of PostgreSQL's <c>CheckMyDatabase</c> have
    /// their own SQLSTATE.</summary>
    public bool IsLocaleMissing =>
        InnerException
            is Npgsql.PostgresException
            {
                Routine: "CheckMyDatabase",
                SqlState: Npgsql.PostgresErrorCodes.InternalError
            };

    /// <summary>A file that the server needs is gone, such as its shared memory after <c>RemoveIPC</c> of systemd. Only
    /// a start makes it again.</summary>
    public bool IsOfLostFile =>
        InnerException
            is Npgsql.PostgresException
            {
                SqlState: Npgsql.PostgresErrorCodes.UndefinedFile,
                InvariantSeverity: "FATAL"
            };

    /// <summary>The role may not log in, or the database accepts no sessions. A replica cannot change that.</summary>
    public bool IsLockedOut =>
        InnerException
            is Npgsql.PostgresException
            {
                SqlState: Npgsql.PostgresErrorCodes.InvalidAuthorizationSpecification
                    or Npgsql.PostgresErrorCodes.ObjectNotInPrerequisiteState,
                InvariantSeverity: "FATAL",
            };

    /// <summary>The server has too many clients.</summary>
    public bool IsFull =>
        InnerException is Npgsql.PostgresException { SqlState: Npgsql.PostgresErrorCodes.TooManyConnections };
}
