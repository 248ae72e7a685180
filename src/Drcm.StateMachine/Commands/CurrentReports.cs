using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Commands;

/// <summary>Reports count only from a node's current incarnation (O9, O10).</summary>
internal static class CurrentReports
{
    public static HeardReport? Of(LeaderView view, NodeState node) => Of(view.Reports, node);

    public static HeardReport? Of(ImmutableSortedDictionary<NodeId, HeardReport> reports, NodeState node) =>
        reports.TryGetValue(node.Id, out var heard)
        && heard.Report.Node == node.Id
        && heard.Report.Incarnation == node.Incarnation
        && node.Incarnation != default
            ? heard
            : null;

    /// <summary>Fresh reports of the nodes that are up.</summary>
    public static IEnumerable<(NodeState Node, NodeReport Report)> OfUp(ClusterState state, LeaderView view)
    {
        foreach (var node in state.Nodes.Values)
        {
            if (node.Status == NodeStatus.Up && Of(view, node) is { IsFresh: true } heard)
                yield return (node, heard.Report);
        }
    }

    public static bool IsFresh(LeaderView view, NodeState node) => Of(view, node) is { IsFresh: true };

    /// <summary>What owners report about the slots that they are to run. Slots that run as they should are left
    /// out.</summary>
    public static ImmutableSortedDictionary<SlotId, SlotReport> OfSlots(
        ClusterState state,
        ImmutableSortedDictionary<NodeId, HeardReport> reports
    )
    {
        var all = ImmutableSortedDictionary.CreateBuilder<SlotId, SlotReport>();
        foreach (var node in state.Nodes.Values)
        {
            // A daemon that has not read of its own start does not know yet what it has.
            if (Of(reports, node) is not { IsFresh: true } heard || heard.Report.Applied < node.StartedAt)
                continue;
            foreach (var report in heard.Report.Slots)
            {
                if (
                    report is { Phase: not (RunPhase.Starting or RunPhase.Stopping), Degraded: null, Halt: null }
                    || !state.Slots.TryGetValue(report.Slot, out var slot)
                )
                    continue;
                if (
                    slot.Phase is SlotPhase.Assigned or SlotPhase.Started
                    && slot.Owner == node.Id
                    && slot.Token == report.Token
                )
                    all[slot.Id] = report;
            }
        }
        return all.ToImmutable();
    }
}
