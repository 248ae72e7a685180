using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status.Building;

/// <summary>Finds the slots that run according to this node's log, but not according to their owners.</summary>
internal static class UnconfirmedSlots
{
    public static ClusterStatus Marked(ClusterStatus status, NodeSnapshot seen)
    {
        var names = seen
            .State.Slots.Values.Where(slot => slot.Phase == SlotPhase.Started)
            .GroupBy(slot => slot.Owner!.Value)
            .SelectMany(owned => Of(status, seen, owned))
            .Select(slot => slot.Id.ToString())
            .ToHashSet(StringComparer.Ordinal);
        return names.Count == 0
            ? status
            : status with
            {
                Slots = [.. status.Slots.Select(s => s with { IsUnconfirmed = s.IsRunning && names.Contains(s.Slot) })],
            };
    }

    private static IEnumerable<SlotState> Of(
        ClusterStatus status,
        NodeSnapshot seen,
        IGrouping<NodeId, SlotState> owned
    )
    {
        if (seen.State.Nodes.GetValueOrDefault(owned.Key) is not { Status: NodeStatus.Up } owner)
            return [];
        if (seen.Silent.ContainsKey(owner.Id))
            return owned;
        var isTrusted =
            status.Cluster.HasQuorum
            && !status.Nodes.Any(node => node.Name == status.Cluster.Node && node.Status == NodeStatus.Down)
            && !status.Nodes.Any(node => node.Name == owner.Id.Value && node.Doubt is not null);
        // A recovery, or a node alone, has a quorum before the other nodes have reported what they released.
        var isAhead = status is { Recovery.Missing.IsEmpty: false } or { Cluster.Pair.IsAlone: true };
        if (seen.RecentReportOf(owner.Id) is not { } report)
            return isTrusted && !isAhead ? [] : owned;
        var isNewHere = report.Incarnation != owner.Incarnation || report.Applied < owner.StartedAt;
        if (report.Inherited is not null || (isNewHere && report.Level < FeatureLevel.Fifth))
        {
            // A daemon that has not read of its own start does not know yet what it has. A quick restart stops nothing.
            var isQuick = isTrusted && report.BootId == owner.BootId;
            // What depends on an exclusive resource is released with it.
            var hasReleased = !report.HoldsExclusive && owned.Any(slot => IsExclusive(seen.State, slot));
            var lacksSome = report.Inherited < owned.DistinctBy(slot => slot.Id.Resource).Count();
            return isQuick && !hasReleased && !lacksSome ? [] : owned;
        }
        var reported = report.Slots.ToLookup(slot => slot.Slot.Resource);
        var isWhole = report.Applied >= seen.State.ConfiguredAt && !SlotTurns.MayBeCut(report.Slots);
        // A switchover keeps the slot until the log has its next step. Usually that is a matter of milliseconds.
        var mayLinger = !ForecastDoubts.Of(status).IsEmpty;
        return owned.Where(slot =>
            reported[slot.Id.Resource].FirstOrDefault(own => IsAbout(own, slot)) is { } newest
                ? newest is not { Phase: RunPhase.Started, Halt: null } || (mayLinger && LacksPrimary(report, slot))
                : isWhole && report.Applied >= slot.Token
        );
    }

    private static bool LacksPrimary(NodeReport report, SlotState slot) =>
        slot.Id.Resource.Kind.IsDatabase()
        && report.Databases.Any(own => own.Database == slot.Id.Resource.Nickname && own.Role != ReplicaRole.Primary);

    /// <summary>A slot that has got another home node keeps its token, and a report may have its former name.</summary>
    private static bool IsAbout(SlotReport report, SlotState slot) =>
        report.Slot == slot.Id ? report.Token >= slot.Token : report.Token == slot.Token;

    private static bool IsExclusive(ClusterState state, SlotState slot) =>
        Topology.Of(state.Definition!).Resources.GetValueOrDefault(slot.Id.Resource)?.IsExclusive == true;
}
