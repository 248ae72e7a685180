using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions;

/// <summary>Hosts that still run the DataReel Cluster Manager. That program knows neither log nor lease: it starts the
/// resources that it is listed for when it does not reach the others, and it does not recognise drcmd. So no resource
/// that it is listed for may start here. Silence or a closed port proves nothing: when it is stopped, it closes the
/// port before it stops programs and file systems, and when it is killed, they all continue.</summary>
internal static class Originals
{
    public static void Run(Plan plan, LeaderView view)
    {
        foreach (var node in plan.State.Nodes.Values)
        {
            if (node.Status == NodeStatus.Up || node.OriginalSince is not null || !IsOne(view, node))
                continue;
            if (plan.State.Level < FeatureLevel.Second)
            {
                plan.Refuse(
                    $"{node.Id} runs the DataReel Cluster Manager, and another node runs a drcm release that cannot "
                        + "handle that: upgrade drcm there first",
                    node.Id
                );
                continue;
            }
            plan.Emit(
                new NodeOriginalHeard(node.Id),
                $"{node.Id} still runs the DataReel Cluster Manager, "
                    + $"as seen by {Words.List(HeardBy(view.Reports, node.Id))}: no resource that {node.Id} is listed "
                    + $"for starts elsewhere; {Outsider.Original(node.Id).Remedy}"
            );
        }
    }

    /// <summary>A node has received an answer of that program from the given node's host, and no drcmd reports from
    /// there.</summary>
    public static bool IsOne(LeaderView view, NodeState node) =>
        !HeardBy(view.Reports, node.Id).IsEmpty && !CurrentReports.IsFresh(view, node);

    public static ImmutableArray<NodeId> HeardBy(ImmutableSortedDictionary<NodeId, HeardReport> reports, NodeId node) =>
        [.. reports.Where(r => r.Value.IsFresh && r.Value.Report.Originals.Contains(node)).Select(r => r.Key)];

    /// <summary>That program uses the cm.cfg on its own host, whatever the cluster decides.</summary>
    /// <returns>Why the new file is refused. Null: the nodes that run that program keep every slot that they are listed
    /// for.</returns>
    public static string? WhyNotUnlisted(ClusterState state, ClusterDefinition next)
    {
        var (before, after) = (Topology.Of(state.Definition!), Topology.Of(next));
        foreach (var node in state.Nodes.Values.Where(n => n.OriginalSince is not null).Select(n => n.Id))
        {
            if (
                after.Nodes.ContainsKey(node)
                && before.InOrder.All(s =>
                    !s.Lists(before.Definition, node)
                    || !after.Slots.TryGetValue(s.Id, out var kept)
                    || kept.Lists(next, node)
                )
            )
                continue;
            return $"{node} still runs the DataReel Cluster Manager, by its own cm.cfg: the new file "
                + $"may not remove it, or take it off the list of a resource; {Outsider.Original(node).Remedy}";
        }
        return null;
    }
}
