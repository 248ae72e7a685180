using DotNext.Net.Cluster;
using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Inspection;

/// <summary>Reads the log in a spool directory and never changes it. The daemon must be stopped: a write in progress
/// would look like an interrupted one. Memory use does not grow with the log, because only one segment is in memory at
/// a time.</summary>
public sealed class StoredLog
{
    private readonly string _directory;
    private readonly IStoreFiles _files = new ReadOnlyFiles();

    /// <param name="spoolDirectory">The daemon's <c>spool_dir</c>.</param>
    /// <param name="name">Name of the log's directory in the spool, as in
    /// <see cref="LogGeneration.Directory"/>.</param>
    public StoredLog(string spoolDirectory, string name = LogGeneration.FirstDirectory) =>
        _directory = LogDirectory.PathIn(spoolDirectory, name);

    public string Directory => _directory;

    public bool Exists => System.IO.Directory.Exists(_directory);

    /// <summary>The identity that <see cref="LogReport.VotedFor"/> contains for the member with this log
    /// port.</summary>
    public static byte[] MemberIdOf(IPEndPoint endPoint)
    {
        var bytes = new byte[ClusterMemberId.Size];
        ClusterMemberId.FromEndPoint(endPoint).Format(bytes);
        return bytes;
    }

    /// <summary>Reads every byte of the log. The report is sound exactly if the daemon could open the log.</summary>
    /// <param name="misread">Returns why the daemon could not use a payload, or null. Called once for each payload, in
    /// order. Without it, payloads are not checked.</param>
    /// <exception cref="IOException">The directory cannot be listed.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read the directory.</exception>
    public LogReport Verify(Func<ReadOnlyMemory<byte>, string?>? misread = null) =>
        new LogCheck(_directory, _files, misread).Run();

    /// <summary>The state in the snapshot that <see cref="Verify"/> found.</summary>
    /// <exception cref="IOException">The snapshot cannot be read, or was replaced in the meantime.</exception>
    public ReadOnlyMemory<byte> ReadSnapshot(LogReport report)
    {
        var line = report.Snapshot ?? throw new ArgumentException("there is no snapshot", nameof(report));
        using var file = _files.Open(Path.Combine(_directory, line.Name));
        var bytes = new byte[file.Length];
        return
            file.Read(bytes, 0) == bytes.Length
            && StoredSnapshot.Read(bytes) is { } snapshot
            && snapshot.Index == line.Index
            ? snapshot.State
            : throw new IOException($"{file.Path} has changed since it was looked at");
    }

    /// <summary>Passes the sound entries from <paramref name="fromIndex"/> to <paramref name="toIndex"/> to the
    /// callback, in order, up to the first damage.</summary>
    /// <param name="report">Result of <see cref="Verify"/>.</param>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public void Read(LogReport report, long fromIndex, long toIndex, Action<InspectedEntry> onEntry) =>
        new EntryWalk(_directory, _files, report).Read(fromIndex, toIndex, onEntry);
}
