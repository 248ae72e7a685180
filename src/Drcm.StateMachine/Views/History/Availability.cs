using System.Runtime.CompilerServices;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Views.History;

/// <summary>Which slots and groups give their clients no answer at present.</summary>
public static class Availability
{
    private static readonly ConditionalWeakTable<ClusterDefinition, ILookup<string, SlotId>> Checked = [];

    /// <summary>Names of slots and groups, as in <see cref="ClientNeed.Subject"/>.</summary>
    /// <param name="reported">What owners report about slots that do not run as they should.</param>
    public static HashSet<string> Unavailable(ClusterState state, IReadOnlyDictionary<SlotId, SlotReport> reported)
    {
        var down = state.Slots.Values.Where(s => IsDown(s, reported)).Select(s => s.Id).Concat(CutOff(state));
        return Around(state, reported, down)
            .Where(s => s.IsUnavailable)
            .Select(s => s.Name)
            .ToHashSet(StringComparer.Ordinal);
    }

    /// <summary>The given slots, and the slots and groups that need them. Nothing else changes with them.</summary>
    internal static IEnumerable<(string Name, bool IsUnavailable)> Around(
        ClusterState state,
        IReadOnlyDictionary<SlotId, SlotReport> reported,
        IEnumerable<SlotId> slots
    )
    {
        var cutOff = CutOff(state).ToHashSet();
        var (bySlot, bySubject) = ClientNeeds.Indexed(state.Definition);
        return slots
            .SelectMany(s => bySlot[s].Select(n => n.Subject).Append($"{s}"))
            .Distinct(StringComparer.Ordinal)
            .Select(name =>
                (
                    name,
                    (SlotId.TryParse(name, out var slot) && Lacks(slot))
                        || bySubject[name].Any(n => Lacks(n.Slot) && (!n.IsCopy || IsBeside(state, n)))
                )
            );

        bool Lacks(SlotId id) =>
            cutOff.Contains(id) || (state.Slots.TryGetValue(id, out var slot) && IsDown(slot, reported));
    }

    /// <summary>Slots that are served over an interface that does not work, or where a check of them is bad.</summary>
    internal static IEnumerable<SlotId> CutOff(ClusterState state) =>
        LinkTrouble.Of(state).SelectMany(t => t.Served).Concat(WithBadChecks(state).Select(bad => bad.Slot));

    /// <summary>Addresses on a node where one of their checks is bad, once for each such check.</summary>
    public static IEnumerable<(SlotId Slot, string Why)> WithBadChecks(ClusterState state) =>
        from node in state.Nodes.Values
        from unfit in node.Unfit
        from id in Checked.GetValue(state.Definition!, AddressesByCheck)[unfit.Key]
        where
            state.Slots.GetValueOrDefault(id) is { Phase: SlotPhase.Started or SlotPhase.Revoked } slot
            && slot.Owner == node.Id
        select (id, UnfitNode.ProblemOf(node.Id.Value, unfit.Key, unfit.Value.Why));

    private static ILookup<string, SlotId> AddressesByCheck(ClusterDefinition definition) =>
        Topology
            .Of(definition)
            .InOrder.Where(slot => slot.Id.Resource.Kind == ResourceKind.Ip)
            .SelectMany(slot => slot.Resource.Checks.Split(' '), (slot, check) => (slot.Id, Check: check))
            .ToLookup(pair => CheckDefinition.NameOf(pair.Check), pair => pair.Id, StringComparer.Ordinal);

    private static bool IsDown(SlotState slot, IReadOnlyDictionary<SlotId, SlotReport> reported) =>
        !slot.IsRetired && !Runs(slot, reported.GetValueOrDefault(slot.Id));

    /// <summary>An address, a disk or a crontab works until it is stopped, which takes no time.</summary>
    private static bool Runs(SlotState slot, SlotReport? report) =>
        slot.Phase switch
        {
            SlotPhase.Started => !slot.IsInRepair && report is null or { Phase: RunPhase.Started, Halt: null },
            SlotPhase.Revoked => !ClientNeeds.Answers(slot.Id.Resource.Kind),
            _ => false,
        };

    private static bool IsBeside(ClusterState state, ClientNeed need) =>
        SlotId.TryParse(need.Subject, out var subject)
        && state.Slots.GetValueOrDefault(subject)?.Owner is { } owner
        && state.Slots[need.Slot].Owner == owner;
}
