using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State;

public enum WishKind
{
    /// <summary>A node on standby.</summary>
    Standby,

    /// <summary>A slot or group on another node.</summary>
    Move,

    /// <summary>A slot, a group or the whole cluster that stays stopped.</summary>
    Stop,

    /// <summary>Maintenance.</summary>
    Maintenance,

    /// <summary>No alerts about something.</summary>
    Silence,
}

/// <summary>What an operator wants of the cluster until somebody ends it.</summary>
/// <param name="Subject">What it is about, as the command that ends it names it; empty: the whole cluster.</param>
/// <param name="By">The operator, and the reason given: <c>operator root: new disk</c>; empty if not known.</param>
/// <param name="Since">Wall clock; null if not known.</param>
/// <param name="Until">When it ends by itself; null: it does not.</param>
public sealed record Wish(WishKind Kind, string Subject, string By, DateTimeOffset? Since, DateTimeOffset? Until)
{
    /// <summary>Of a move: the node that has to run the slots; null for other kinds.</summary>
    public NodeId? Target { get; init; }

    /// <summary>Of a move or stop: the slots whose state has the wish.</summary>
    public ImmutableArray<SlotId> Slots { get; init; } = [];

    /// <inheritdoc cref="WishNote.Job"/>
    public JobMark? Job { get; init; }

    internal static Wish Of(WishKind kind, string subject, WishNote? note) =>
        new(kind, subject, note?.By ?? "", note?.Since, note?.Until) { Job = note?.Job };
}

/// <summary>All wishes of operators in one view. The state has them in the nodes, slots and alerts that they
/// concern.</summary>
public static class Wishes
{
    /// <summary>Sorted by kind, then by subject.</summary>
    public static ImmutableArray<Wish> Of(ClusterState state)
    {
        var wanted = state.NotAtRest.Where(s => s.MoveTarget is not null || s.Stop is not null).ToArray();
        return
        [
            .. Standbys(state),
            .. Moves(state, wanted),
            .. Stops(state, wanted),
            .. Maintenances(state),
            .. Silences(state),
        ];
    }

    private static IEnumerable<Wish> Standbys(ClusterState state) =>
        from node in state.Nodes.Values
        where node.Standby == StandbyKind.Operator
        select Wish.Of(WishKind.Standby, node.Id.Value, node.StandbyNote);

    /// <summary>A group moves as a whole. The state has the wish at its first member.</summary>
    private static IEnumerable<Wish> Moves(ClusterState state, SlotState[] wanted) =>
        from slot in wanted
        where slot.MoveTarget is not null
        select Wish.Of(WishKind.Move, GroupOf(state, slot.Id)?.Name ?? slot.Id.ToString(), slot.MoveNote) with
        {
            Target = slot.MoveTarget,
            Slots = [slot.Id],
        };

    /// <summary>A group that was stopped by one command is one wish.</summary>
    private static IEnumerable<Wish> Stops(ClusterState state, SlotState[] wanted)
    {
        var stopped = wanted.Where(s => s.Stop is { RestartOn: null } && s.StopNote?.IsOfCluster != true).ToArray();
        if (state.StopNote is { } note)
        {
            var slots = wanted.Where(s => s.StopNote?.IsOfCluster == true).Select(s => s.Id);
            yield return Wish.Of(WishKind.Stop, "", note) with
            {
                Slots = [.. slots],
            };
        }
        foreach (var group in stopped.GroupBy(s => GroupOf(state, s.Id)))
        {
            var isWhole =
                group.Key is { } whole
                && group.Select(s => s.StopNote).Distinct().Count() == 1
                && state.Slots.Keys.Count(s => GroupOf(state, s) == whole) == group.Count();
            if (isWhole)
                yield return Stop(group.Key!.Name, [.. group]);
            else
                foreach (var slot in group)
                    yield return Stop(slot.Id.ToString(), [slot]);
        }
    }

    private static Wish Stop(string subject, SlotState[] slots) =>
        Wish.Of(WishKind.Stop, subject, slots[0].StopNote) with
        {
            Slots = [.. slots.Select(s => s.Id)],
        };

    private static IEnumerable<Wish> Maintenances(ClusterState state) =>
        state
            .Maintained.Select(part => Wish.Of(WishKind.Maintenance, part.Key, part.Value))
            .Concat(state.InMaintenance ? [Wish.Of(WishKind.Maintenance, "", state.MaintenanceNote)] : [])
            .OrderBy(w => w.Subject, StringComparer.Ordinal);

    private static IEnumerable<Wish> Silences(ClusterState state) =>
        AlertState
            .Of(state)
            .Silences.Select(s => new Wish(WishKind.Silence, s.Key, s.Value.By, s.Value.Since, s.Value.Until));

    private static GroupDefinition? GroupOf(ClusterState state, SlotId slot) =>
        state.Definition is { } definition ? Topology.Of(definition).Groups.GetValueOrDefault(slot.Resource) : null;
}
