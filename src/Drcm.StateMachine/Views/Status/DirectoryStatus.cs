using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Directories;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.StateMachine.Views.Status;

/// <summary>The copies of replicated directories in the status.</summary>
internal sealed class DirectoryStatus : ReplicaStatus
{
    public override ImmutableArray<ReplicaGauge> Gauges => [];

    public override IEnumerable<ReplicaReading> Readings(ClusterStatus status, ClusterState state, LeaderView view) =>
        [];

    public override ClusterStatus WithLines(ClusterStatus status, ClusterState state, LeaderView view) =>
        status with
        {
            DirectoryCopies =
            [
                .. from row in state.Definition?.Replications ?? []
                let known = state.Directories.GetValueOrDefault(row.Name)
                let slot = DirectoryRecords.SlotOf(state, row)
                where known is not null && slot is not null
                from candidate in Topology.Of(state.Definition!).Slots[slot.Id].Candidates
                let node = state.Definition!.Nodes[candidate]
                where node is { IsActive: true, IsWitness: false }
                let copy = known.On(node.Id)
                select new DirectoryCopyLine(
                    row.Name,
                    $"{slot.Id}",
                    node.Id.Value,
                    known.Writer.Value,
                    copy.IsBehind,
                    copy.IsBehind && copy.Token != LogIndex.None ? copy.BehindSince : null,
                    copy.IsFailbackFutile && node.Id == slot.Id.Home,
                    slot.Phase == SlotPhase.Free
                        && !known.IsCompleteOn(node.Id)
                        && new OldCopies(state, view).WaitLeft(row, known, node.Id) > TimeSpan.Zero,
                    copy.Claim == CopyClaim.Held
                ),
            ],
        };

    internal override IEnumerable<Finding> Findings(ClusterStatus status) => DirectoryFindings.Of(status);
}
