using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Finds errors that a server has logged since this object was created. A server writes to the file that it
/// gets at the start, and later to that of its log collector, which Red Hat turns on.</summary>
/// <remarks>It lets drcm quote PostgreSQL's own reason when a start or a reload fails.</remarks>
internal sealed class ServerLog
{
    private const string Collected = "stderr ";

    /// <summary>The most that is read, at the end of a file. In a crash, each session may add a few lines.</summary>
    private const int BytesMax = 1 << 20;

    private readonly DatabaseFiles _files;
    private readonly Dictionary<string, long> _ends;

    /// <summary>Remembers where the logs end now.</summary>
    public ServerLog(DatabaseFiles files)
    {
        _files = files;
        _ends = Paths().ToDictionary(p => p, p => BestEffort.Read(() => new FileInfo(p).Length, 0));
    }

    /// <summary>The file with the newest messages.</summary>
    public static string PathOf(DatabaseFiles files)
    {
        var lines = files.Owner.TextOf(Path.Combine(files.Data, "current_logfiles")).Split('\n');
        return lines.FirstOrDefault(l => l.StartsWith(Collected, StringComparison.Ordinal)) is { } line
            ? Path.Combine(files.Data, line[Collected.Length..])
            : files.Log;
    }

    /// <returns>The newest fatal message, with its details and its hint; null: there is none.</returns>
    public string? Reason() => Find(ServerMessages.Reason);

    /// <returns>Why a reload has left TLS as it was; null: none has. The next start would fail.</returns>
    public string? WhyNoTls() => Find(ServerMessages.WhyNoTls);

    /// <returns>The message with which the end of a running server began; null: there is none.</returns>
    public string? WhyStopped() => Find(ServerMessages.WhyStopped);

    private string? Find(Func<string[], string?> read) =>
        Paths().Select(path => FindIn(path, read)).FirstOrDefault(r => r is not null);

    private IEnumerable<string> Paths() => new[] { PathOf(_files), _files.Log }.Distinct();

    private string? FindIn(string path, Func<string[], string?> read) =>
        BestEffort.Read(
            () =>
            {
                using var log = _files.Owner.Read(() => new StreamReader(path));
                var (former, length) = (_ends.GetValueOrDefault(path), log.BaseStream.Length);
                // A file that has become shorter was rotated.
                log.BaseStream.Position = Math.Max(former <= length ? former : 0, length - BytesMax);
                return read(TerminalCodes.Without(log.ReadToEnd()).Split('\n'));
            },
            null
        );
}
