using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Requests;

/// <summary><c>drcm maintenance on|off</c>, and what others say about a maintenance.</summary>
internal static class MaintenanceCommands
{
    public static void Enter(Plan plan, EnterMaintenance command)
    {
        var until = command.End?.Until;
        if (plan.State.InMaintenance && plan.State.MaintenanceNote?.Until == until)
            plan.Refuse(RefusalCode.Unchanged, "the cluster is in maintenance already");
        else if (MayBegin(plan, command))
        {
            plan.EmitAndAnswer(
                new MaintenanceEntered { Until = until },
                $"an operator began maintenance{WishEnd.Clause(until)}: "
                    + "nothing is started, moved or stopped until it ends"
            );
        }
    }

    public static void Leave(Plan plan)
    {
        if (plan.State.InMaintenance)
            plan.EmitAndAnswer(
                new MaintenanceLeft(),
                "an operator ended maintenance: drcm manages the resources again"
            );
        else if (plan.State.Maintained.IsEmpty)
            plan.Refuse(RefusalCode.Unchanged, "the cluster is not in maintenance");
        else
            plan.Refuse(
                RefusalCode.Invalid,
                "only parts of the cluster are in maintenance; name what ends: "
                    + $"drcm maintenance off {string.Join(' ', plan.State.Maintained.Keys.Select(ShellWords.Quoted))}"
            );
    }

    public static void Run(Plan plan, SwitchPartMaintenance command)
    {
        if (plan.State.Level < FeatureLevel.Third)
        {
            plan.Refuse(Upgrade.NeedsAll);
            return;
        }
        var isNew = command.Names.Any(name =>
            Maintenance.WhyUnknown(plan.State, name) is null && !plan.State.Maintained.ContainsKey(name)
        );
        if (command.IsOn && isNew && !MayBegin(plan, command))
            return;
        foreach (var name in command.Names)
        {
            var until = command.End?.Until;
            if (command.IsOn && Maintenance.WhyUnknown(plan.State, name) is { } unknown)
                plan.Refuse(RefusalCode.NotFound, unknown);
            else if (command.IsOn)
                plan.EmitAndAnswer(
                    new PartMaintenanceEntered(name) { Until = until },
                    Beginning(plan.State, name, until)
                );
            else if (WhyNotEnd(plan.State, name) is { } why)
                plan.Refuse(RefusalCode.Maintenance, why);
            else
                plan.EmitAndAnswer(
                    new PartMaintenanceLeft(name),
                    $"an operator ended the maintenance of {name}: the cluster places it again"
                );
        }
    }

    /// <summary>Why an operator's command for a slot is refused.</summary>
    public static string WhyRefused(ClusterState state, SlotId slot) =>
        $"{Maintenance.Why(state, slot)}; leave it first with '{Maintenance.EndingCommand(state, slot)}'";

    public static string WhyWithheld(ClusterState state, SlotId slot) =>
        $"{slot} waits: {Maintenance.Why(state, slot)}; end that with '{Maintenance.EndingCommand(state, slot)}'";

    /// <summary>A clause: what happens to the resources of a node that went down.</summary>
    public static string AfterDeath(ClusterState state, NodeId node)
    {
        if (Maintenance.Covers(state, node))
            return "its resources wait for the end of maintenance";
        return state.Slots.Values.Any(s => s.Owner == node && Maintenance.Covers(state, s.Id))
            ? "its resources move to backup nodes, apart from those in maintenance"
            : "its resources move to backup nodes";
    }

    /// <summary>A clause: what happens to the resources of a node that an operator puts on standby.</summary>
    public static string AfterStandby(ClusterState state, NodeId node)
    {
        var placed = state.Slots.Values.Where(s => s.IsPlacedOn(node)).ToArray();
        if (!placed.Any(s => Maintenance.Covers(state, s.Id)))
            return "its resources move to other nodes";
        return placed.All(s => Maintenance.Covers(state, s.Id))
            ? "its resources move to other nodes after the maintenance"
            : "its resources move to other nodes; those in maintenance stay until its end";
    }

