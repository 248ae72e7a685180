using Drcm.Consensus;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.History.Audit;
using Microsoft.Data.Sqlite;

namespace Drcm.Integration.Tests.Node.History;

/// <summary>The audit.db of one test, with methods to fill, change and query it.</summary>
/// <param name="elsewhere">Path of the file; null: in its own temporary directory.</param>
internal sealed class AuditFile(string? elsewhere = null) : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public string Path => elsewhere ?? _directory[AuditDatabase.FileName];

    public string Aside => Path + AuditDatabase.SetAsideSuffix;

    /// <summary>Writes these entries to the history, as a daemon does after its start, and commits at the
    /// end.</summary>
    /// <param name="killedAfter">Number of entries after which the process ends with its transaction open; null: it
    /// does not.</param>
    /// <param name="perTransaction">Entries of one transaction.</param>
    public void Project(IEnumerable<CommittedEntry> entries, int? killedAfter = null, int perTransaction = 50)
    {
        using var database = AuditDatabase.Open(Path);
        using var projector = new AuditProjector(database, TimeProvider.System);
        var taken = 0;
        foreach (var entry in entries)
        {
            if (taken++ == killedAfter)
                return;
            projector.Take(entry);
            if (taken % perTransaction == 0)
                projector.Commit();
        }
        projector.Commit();
    }

    /// <summary>Every row of every table that follows from the log, in order.</summary>
    public IReadOnlyList<string> Dump() =>
        [
            .. ((string[])["events", "ownership", "outages", "node_intervals"]).SelectMany(t =>
                Query($"select '{t}', * from {t}")
            ),
            .. Query("select from_idx, to_idx from gaps"),
            .. Query($"select key, value from meta where key <> '{HistoryClock.Key}'"),
        ];

    public IReadOnlyList<string> Query(string text)
    {
        using var connection = Connect(SqliteOpenMode.ReadOnly);
        using var command = connection.CreateCommand();
        command.CommandText = text;
        using var reader = command.ExecuteReader();
        var rows = new List<string>();
        while (reader.Read())
            rows.Add(string.Join('|', Enumerable.Range(0, reader.FieldCount).Select(reader.GetValue)));
        return rows;
    }

    public void Change(string text)
    {
        using var connection = Connect(SqliteOpenMode.ReadWrite);
        using var command = connection.CreateCommand();
        command.CommandText = text;
        command.ExecuteNonQuery();
    }

    public SqliteConnection Connect(SqliteOpenMode mode)
    {
        var connection = new SqliteConnection(
            new SqliteConnectionStringBuilder
            {
                DataSource = Path,
                Mode = mode,
                Pooling = false,
            }.ToString()
        );
        connection.Open();
        return connection;
    }

    public void Dispose() => _directory.Dispose();
}
