using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Directories;

/// <summary>Directories of <c>[CM_REPLICATION]</c>: the slot moves, and its owner pushes them to the others.</summary>
internal sealed class DirectoryReplication : Replication
{
    public override ReplicaRules? RulesAt(ClusterState state, LeaderView view) =>
        state.Definition!.Replications.IsEmpty ? null : new HomeCopies(state);

    public override bool TryRun(Plan plan, Command command)
    {
        if (command is not ReportPush push)
            return false;
        ReportPushCommand.Run(plan, push);
        return true;
    }

    /// <summary>A node that returns with an old copy of its data must not serve it: changes made on the other node
    /// would be lost or would conflict. So all slots that one node runs for another fail back together, after the home
    /// node has received every change.</summary>
    private sealed class HomeCopies(ClusterState state) : ReplicaRules
    {
        public override FailbackVerdict? HoldsFailback(Running running)
        {
            if (running.Slots.SelectMany(slot => Missing(state.Slots[slot.Id])).FirstOrDefault() is not { } row)
                return null;
            return new FailbackVerdict(Cause: null, Awaited: $"{running.Home} has a complete copy of {row}")
            {
                Explanation =
                    $"{running.Home} can take it home again when it has a complete copy of {row}: "
                    + $"drcm sync status on {running.Owner}",
            };
        }

        /// <summary>Rows whose complete copy the slot's home node has not received since it came up.</summary>
        private IEnumerable<string> Missing(SlotState slot) =>
            state.Nodes.GetValueOrDefault(slot.Id.Home) is not { } home
                ? []
                : from row in state.Definition!.Replications
                let followed = state.Slots.GetValueOrDefault(new SlotId(row.Follows, home.Id))
                where followed is not null && followed.Owner == slot.Owner
                where followed.HomeCopies.GetValueOrDefault(row.Name) <= home.Epoch
                select row.Name;
    }
}