    /// <summary>Why a configuration without something that is in maintenance is refused; null: it has
    /// everything.</summary>
    public static string? WhyNotUnlisted(ClusterState state, Topology next)
    {
        foreach (var name in state.Maintained.Keys)
        {
            if (
                next.Nodes.ContainsKey(new NodeId(name))
                || next.Definition.Groups.Any(g => g.Name == name)
                || (SlotId.TryParse(name, out var slot) && next.Slots.ContainsKey(slot))
            )
                continue;
            return $"{name} is in maintenance, and the new configuration does not have it; end that first with 'drcm "
                + $"maintenance off {ShellWords.Quoted(name)}'";
        }
        return null;
    }

    /// <summary>A maintenance freezes a move halfway, where the resource serves no client. That of a part can also
    /// take a move's target away, or keep a dependent resource stopped, so each waits for the whole cluster.</summary>
    private static bool MayBegin(Plan plan, MaintenanceWish command)
    {
        var state = plan.State;
        ImmutableArray<SlotId> moving =
        [
            .. from slot in state.Slots.Values
            where slot.Owner is { } owner && !Maintenance.Covers(state, owner) && !Maintenance.Covers(state, slot.Id)
            where IsUnderWay(state, slot) && !IsStuck(state, slot.Id)
            select slot.Id,
        ];
        if (moving.IsEmpty)
            return true;
        var what = $"a start, stop or move of {Words.List(moving)} is under way";
        if (command.AwaitsMoves)
            plan.Refuse(RefusalCode.Moving, $"{what}; --force interrupts it");
        else
            plan.Warn($"{what}, so clients may not be served until the maintenance ends");
        return !command.AwaitsMoves;
    }

    private static bool IsUnderWay(ClusterState state, SlotState slot) =>
        slot.Phase switch
        {
            SlotPhase.Assigned or SlotPhase.Revoked or SlotPhase.Releasing => true,
            SlotPhase.Started => slot.Id.Resource.Kind.IsDatabase()
                && state.Databases.GetValueOrDefault(slot.Id.Resource.Nickname) is { } database
                && (database.Move is not null || database.AwaitsPrimary || database.Last.Node != slot.Owner),
            SlotPhase.Free or SlotPhase.Unknown => false,
        };

    /// <summary>A member of the slot's unit keeps failing to start or stop. The maintenance may be for its repair.
    /// </summary>
    private static bool IsStuck(ClusterState state, SlotId slot) =>
        (Topology.Of(state.Definition!).SlotOf(slot)?.Unit.Members ?? []).Any(member =>
            state.Slots.GetValueOrDefault(member.Id)
                is { Phase: SlotPhase.Unknown }
                    or { Phase: SlotPhase.Assigned, FailuresCounted: > 0 }
                    or { Phase: SlotPhase.Started, IsInRepair: true }
        );

    /// <summary>Says what else is in maintenance, because that moves with the part.</summary>
    private static string Beginning(ClusterState state, string name, DateTimeOffset? until)
    {
        var after = state with { Maintained = state.Maintained.SetItem(name, new WishNote("", default)) };
        ImmutableArray<SlotId> covered =
        [
            .. state.Slots.Keys.Where(s =>
                s.ToString() != name && !Maintenance.Covers(state, s) && Maintenance.Covers(after, s)
            ),
        ];
        return $"an operator began maintenance of {name}{(covered.IsEmpty ? "" : $" with {Words.List(covered)}")}"
            + $"{WishEnd.Clause(until)}: nothing of that is started, moved or stopped until it ends";
    }

    /// <summary>A part that is in maintenance under another name stays in it.</summary>
    private static string? WhyNotEnd(ClusterState state, string name)
    {
        if (
            state.Maintained.ContainsKey(name)
            || !SlotId.TryParse(name, out var slot)
            || !Maintenance.Covers(state, slot)
        )
            return null;
        return $"{name} has no maintenance of its own: {WhyRefused(state, slot)}";
    }
}
