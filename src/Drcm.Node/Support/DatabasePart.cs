using Drcm.Node.Postgres;
using Drcm.StateMachine.Configuration;

namespace Drcm.Node.Support;

/// <summary>The settings and the log of a replicated PostgreSQL for a report. They are read as their owner.</summary>
/// <param name="Files">Null: they were not found, and <paramref name="WhyNot"/> has the reason.</param>
internal sealed record DatabasePart(string Name, DatabaseFiles? Files, string WhyNot)
{
    /// <summary>Holds any file of settings, and the last hours of a usual log.</summary>
    private const int FileBytesMax = 256 * 1024;

    private static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Names in the report, and paths.</summary>
    public IEnumerable<(string Name, string Path)> Settings => Files is null ? []
        : new[] { Files.Settings, Path.Combine(Files.Data, "postgresql.auto.conf"), Files.OwnSettings, Files.Access }.Select(p => ($"{Name}/{Path.GetFileName(p)}", p));

    public static Task<DatabasePart[]> FindAsync(ReportPlace place) => Task.WhenAll((place.Definition()?.Resources ?? []).OfType<PostgresDefinition>().Select(FindAsync));

    /// <exception cref="IOException">It cannot be read.</exception>
    public string Read(string path, Secrets secrets) =>
        Encoding.UTF8.GetString(Files!.Owner.Read(() => LogTails.Read(new FileInfo(path), secrets, FileBytesMax)).Lines.Span);

    /// <exception cref="IOException">It cannot be read.</exception>
    public string Log(Secrets secrets) => string.Concat(ServerMessages.WithoutData(Read(ServerLog.PathOf(Files!), secrets).Split('\n')).Select(l => $"{l}\n"));

    private static async Task<DatabasePart> FindAsync(PostgresDefinition row)
    {
        var name = $"postgres/{row.Id.Nickname}";
        using var patience = new CancellationTokenSource(SearchTimeout);
        try
        {
            return new DatabasePart(name, await Task.Run(() => new DatabaseSearch().FindAsync(row.Cluster, patience.Token)).WaitAsync(patience.Token), "");
        }
        catch (Exception e) when (e is DatabaseException or IOException or UnauthorizedAccessException or OperationCanceledException)
        {
            return new DatabasePart(name, null, e is OperationCanceledException ? "its disk does not answer" : e.Message);
        }
    }
}
