using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions;

/// <summary>The setting <c>needs</c>: a slot starts after the resources that it needs have started on any node, and
/// stops before they are stopped on purpose. If their owner dies and another node takes them over, the slot is not
/// stopped.</summary>
internal static class Needs
{
    /// <summary>A resource that the slot needs and that runs nowhere, or is about to be stopped; null: nothing is
    /// missing.</summary>
    /// <param name="beside">Slots that move together with this one, and start again with it.</param>
    public static string? Missing(Plan plan, SlotId slot, params ImmutableArray<SlotState> beside)
    {
        var topology = Topology.Of(plan.State.Definition!);
        var all = topology.Needs.GetValueOrDefault(slot.Resource, []);
        foreach (var needed in all)
        {
            if (beside.Any(s => s.Id.Resource == needed))
                continue;
            var started = plan.State.SlotsOf(needed).Where(s => s.Phase == SlotPhase.Started);
            if (started.Any(s => !plan.IsAboutToStop(s.Id)))
                continue;
            return topology.NameOf(needed, all);
        }
        return null;
    }

    /// <summary>First stops everything that needs the given slots. A slot that cannot be stopped no longer delays
    /// them.</summary>
    /// <param name="leaving">Slots that are stopped together.</param>
    /// <param name="waiting">These, and the slots whose stop waits for them.</param>
    /// <returns>A slot that has to stop first; null: there is none, so the given slots may be stopped now.</returns>
    public static SlotId? StopUsers(Plan plan, ImmutableArray<SlotState> leaving, ImmutableArray<SlotState> waiting)
    {
        var topology = Topology.Of(plan.State.Definition!);
        if (topology.Needs.IsEmpty)
            return null;
        SlotId? awaited = null;
        foreach (var slot in leaving)
        {
            // A slot that has not started yet is part of a takeover, which stops nothing else.
            if (slot.Phase != SlotPhase.Started || !topology.NeededBy.TryGetValue(slot.Id.Resource, out var all))
                continue;
            var started = plan.State.SlotsOf(slot.Id.Resource).Where(s => s.Phase == SlotPhase.Started);
            if (started.Any(s => !leaving.Any(l => l.Id == s.Id)))
                continue;
            var users = all.SelectMany(plan.State.SlotsOf).Where(s => s.IsPlaced || s.Phase == SlotPhase.Revoked);
            foreach (var user in users.ToArray())
            {
                awaited ??= user.Id;
                // A slot that leaves together with waiting ones still stops before them.
                if (!plan.IsAboutToStop(user.Id) || waiting.Any(w => w.Id == user.Id))
                    plan.Revoke(
                        [user],
                        new Cause(
                            CauseCode.Needs,
                            user.Owner!.Value,
                            Of: topology.NameOf(slot.Id.Resource, topology.Needs[user.Id.Resource])
                        ),
                        [],
                        waiting
                    );
            }
        }
        return awaited;
    }
}
