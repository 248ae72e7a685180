using Drcm.StateMachine.Cluster;
using Drcm.StateMachine.KeepAlive;

namespace Drcm.StateMachine.Audit;

/// <summary>Which slots and groups give their clients no answer at present.</summary>
public static class Availability
{
    /// <summary>Names of slots and groups, as in <see cref="ClientNeed.Subject"/>.</summary>
    /// <param name="reported">What owners report about slots that do not run as they should.</param>
    public static HashSet<string> Unavailable(ClusterState state, IReadOnlyDictionary<SlotId, SlotReport> reported)
    {
        var down = state.Slots.Values.Where(s => !s.IsRetired && !Runs(s, reported.GetValueOrDefault(s.Id)))
            .Select(s => s.Id).Concat(LinkTrouble.Of(state).SelectMany(t => t.Served)).ToHashSet();
        var names = down.Select(s => $"{s}").ToHashSet(StringComparer.Ordinal);
        if (down.Count == 0) return names;
        foreach (var need in ClientNeeds.Of(state.Definition))
        {
            if (down.Contains(need.Slot) && (!need.IsCopy || IsBeside(state, need))) names.Add(need.Subject);
        }
        return names;
    }

    /// <summary>An address, a disk or a crontab works until it is stopped, which takes no time.</summary>
    private static bool Runs(SlotState slot, SlotReport? report) => slot.Phase switch
    {
        SlotPhase.Started => !slot.IsInRepair && report is null or { Phase: RunPhase.Started, Halt: null },
        SlotPhase.Revoked => !ClientNeeds.Answers(slot.Id.Resource.Kind),
        _ => false,
    };

    private static bool IsBeside(ClusterState state, ClientNeed need) =>
        SlotId.TryParse(need.Subject, out var subject) && state.Slots.GetValueOrDefault(subject)?.Owner is { } owner
        && state.Slots[need.Slot].Owner == owner;
}
