using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Directories;

/// <summary>Directories in forecasts: a last push reaches each node that gets its pushes now.</summary>
internal sealed class DirectoryPrediction : ReplicaPrediction
{
    public override ImmutableArray<Command> Sent(ClusterState state, Func<NodeId, bool> isLost, ClusterState first) =>
        [
            .. from row in ReplicatedFiles.All(state)
            let known = state.Directories.GetValueOrDefault(row.Name)
            let slot = row.Slot
            where known is not null && slot.Phase == SlotPhase.Revoked && slot.Token == known.Token
            from node in known.Copies.Keys
            where !known.On(node).IsBehind && !known.IsCompleteOn(node) && !isLost(node) && !isLost(known.Writer)
            select new ReportPush(
                row.Name,
                slot.Id,
                slot.Token,
                known.Writer,
                node,
                IsComplete: true,
                "",
                IsLast: true
            ),
        ];

    public override IEnumerable<TimeSpan> Deadlines(ClusterState state, LeaderView view) =>
        from row in ReplicatedFiles.All(state)
        let known = state.Directories.GetValueOrDefault(row.Name)
        from node in known?.Copies.Keys ?? []
        select new OldCopies(state, view).WaitLeft(row, known!, node);
}
