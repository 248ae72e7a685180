using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Databases;

/// <summary>The servers of a replicated database follow <c>drcm resource stop</c> and <c>start</c>
/// (docs/internals/postgres.md).</summary>
internal static class StopDatabase
{
    /// <returns>True: nothing else may be decided about the database now.</returns>
    public static bool Holds(Plan plan, DatabaseState database, DatabaseView view, SlotId slot)
    {
        var (isWanted, name) = (Stops.EndsServers(plan.State, slot.Resource), database.FullName);
        if (view.IsMaintained)
            return database.IsStopped;
        if (database.IsStopped)
        {
            var reason = $"{name} may run again: its nodes start {database.Server}, and report how much they have";
            if (!isWanted)
                plan.Emit(new DatabaseStarted(database.Name), reason);
            return true;
        }
        if (!isWanted)
            return false;
        // What starts after the primary may need commits to stop, so the list still follows the replicas.
        if (plan.State.Slots[slot].Phase is SlotPhase.Assigned or SlotPhase.Started or SlotPhase.Revoked)
            return view.Serving(database) is null;
        plan.Emit(
            new DatabaseStopped(database.Name),
            $"an operator wants {name} stopped: its nodes stop {database.Server}"
        );
        return true;
    }

    /// <summary>For commands that need a server; null: the database is not stopped.</summary>
    public static string? WhyRefused(ClusterState state, SlotId slot) =>
        Stops.EndsServers(state, slot.Resource) ? StopCommands.WhyStopped(slot, Stops.By(state, slot)!) : null;
}
