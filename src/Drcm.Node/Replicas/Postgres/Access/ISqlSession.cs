namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>Runs SQL statements that do not depend on each other. It lets a replica query its primary through an
/// ordinary connection, or through a WAL sender if the primary has reached <c>max_connections</c>.</summary>
internal interface ISqlSession : IAsyncDisposable
{
    /// <returns>The columns of each row as text.</returns>
    /// <param name="values">For <c>$1</c> and so on: texts, and no secrets.</param>
    /// <exception cref="DatabaseException">The server refused the statement, or does not answer.</exception>
    Task<List<string?[]>> AskAsync(string statement, CancellationToken cancellationToken, params string[] values);
}

internal static class SqlSessions
{
    /// <returns>The first column of the first row; null: it is NULL, or there is none.</returns>
    /// <exception cref="DatabaseException">The server refused the statement, or does not answer.</exception>
    public static async Task<string?> OneAsync(
        this ISqlSession session,
        string statement,
        CancellationToken cancellationToken,
        params string[] values
    ) => await session.AskAsync(statement, cancellationToken, values) is [[var first, ..], ..] ? first : null;
}
