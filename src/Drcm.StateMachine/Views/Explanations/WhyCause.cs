using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;

namespace Drcm.StateMachine.Views.Explanations;

/// <summary>Leads from a slot that gives no answer to the slot whose failure explains that.</summary>
internal static class WhyCause
{
    /// <returns>Null: no other slot explains it.</returns>
    public static string? Of(ClusterState state, SlotState slot)
    {
        if (slot.Phase == SlotPhase.Free && Lacking(state, slot).FirstOrDefault(Fails) is { } needed)
            return Told($"it needs {needed.Id}", needed);
        // drcm does not know what a check depends on.
        return
            HasBadCheck(state, slot)
            && !UnfitNode.Of(state).Any(unfit => unfit.Served.Contains(slot.Id) && unfit.IsLocal(state.Definition!))
            && state.Slots.Values.FirstOrDefault(s => s.Id.Resource.Kind != ResourceKind.Cron && Fails(s)) is { } other
            ? Told($"the cause may be {other.Id}", other)
            : null;
    }

    public static bool HasBadCheck(ClusterState state, SlotState slot) =>
        Availability.WithBadChecks(state).Any(bad => bad.Slot == slot.Id);

    /// <summary>What has to run before the slot, is placed apart from it, and runs nowhere.</summary>
    public static IEnumerable<SlotState> Lacking(ClusterState state, SlotState slot)
    {
        var topology = Topology.Of(state.Definition!);
        if (topology.Slots.GetValueOrDefault(slot.Id) is not { } own)
            return [];
        return topology
            .AllBefore(slot.Id.Resource)
            .Except(own.Unit.Members.Select(m => m.Id.Resource))
            .Where(before => !state.SlotsOf(before).Any(Runs))
            .SelectMany(before => state.SlotsOf(before));
    }

    private static bool Runs(SlotState slot) => slot is { Phase: SlotPhase.Started, IsInRepair: false };

    private static bool Fails(SlotState slot) => slot is { OpenFailure.Length: > 0, Stop: null } && !Runs(slot);

    private static string Told(string what, SlotState cause) =>
        $"{what}, which does not run (last failure: {cause.OpenFailure}); "
        + $"drcm why {ShellWords.Quoted(cause.Id)} says more";
}
