using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Stores the newest <see cref="ArchiveMark"/>, the progress of WAL archiving, in drcm's state directory.
/// After a failover, <c>WalArchive</c> reads it to archive the files that the former primary has left unarchived. A
/// lost or damaged file only leads to the advice to take a backup.</summary>
/// <remarks><c>At</c> and <c>Number</c> order the marks. <c>Waiting</c> is the first file not known to be archived;
/// <c>Unsure</c> files from there on may be archived already. <c>Doubtful</c> is the last file that the former primary
/// may have archived. The archive may lack WAL before the timeline <c>GapBefore</c>.</remarks>
internal sealed class ArchiveMarkFile(string path)
{
    private volatile ArchiveMark? _mark = Parse(BestEffort.Read(() => File.ReadAllText(path), ""));

    /// <summary>The stored mark; null: there is none.</summary>
    public ArchiveMark? Mark => _mark;

    /// <exception cref="IOException">Not stored: the former mark counts.</exception>
    public void Store(ArchiveMark mark)
    {
        if (mark == _mark)
            return;
        long[] words =
        [
            mark.At.Value,
            mark.Number,
            mark.Waiting.Timeline,
            mark.Waiting.Position,
            mark.Unsure,
            mark.Doubtful.Timeline,
            mark.Doubtful.Position,
            mark.GapBefore,
            mark.LastHistory,
        ];
        DurableFile.Replace(path, Encoding.UTF8.GetBytes($"{string.Join(' ', words)}\n"));
        _mark = mark;
    }

    private static ArchiveMark? Parse(string text) =>
        text.Split(' ', StringSplitOptions.TrimEntries)
            .Select(word => long.TryParse(word, out var value) ? value : (long?)null)
            .ToArray()
            is [
                { } at,
                { } number,
                { } timeline,
                { } position,
                { } unsure,
                { } doubtfulTimeline,
                { } doubtful,
                { } gap,
                { } history,
                ..,
            ]
            ? new ArchiveMark(new LogIndex(at), number, new WalEnd((int)timeline, position))
            {
                Unsure = (int)unsure,
                Doubtful = new WalEnd((int)doubtfulTimeline, doubtful),
                GapBefore = (int)gap,
                LastHistory = (int)history,
            }
            : null;
}
