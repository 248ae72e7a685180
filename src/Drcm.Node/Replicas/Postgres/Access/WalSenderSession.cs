namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>A fallback SQL session through a WAL sender, for a primary that has reached <c>max_connections</c>. Its
/// clients' commits may wait for the very replica that asks, so no connection would ever become free. A connection with
/// <c>replication=database</c> runs SQL, and counts against <c>max_wal_senders</c> instead. It allows only the simple
/// protocol, which Npgsql lacks, so each statement is a call of <c>psql</c>.</summary>
internal sealed class WalSenderSession : ISqlSession
{
    /// <summary>Separates the rows from warnings, which come first.</summary>
    private const string Start = "\u0002";

    private const string Null = "\u001d",
        RowEnd = "\u001e",
        FieldEnd = "\u001f";

    /// <summary>Timeout of a statement, long enough to add up the file sizes of a large database.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    private readonly PrimaryAddress _primary;
    private readonly DatabaseFiles _files;
    private readonly DatabaseException _refusal;

    private WalSenderSession(PrimaryAddress primary, DatabaseFiles files, DatabaseException refusal) =>
        (_primary, _files, _refusal) = (primary, files, refusal);

    /// <summary>Opens an ordinary session, or falls back to a WAL sender if the primary has too many clients.</summary>
    /// <exception cref="DatabaseException">The primary refuses for another reason, or does not answer.</exception>
    public static async Task<ISqlSession> OpenOrFallBackAsync(
        PrimaryAddress primary,
        DatabaseFiles files,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await DatabaseSession.OpenAsync(primary, files.Owner, cancellationToken);
        }
        catch (DatabaseException e) when (e.IsFull)
        {
            return new WalSenderSession(primary, files, e);
        }
    }

    /// <remarks>Each failure has <see cref="DatabaseException.IsFull"/> set.</remarks>
    public async Task<List<string?[]>> AskAsync(
        string statement,
        CancellationToken cancellationToken,
        params string[] values
    )
    {
        string[] words =
        [
            "-XAtqw",
            "-v",
            "ON_ERROR_STOP=1",
            "-F",
            FieldEnd,
            "-R",
            RowEnd,
            "-P",
            $"null={Null}",
            "-d",
            $"{_primary.PublicInfo(DatabaseSession.Name)} dbname=postgres replication=database",
            "-c",
            $"prepare asked{Listed(values.Select(_ => "text"))} as {statement}",
            "-c",
            $"\\echo -n {Start}",
            "-c",
            $"execute asked{Listed(values.Select(Literal))}",
        ];
        try
        {
            var output = await new DatabasePrograms(_files).RunAsync(
                "psql",
                words,
                Timeout,
                cancellationToken,
                environment: [.. _primary.Environment, "PGCLIENTENCODING=UTF8"]
            );
            return output.Split(Start, 2) is [_, var rows]
                ? Parse(rows)
                : throw new DatabaseException("the answer of psql is too long");
        }
        catch (DatabaseException e)
        {
            throw new DatabaseException($"{_refusal.Message}; {e.Message}", _refusal.InnerException);
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Splits the output of <c>psql</c> into rows and fields, without its final line break.</summary>
    private static List<string?[]> Parse(string rows) =>
        rows.Length == 0
            ? []
            :
            [
                .. rows[..^1]
                    .Split(RowEnd)
                    .Select(row => row.Split(FieldEnd).Select(f => f == Null ? null : f).ToArray()),
            ];

    private static string Listed(IEnumerable<string> items) =>
        string.Join(", ", items) is { Length: > 0 } list ? $"({list})" : "";

    private static string Literal(string value) =>
        $"E'{value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("'", "''", StringComparison.Ordinal)}'";
}
