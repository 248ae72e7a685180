using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Wal;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Notices whether a recovery advances through the WAL on its disk. It needs no session, which a server
/// accepts only late in a crash recovery: the kernel shows how far the startup process has read. A server that advances
/// counts neither as hung nor as waiting for WAL.</summary>
internal sealed class ReplayWatch(DatabaseFiles files)
{
    private (string Segment, string? BytesRead)? _position;

    /// <summary>The file of WAL that was replayed at the last check; null: none was.</summary>
    public string? Segment => _position?.Segment;

    /// <summary>Checks how far the server has read. WAL that still arrives does not count, because its replay would
    /// never end.</summary>
    /// <returns>Whether the replay has advanced since the last check.</returns>
    public bool HasAdvanced() => HasAdvanced(Postmaster.Named(files, "startup"));

    /// <inheritdoc cref="HasAdvanced()"/>
    public bool HasAdvanced(IEnumerable<int> startupPids)
    {
        var former = _position;
        _position = startupPids.Select(id => BestEffort.Read(() => PositionOf(id), null)).FirstOrDefault();
        return former is not null
            && _position is not null
            && former != _position
            && !Postmaster.Named(files, "walreceiver").Any();
    }

    /// <returns>Null: the process has no segment open. At the end of the WAL, it keeps reading the last page, but
    /// closes the file each time.</returns>
    private static (string Segment, string? BytesRead)? PositionOf(int id)
    {
        var segment = new DirectoryInfo($"/proc/{id}/fd")
            .EnumerateFileSystemInfos()
            .Select(open => Path.GetFileName(open.LinkTarget))
            .FirstOrDefault(WalSegments.IsSegment);
        if (segment is null)
            return null;
        return (segment, BestEffort.Read(() => File.ReadLines($"/proc/{id}/io").FirstOrDefault(), null));
    }
}
