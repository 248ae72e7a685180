using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.History.Audit;
using Microsoft.Data.Sqlite;

namespace Drcm.Bench;

/// <summary>Keeps a transaction open in the audit.db of every host. For the audit history, this has the same effect as
/// a disk that hangs; nothing else is affected.</summary>
internal sealed class HeldAudits : IDisposable
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(100);

    private readonly List<SqliteConnection> _held = [];

    public static async Task<HeldAudits> TakeAsync(ClusterOfHosts cluster)
    {
        await cluster.UntilAtHomeAsync(CancellationToken.None);
        var audits = new HeldAudits();
        foreach (var daemon in cluster.Daemons)
        {
            var path = Path.Combine(daemon.Host.SpoolDirectory, AuditDatabase.FileName);
            while (!IsMade(path))
                await Task.Delay(Pace);
            var connection = new SqliteConnection($"Data Source={path};Pooling=False");
            await connection.OpenAsync();
            using var command = connection.CreateCommand();
            command.CommandText = "begin immediate";
            await command.ExecuteNonQueryAsync();
            audits._held.Add(connection);
        }
        return audits;
    }

    public void Dispose()
    {
        foreach (var connection in _held)
            connection.Dispose();
    }

    /// <summary>A daemon creates the database a moment after its start.</summary>
    private static bool IsMade(string path) => File.Exists(path) && File.Exists($"{path}-wal");
}
