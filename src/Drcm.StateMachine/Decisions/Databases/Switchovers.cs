using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Databases;

/// <summary>Planned moves of replicated databases. Slots that run together with one follow it: a replica takes over
/// first.</summary>
internal static class Switchovers
{
    /// <summary>Lets the databases of a unit go to another node, if they are not there.</summary>
    /// <param name="cause">Why; with the target.</param>
    /// <param name="names">What moves, for the sentence.</param>
    /// <returns>True: the slots have to wait until the first database is there. The others may follow later.</returns>
    public static bool Order(Plan plan, Primaries primaries, Unit unit, Cause cause, string names)
    {
        var isAwaited = false;
        foreach (var id in unit.Databases)
        {
            if (
                plan.State.Databases.GetValueOrDefault(id.Nickname) is not { } database
                || database.PrimaryNode == cause.Target
            )
                continue;
            isAwaited |= id == unit.Databases[0];
            Order(plan, primaries, database, cause, names);
        }
        return isAwaited;
    }

    /// <summary>After a takeover, the newest rows of two databases may be on different nodes. The first database
    /// decides where both belong.</summary>
    public static void Gather(Plan plan, LeaderView view)
    {
        var primaries = new Primaries(plan.State, view);
        foreach (var topology in Topology.Of(plan.State.Definition!).Databases.Where(primaries.IsToFollow))
        {
            var leading = plan.State.Databases[topology.Unit.Databases[0].Nickname];
            if (
                plan.State.Databases.GetValueOrDefault(topology.Id.Resource.Nickname)
                    is not { AwaitsPrimary: false } database
                || plan.IsMoving(database.Name)
            )
                continue;
            // The first one is about to change its node itself.
            if (leading is { AwaitsPrimary: true, Move: null } || plan.IsMoving(leading.Name))
                continue;
            if (Stops.By(plan.State, topology.Id) is not null || Maintenance.Covers(plan.State, topology.Id))
                continue;
            var (from, to) = (database.Last.Node, leading.PrimaryNode);
            if (primaries.WhyNot(database, to) is { } why)
                plan.Refuse(
                    $"{topology.Id} waits: its primary is on {from}, and that of {leading.FullName} on {to}; {why}",
                    topology.Id
                );
            else
            {
                var cause = new Cause(CauseCode.Group, from, to, leading.FullName);
                Order(plan, primaries, database, cause, database.FullName);
            }
        }
    }

    /// <summary>A node that has to stop its slots for good, for example because cm.cfg no longer lists it, hands its
    /// databases over first. Only a node that shuts down does not wait for a replica that can take over.</summary>
    /// <returns>True: the slot has to wait.</returns>
    public static bool ComesFirst(
        Plan plan,
        Primaries primaries,
        Placement placement,
        SlotTopology topology,
        SlotState slot,
        Cause cause
    )
    {
        if (
            topology.Unit.Databases is not [var first, ..]
            || plan.State.Databases.GetValueOrDefault(first.Nickname) is not { } database
            || database.PrimaryNode != slot.Owner
        )
            return false;
        if (
            cause.Code
            is not (
                CauseCode.Shutdown
                or CauseCode.Inactive
                or CauseCode.Witness
                or CauseCode.Unlisted
                or CauseCode.Retired
            )
        )
            return false;
        if (slot.IsRetired && primaries.WhyLeave(topology) is null)
            return GoToNewHome(plan, primaries, placement, topology, slot);
        var running = slot.IsRetired
            ? new Running(topology.Unit, topology.Unit.Members, slot.Owner!.Value)
            : Running.With(plan.State, topology, slot);
        if (placement.Refuge(running) is { } target)
            return Order(plan, primaries, topology.Unit, cause with { Target = target }, Words.List(running.Names));
        if (cause.Code == CauseCode.Shutdown && database.Successors == database.List)
            return false;
        plan.Refuse(
            $"{slot.Id} stays on {cause.Owner}, although {CauseText.Why(cause, $"{first}")}: "
                + $"{placement.WhyNoReplica(running)}",
            slot.Id
        );
        return true;
    }

    /// <summary>Ends moves that nothing asks for any more.</summary>
    public static void Cancel(Plan plan)
    {
        foreach (var database in plan.State.Databases.Values)
        {
            if (database is not { Move: { } move, AwaitsPrimary: false } || plan.IsMoving(database.Name))
                continue;
            plan.Emit(
                new DatabaseMoveCancelled(database.Name, move.At),
                $"{database.FullName} stays on {database.Last.Node}: there is no reason any more to move it to "
                    + $"{move.Node}, or {move.Node} cannot take over"
            );
        }
    }

    /// <summary>The slots of the former home have to stop in any case, so the primary moves at the same time. If the
    /// new home cannot take over now, the new slots begin where the primary is.</summary>
    /// <returns>True: the retired slot has to wait.</returns>
    private static bool GoToNewHome(
        Plan plan,
        Primaries primaries,
        Placement placement,
        SlotTopology heir,
        SlotState retired
    )
    {
        var (unit, owner, home) = (heir.Unit, retired.Owner!.Value, heir.Id.Home);
        if (
            owner == home
            || primaries.OfFormerHome(heir) is null
            || unit.Members.Any(m => Maintenance.Covers(plan.State, m.Id))
        )
            return false;
        if (primaries.ComesLast(unit, home))
            return false;
        if (!placement.IsReady(unit, home) || primaries.WithArchiveBehind(unit, home) is not null)
            return false;
        var names = Words.List(new Running(unit, unit.Members, owner).Names);
        if (!primaries.IsArchiveUnknown(unit, home))
            return Order(plan, primaries, unit, new Cause(CauseCode.Retired, owner, home, names), names);
        plan.Refuse($"{retired.Id} stays on {owner} until that node has reported on the WAL archive", retired.Id);
        return true;
    }

    private static void Order(Plan plan, Primaries primaries, DatabaseState database, Cause cause, string names)
    {
        var (name, node) = (database.FullName, cause.Target!.Value);
        var target = primaries.ReportOf(node, database.Name);
        plan.KeepMoving(database.Name);
        if (target is null || database.AwaitsPrimary)
            return;
        if (database.Successors != database.List)
            plan.Refuse($"{names} waits: the replicas of {name} are changing at this moment");
        else if (database.Move?.Copy == target.Copy)
            plan.Refuse($"{names} waits until {database.Last.Node} has handed {name} over to {node}");
        else
        {
            plan.Emit(
                new DatabaseMoveOrdered(database.Name, database.Last.At, node, target.Copy),
                $"{CauseText.Why(cause, names)}: {database.Last.Node} hands {name} over to {node}"
                    + DatabaseView.LostSlotsClause(primaries.ReportOf(database.Last.Node, database.Name))
            );
        }
    }
}
