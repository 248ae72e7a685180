using Drcm.Consensus;
using Drcm.Node.History.Observation;
using Drcm.Node.Loop;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Integration.Tests.Node.Loop;

/// <summary>Reads the log as the node loop does, without the rest of a node.</summary>
internal sealed class Projection(LogCompaction compaction, EventHistory history)
{
    public ClusterState State { get; private set; } = ClusterState.Empty;

    /// <summary>Entries that were applied one by one.</summary>
    public int Applied { get; private set; }

    public int Snapshots { get; private set; }

    public async Task ReadAsync(IReplicatedLog log, long upTo, CancellationToken cancellationToken)
    {
        await foreach (var entry in log.ReadCommittedAsync(0, cancellationToken))
        {
            if (entry.IsSnapshot)
            {
                State = AppliedEntry.Restore(entry);
                history.Restored(State);
                compaction.Restored();
                Snapshots++;
            }
            else
            {
                var batch = EventCodec.Decode(entry.Payload);
                var applied = Transition.Apply(State, new LogIndex(entry.Index), batch);
                State = applied.State;
                history.Add(new LogIndex(entry.Index), new Term(entry.Term), batch, applied.Events, State);
                compaction.Applied(State, entry.Payload.Length);
                Applied++;
            }
            if (entry.Index >= upTo)
                return;
        }
    }
}
