using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>Turns the nodes' reports about their hosts into events, and the end of each trouble as well.</summary>
internal static class CountHostReports
{
    /// <summary>Services that were started without drcm.</summary>
    public static void Foreign(Plan plan, LeaderView view)
    {
        var topology = Topology.Of(plan.State.Definition!);
        foreach (var (node, report) in CurrentReports.OfUp(plan.State, view))
        {
            foreach (var resource in report.Foreign)
                FoundForeign(plan, topology, node.Id, resource, TriggerReport.Of(report.Triggers, resource));
        }
        foreach (var slot in plan.State.NotAtRest)
        {
            if (slot.Foreign.IsEmpty)
                continue;
            foreach (var node in slot.Foreign.Keys)
            {
                if (WhyNotForeign(plan.State, view, slot, node) is { } why)
                    plan.Emit(new ForeignGone(slot.Id, node), why);
            }
        }
    }

    private static void FoundForeign(Plan plan, Topology topology, NodeId node, ResourceId resource, string triggers)
    {
        foreach (var slot in plan.State.SlotsOf(resource))
        {
            if (
                slot.Foreign.ContainsKey(node)
                || slot.Owner == node
                || !topology.Slots.TryGetValue(slot.Id, out var known)
                || !known.Lists(topology.Definition, node)
            )
                continue;
            var remedy = Outsider.Service(known.Resource, node, triggers).Remedy;
            var found = new ForeignFound(slot.Id, node, Words.Clip(remedy))
            {
                Triggers = plan.State.Level >= FeatureLevel.Third ? triggers : "",
            };
            plan.Emit(found, $"{node} runs {resource}, and drcm has not started it there; {remedy}");
        }
    }

    /// <summary>Why the service no longer runs there without drcm; null: it is not known to be over.</summary>
    private static string? WhyNotForeign(ClusterState state, LeaderView view, SlotState slot, NodeId id)
    {
        var resource = slot.Id.Resource;
        if (!state.Nodes.TryGetValue(id, out var node))
            return $"{id}, which ran {resource} without drcm, has left the cluster";
        if (node.Status != NodeStatus.Up)
            return $"{id}, which ran {resource} without drcm, is down";
        if (
            CurrentReports.Of(view, node) is not { IsFresh: true } heard
            || heard.Report.IsForeignOpen
            || heard.Report.Applied < state.ConfiguredAt
            || heard.Report.Foreign.Contains(resource)
        )
            return null;
        return $"{id} does not run {resource} without drcm any more";
    }

    /// <summary>Interfaces that do not work.</summary>
    public static void Links(Plan plan, LeaderView view)
    {
        foreach (var (node, report) in CurrentReports.OfUp(plan.State, view))
        {
            foreach (var (link, fault) in report.Links)
            {
                if (fault == LinkFault.Unsettled || link.Length == 0 || node.LostLinks.ContainsKey(link))
                    continue;
                plan.Emit(
                    new LinkLost(node.Id, link, fault),
                    $"{LinkFaults.Of(node.Id, link, fault)}: its addresses move to a node with a working "
                        + "link, if there is one"
                );
            }
            foreach (var link in node.LostLinks.Keys)
            {
                if (LinkReport.Of(report.Links, link) is null)
                    plan.Emit(new LinkRestored(node.Id, link), $"{link} of {node.Id} works again");
            }
        }
    }

    /// <summary>What nodes cannot serve. The first reason of a readiness finding counts until it ends. The others
    /// change.</summary>
    public static void Unfit(Plan plan, LeaderView view)
    {
        foreach (var (node, report) in CurrentReports.OfUp(plan.State, view))
        {
            foreach (var (what, why) in report.Unfit)
            {
                var known = node.Unfit.GetValueOrDefault(what)?.Why;
                // Earlier releases report each new figure in a reason.
                var isNew =
                    known is not null
                    && why.Length > 0
                    && known != why
                    && HasChangingReason(what)
                    && plan.State.Level >= FeatureLevel.Fourth;
                if (isNew)
                    plan.Emit(new NodeFit(node.Id, what), $"{node.Id} has another reason for {what}");
                if (!isNew && (why.Length == 0 || known is not null))
                    continue;
                var failsToStart =
                    plan.State.Level >= FeatureLevel.Fifth
                    && report.Databases.Any(d => d.FailsToStart && what == $"{ResourceKinds.Database(d.Database)}");
                plan.Emit(
                    new NodeUnfit(node.Id, what, why) { FailsToStart = failsToStart },
                    $"{UnfitNode.TitleOf(node.Id.Value, what)}: {why}"
                );
            }
            foreach (var what in node.Unfit.Keys)
            {
                if (report.Unfit.Any(u => u.What == what))
                    continue;
                if (Replication.All.Any(kind => kind.IsStillUnfit(plan.State, report, what)))
                    continue;
                plan.Emit(
                    new NodeFit(node.Id, what),
                    HostFault.Of(what) is { } fault
                        ? $"no longer true: {fault.Title(node.Id.Value)}"
                        : $"{what} is good on {node.Id} again"
                );
            }
        }
    }

    private static bool HasChangingReason(string what) =>
        Replication.All.Any(kind => kind.IsSubjectOf(what))
        || CheckDefinition.NicknameIn(what) is not null
        || HostFault.Of(what) is { Kind: HostFaultKind.Unsteady };

    /// <summary>Interference with floating addresses: one event for each kind of trouble, and one for its
    /// end.</summary>
    public static void Addresses(Plan plan, LeaderView view)
    {
        foreach (var (node, report) in CurrentReports.OfUp(plan.State, view))
        {
            foreach (var address in report.Addresses)
                Disturbed(plan, node.Id, address);
        }
        foreach (var slot in plan.State.NotAtRest)
        {
            if (slot.Disturbances.IsEmpty)
                continue;
            foreach (var node in slot.Disturbances.Keys)
            {
                if (IsSettled(plan.State, view, slot, node))
                    plan.Emit(new AddressSettled(slot.Id, node), $"nobody disturbs {slot.Id} on {node} any more");
            }
        }
    }

    /// <summary>Records the trouble at the slot of the address, which has one home node.</summary>
    private static void Disturbed(Plan plan, NodeId node, AddressReport report)
    {
        foreach (var slot in plan.State.SlotsOf(new ResourceId(ResourceKind.Ip, report.Address)))
        {
            if (slot.Disturbances.GetValueOrDefault(node)?.Trouble == report.Trouble)
                continue;
            plan.Emit(
                new AddressDisturbed(slot.Id, node, report.Trouble, Words.Clip(report.Detail)),
                $"{node}: {report.Detail}"
            );
        }
    }

    private static bool IsSettled(ClusterState state, LeaderView view, SlotState slot, NodeId id) =>
        !state.Nodes.TryGetValue(id, out var node)
        || node.Status != NodeStatus.Up
        || (
            CurrentReports.Of(view, node) is { IsFresh: true } heard
            && !heard.Report.Addresses.Any(a => a.Address == slot.Id.Resource.Nickname)
        );
}
