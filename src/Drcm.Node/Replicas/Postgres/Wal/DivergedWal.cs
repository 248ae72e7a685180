using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Saves the WAL of a former primary that the present primary lacks, before a rewind removes it. No replica
/// has confirmed its commits, but somebody may ask for them: a client that cancels the wait gets no error.</summary>
internal sealed class DivergedWal(ReplicaContext context)
{
    /// <summary>Copies the segments of the fork's timeline, from the fork to the end, into a folder beside the data.
    /// Files after the end only wait to be reused, and contain old WAL.</summary>
    /// <param name="evidence">A clause: the primary has every acknowledged commit.</param>
    /// <exception cref="IOException">Not stored.</exception>
    public void Save(WalEnd fork, WalEnd end, string evidence)
    {
        var files = context.Files;
        var segments = new DirectoryInfo(files.Wal)
            .GetFiles()
            .Where(f => WalSegments.IsSegment(f.Name) && IsBetween(f, fork, end))
            .ToArray();
        if (segments.Length == 0)
            return;
        var folder = KeptData.FolderFor(context, $"{KeptData.Diverged}{fork.Timeline}-{fork.Position:X}");
        var why = $"it is WAL that the primary lacks, and {evidence}";
        // Schedules the folder's deletion before it exists. The second call records its size.
        context.Safety.Retire(context.Subject, folder, why);
        // Segments that an earlier attempt has copied need no more room.
        var bytes = segments.Where(s => !File.Exists(Path.Combine(folder, s.Name))).Sum(s => s.Length);
        if (DataSafety.WhyNoRoom(Path.GetDirectoryName(folder)!, bytes) is { } full)
            throw new IOException(full);
        files.Owner.Do(() =>
        {
            foreach (var segment in segments)
                CopyDurably(segment.FullName, folder);
        });
        context.Safety.Retire(context.Subject, folder, why);
    }

    /// <summary>Copies a file and flushes it. The original is removed next, so the new file has to survive a power
    /// cut.</summary>
    /// <exception cref="IOException">Not stored.</exception>
    public static void CopyDurably(string file, string folder)
    {
        var copy = Path.Combine(folder, Path.GetFileName(file));
        File.Copy(file, copy, overwrite: true);
        using (var written = File.OpenHandle(copy))
            RandomAccess.FlushToDisk(written);
        DurableFile.FlushDirectory(folder);
    }

    private static bool IsBetween(FileInfo segment, WalEnd fork, WalEnd end)
    {
        var (timeline, start) = WalSegments.StartOf(segment.Name, segment.Length);
        return timeline == fork.Timeline && start + segment.Length > fork.Position && start <= end.Position;
    }
}
