using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Stores the newest <see cref="ArchiveMark"/>, the progress of WAL archiving, in the spool. A lost or damaged
/// file only leads to the advice to take a backup.</summary>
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
