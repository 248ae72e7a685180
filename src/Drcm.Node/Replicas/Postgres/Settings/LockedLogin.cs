using Drcm.Node.Replicas.Postgres.Access;
using Npgsql;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Detects that drcm is locked out of its local server: the superuser that is named after the owner of the
/// data may not log in, or the database <c>postgres</c> allows no connections. Open sessions continue, and the change
/// reaches all replicas. Once the primary is gone, nobody can undo it.</summary>
internal static class LockedLogin
{
    private const string Where = "on the primary: until then, no replica can take over";
    private const string ForDatabase = $"run ALTER DATABASE postgres ALLOW_CONNECTIONS true {Where}";

    private const string Locks = """
        select not exists (select from pg_roles where rolname = $1 and rolcanlogin),
          exists (select from pg_database where datname = 'postgres' and not datallowconn)
        """;

    /// <returns>The remedy; null: the server would accept a new session.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<string?> FindAsync(DatabaseSession session, CancellationToken cancellationToken) =>
        await session.AskAsync(Locks, cancellationToken, session.User) switch
        {
            [["t", _]] => ForRole(session.User),
            [[_, "t"]] => ForDatabase,
            _ => null,
        };

    /// <exception cref="DatabaseException">With the remedy, if a primary refuses the session in this way.</exception>
    public static async Task<DatabaseSession> OpenAsync(
        Postmaster server,
        DatabaseFiles files,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await DatabaseSession.OpenAsync(server, files.Owner, cancellationToken);
        }
        catch (DatabaseException e) when (server.IsPrimary && RemedyFor(e, files.Owner.Name) is { } remedy)
        {
            throw new DatabaseException(remedy, e.InnerException);
        }
    }

    /// <returns>Null: the session was refused for another reason.</returns>
    public static string? RemedyFor(DatabaseException refusal, string user) =>
        (refusal.IsLockedOut ? refusal.InnerException : null) switch
        {
            PostgresException { Routine: "InitializeSessionUserId" } => ForRole(user),
            PostgresException { Routine: "CheckMyDatabase" } => ForDatabase,
            _ => null,
        };

    private static string ForRole(string user) => $"run ALTER ROLE \"{user}\" LOGIN {Where}";
}
