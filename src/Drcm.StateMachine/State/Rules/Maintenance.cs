using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>What is in maintenance: drcm neither starts, stops, moves nor repairs it, and goes on looking at it. Only
/// the release of exclusive resources continues (O15). A node that had to release a slot gets it back during the
/// maintenance.</summary>
public static class Maintenance
{
    /// <summary>Maintenance covers a slot with the whole cluster, by its own name, with its node, or with something
    /// that moves with it.</summary>
    public static bool Covers(ClusterState state, SlotId slot) =>
        state.InMaintenance || PartOf(state, slot) is not null;

    /// <summary>Whether the node may take no resources, and is not fenced.</summary>
    public static bool Covers(ClusterState state, NodeId node) =>
        state.InMaintenance || state.Maintained.ContainsKey(node.Value);

    /// <summary>Whether a node leaves a resource as it is, whichever slot it runs for. Somebody may also have started
    /// it there by hand.</summary>
    public static bool Covers(ClusterState state, ResourceId resource, NodeId node)
    {
        if (Covers(state, node))
            return true;
        if (state.Maintained.IsEmpty)
            return false;
        ImmutableArray<SlotState> slots =
        [
            .. state
                .Nodes.Keys.Select(home => state.Slots.GetValueOrDefault(new SlotId(resource, home)))
                .OfType<SlotState>(),
        ];
        var own = slots.Where(s => s.Owner == node);
        return (own.Any() ? own : slots).Any(s => Covers(state, s.Id));
    }

    /// <summary>The node, slot or group whose maintenance covers the slot; null: there is none, or only that of the
    /// whole cluster.</summary>
    public static string? PartOf(ClusterState state, SlotId slot) =>
        state.Maintained.IsEmpty || state.Definition is null ? null : MaintainedParts.Of(state).Covering(state, slot);

    /// <summary>A free slot stays free until the end of the maintenance, unless it is reserved for a node.</summary>
    internal static bool Withholds(ClusterState state, SlotState slot) =>
        (slot.ReservedFor is null || slot.IsWithheld) && Covers(state, slot.Id);

    /// <summary>A node in maintenance takes no slot that it did not have.</summary>
    internal static bool Bars(ClusterState state, NodeId node, SlotState slot) =>
        !state.Maintained.IsEmpty
        && slot.Owner != node
        && slot.ReservedFor != node
        && state.Maintained.ContainsKey(node.Value);

    /// <summary>A clause: what is in maintenance, so that the slot is.</summary>
    public static string Why(ClusterState state, SlotId slot) =>
        $"{(state.InMaintenance ? "the cluster" : PartOf(state, slot))} is in maintenance";

    /// <summary>The command that ends the maintenance of the slot.</summary>
    public static string EndingCommand(ClusterState state, SlotId slot) =>
        state.InMaintenance || PartOf(state, slot) is not { } part
            ? "drcm maintenance off"
            : $"drcm maintenance off {ShellWords.Quoted(part)}";

    /// <summary>A slot that its owner gives up, because its lease has ended or its daemon is shut down. In maintenance,
    /// it stays reserved for that node.</summary>
    internal static SlotState GivenUp(ClusterState state, SlotState slot) =>
        state.Level >= FeatureLevel.Third
        && slot.Phase is SlotPhase.Assigned or SlotPhase.Started
        && Covers(state, slot.Id)
            ? slot with
            {
                ReservedFor = slot.Owner,
            }
            : slot;

    internal static Outcome Begin(ClusterState state, EventContext context, MaintenanceEntered e) =>
        state.InMaintenance && state.MaintenanceNote?.Until == e.Until
            ? "the cluster is in maintenance already"
            : state with
            {
                InMaintenance = true,
                MaintenanceNote = WishNote.Of(state, context, e.Until, state.MaintenanceNote),
            };

    internal static Outcome Begin(ClusterState state, EventContext context, PartMaintenanceEntered e)
    {
        if (WhyUnknown(state, e.Name) is { } unknown)
            return unknown;
        var known = state.Maintained.GetValueOrDefault(e.Name);
        if (known is not null && known.Until == e.Until)
            return $"{e.Name} is in maintenance already";
        return WishNote.Of(state, context, e.Until, known) is { } note
            ? state with
            {
                Maintained = state.Maintained.SetItem(e.Name, note),
            }
            : "not every node knows the maintenance of a part yet";
    }

    internal static Outcome End(ClusterState state, PartMaintenanceLeft e) =>
        state.Maintained.ContainsKey(e.Name)
            ? Ended(state with { Maintained = state.Maintained.Remove(e.Name) })
            : $"{e.Name} is not in maintenance";

    internal static Outcome End(ClusterState state) =>
        state.InMaintenance
            ? Ended(state with { InMaintenance = false, MaintenanceNote = null })
            : "the cluster is not in maintenance";

    /// <param name="name">A node, a slot or a group, as <c>n1</c>, <c>service:db@n1</c> or <c>group:web</c>.</param>
    /// <returns>Null: the cluster has it.</returns>
    internal static string? WhyUnknown(ClusterState state, string name) =>
        state.Nodes.ContainsKey(new NodeId(name))
        || (SlotId.TryParse(name, out var slot) && state.Slots.ContainsKey(slot))
        || state.Definition?.Groups.Any(g => g.Name == name) == true
            ? null
            : $"{name} is neither a node nor a resource nor a group of this cluster";

    /// <summary>The node has rebooted, so it was not drcm alone that stopped what ran there. If the node itself is in
    /// maintenance, its slots still wait for the end of that.</summary>
    internal static ClusterState Rebooted(ClusterState state, NodeId node) =>
        Change(
            state,
            slot => slot.ReservedFor == node,
            slot =>
                state.Maintained.ContainsKey(node.Value)
                    ? slot with
                    {
                        IsWithheld = true,
                    }
                    : slot with
                    {
                        ReservedFor = null,
                    }
        );

    private static ClusterState Ended(ClusterState state) =>
        Change(
            state,
            slot => slot.ReservedFor is not null && !Covers(state, slot.Id),
            slot => slot with { ReservedFor = null, IsWithheld = false }
        );

    private static ClusterState Change(
        ClusterState state,
        Func<SlotState, bool> which,
        Func<SlotState, SlotState> change
    ) => SlotChanges.Put(state, [.. state.Slots.Values.Where(which).Select(change)]);
}
