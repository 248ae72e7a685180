using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>WAL of a former primary that the present one lacks. Its rows were never acknowledged, but somebody may ask
/// for them.</summary>
internal sealed class DivergedWal(DatabaseFiles files, OwnFolders folders)
{
    /// <summary>1 GB with segments of the usual size. WAL that was never acknowledged is much less.</summary>
    private const int SegmentsMax = 64;

    /// <summary>Former primaries whose WAL is kept at the same time.</summary>
    private const int FoldersMax = 3;

    /// <summary>Characters of the timeline and of the number in the name of a segment.</summary>
    private const int TimelineChars = 8;
    private const int NameChars = 24;

    /// <summary>Copies the segments of this timeline from the fork to the end into a folder beside the data. Later ones are recycled, and have old WAL.</summary>
    /// <exception cref="IOException">Not stored.</exception>
    public void Save(WalEnd fork, WalEnd end)
    {
        var segments = new DirectoryInfo(files.Wal).GetFiles().Where(f => f.Name.Length == NameChars && f.Name.All(char.IsAsciiHexDigit) && IsBetween(f, fork, end))
            .OrderBy(f => f.Name, StringComparer.Ordinal).Take(SegmentsMax).ToArray();
        if (segments.Length == 0) return;
        var folder = SiblingFolders.Of(files, $"{KeptData.Diverged}{fork.Timeline}-{fork.Position:X}");
        var (place, bytes) = (Path.GetDirectoryName(folder)!, segments.Where(s => !File.Exists(Path.Combine(folder, s.Name))).Sum(s => s.Length));
        if (new DriveInfo(place).AvailableFreeSpace < bytes)
            throw new IOException($"{place} needs {DatabaseFindings.Size(bytes)} free for the WAL that the primary lacks; make room there");
        // An earlier attempt has left its folder.
        if (!folders.All.Any(f => f.Path == folder)) folder = folders.Make(folder, KeptData.Until);
        files.Owner.Do(() =>
        {
            foreach (var segment in segments) segment.CopyTo(Path.Combine(folder, segment.Name), overwrite: true);
        });
        var older = folders.All.Where(f => f.Path.StartsWith(SiblingFolders.Of(files, KeptData.Diverged), StringComparison.Ordinal)).SkipLast(FoldersMax).ToArray();
        folders.Remove(older.Contains);
    }

    /// <summary>The name has the timeline, the upper half of the position, and the number of the segment in the lower
    /// half.</summary>
    private static bool IsBetween(FileInfo segment, WalEnd fork, WalEnd end)
    {
        var timeline = Convert.ToInt32(segment.Name[..TimelineChars], 16);
        var upper = Convert.ToInt64(segment.Name[TimelineChars..(2 * TimelineChars)], 16);
        var number = Convert.ToInt64(segment.Name[(2 * TimelineChars)..], 16);
        var start = (upper << 32) + (number * segment.Length);
        return timeline == fork.Timeline && start + segment.Length > fork.Position && start <= end.Position;
    }
}
