using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Slots that a node has not stopped, although they were assigned to another node since. Only resources that
/// may run on several nodes leave such a copy behind: an exclusive one stays with its owner until it is
/// stopped.</summary>
internal sealed class Leftovers
{
    private readonly HashSet<(NodeId Node, SlotId Slot)> _all = [];

    public Leftovers(ClusterState state, LeaderView view)
    {
        foreach (var node in state.Nodes.Values)
        {
            // A daemon that has not read of its own start reports slots as they were before it.
            if (CurrentReports.Of(view, node) is not { } heard || heard.Report.Applied < node.StartedAt)
                continue;
            foreach (var report in heard.Report.Slots)
            {
                if (
                    report.Phase is not (RunPhase.Unknown or RunPhase.Stopping)
                    || !state.Slots.TryGetValue(report.Slot, out var held)
                )
                    continue;
                if (held.Owner != node.Id && IsInTheWay(report, held))
                    _all.Add((node.Id, report.Slot));
            }
        }
    }

    public bool AreNone => _all.Count == 0;

    public bool Has(NodeId node, SlotId slot) => _all.Contains((node, slot));

    /// <summary>A slot that runs elsewhere waits until the copy is stopped. A free one does not wait for a stop that is
    /// still on its way: the node starts it right after that.</summary>
    private static bool IsInTheWay(SlotReport report, SlotState held) =>
        report.Phase == RunPhase.Unknown
        || (report.Phase == RunPhase.Stopping && (held.Owner is not null || report.Detail.Length > 0));
}
