using System.Runtime.CompilerServices;
using Drcm.Consensus;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.Observation;

/// <summary>Reads events from memory if they are still there, otherwise by replaying the log from its newest
/// snapshot.</summary>
internal sealed class EventReader(EventHistory history, IReplicatedLog log)
{
    public const string WhyNoReplay = "this node has no vote, and reaches no leader";

    /// <summary>A learner stores no entries, and would wait for a voter without end.</summary>
    public static bool CanReplay(IReplicatedLog log) => log is not { Role: LogRole.Learner, Leadership.Leader: null };

    public async IAsyncEnumerable<EventLine> ReadAsync(
        long afterIndex,
        bool follow,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var after = new LogIndex(afterIndex);
        while (true)
        {
            // Checked in each round: the projection may jump ahead by a snapshot, or be faster than a slow reader.
            if (history.DroppedUpTo is var dropped && after < dropped)
            {
                await foreach (var line in ReplayAsync(after, dropped, cancellationToken))
                    yield return line;
                after = dropped;
            }
            var (entries, more) = history.After(after);
            if (after < history.DroppedUpTo)
                continue;
            foreach (var entry in entries)
            {
                foreach (var line in entry.Lines)
                    yield return line;
                after = entry.Index;
            }
            if (entries.IsEmpty && !follow)
                yield break;
            if (entries.IsEmpty)
                await more.WaitAsync(cancellationToken);
        }
    }

    private async IAsyncEnumerable<EventLine> ReplayAsync(
        LogIndex after,
        LogIndex upTo,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var state = ClusterState.Empty;
        if (!CanReplay(log))
        {
            yield return EventLines.Gap(after, upTo, new Term(log.Leadership.Term), state) with
            {
                At = history.After(upTo).Entries.FirstOrDefault()?.Batch.At ?? TimeProvider.System.GetUtcNow(),
                Reason = $"events up to index {upTo} are missing: {WhyNoReplay}; drcm audit shows them",
            };
            yield break;
        }
        await foreach (var entry in log.ReadCommittedAsync(0, cancellationToken))
        {
            var index = new LogIndex(entry.Index);
            (state, var applied) = AppliedEntry.Take(state, entry);
            if (index > after)
            {
                if (applied is null && HistoryGaps.Exists(after, state))
                    yield return EventLines.Gap(after, index < upTo ? index : upTo, new Term(entry.Term), state);
                foreach (var line in applied?.Lines ?? [])
                    yield return line;
            }
            if (index >= upTo)
                yield break;
        }
    }
}
