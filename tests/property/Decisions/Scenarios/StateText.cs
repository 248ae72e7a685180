using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Property.Tests.Decisions.Scenarios;

/// <summary>Text of the state in a story file.</summary>
internal static class StateText
{
    public static string Of(NodeState node)
    {
        var standby =
            node.Standby == StandbyKind.None
                ? ""
                : $", standby by {node.Standby.ToString().ToLowerInvariant()}{Until(node.StandbyNote)}";
        var original = node.OriginalSince is null ? "" : ", with the original";
        var links = node.LostLinks.IsEmpty ? "" : $", without {string.Join(' ', node.LostLinks.Keys)}";
        var waits = node.DelaysFailback ? ", failback waits" : "";
        return $"node {node.Id} {node.Status.ToString().ToLowerInvariant()}{standby}{original}{links}{waits}";
    }

    /// <summary>The state of a pair.</summary>
    public static string Of(ClusterState state)
    {
        var pair = state.Pair ?? PairState.None;
        var lost = pair.Lost.IsFirst ? "" : $", generation {pair.Lost} lost";
        var alone =
            pair.IsSolo ? $"{pair.Generation.Owner} is alone"
            : Pairs.IsArmed(state) ? "either may go on alone"
            : "neither may go on alone";
        return $"pair in generation {pair.Generation}: {alone}{lost}";
    }

    public static string Of(SlotState slot)
    {
        var owner = slot.Owner is { } node ? $" on {node}" : "";
        var target = slot.MoveTarget is { } wanted ? $", wanted on {wanted}{Until(slot.MoveNote)}" : "";
        var retired = slot.IsRetired ? ", retired" : "";
        var failures = slot.Failures.IsEmpty
            ? ""
            : $", failures {string.Join(' ', slot.Failures.Select(f => $"{f.Key}={f.Value}"))}";
        var stop =
            slot.Stop is null ? ""
            : slot.Stop.RestartOn is { } again ? $", to restart on {again}"
            : $", stopped by an operator{Until(slot.StopNote)}";
        return $"slot {slot.Id} {slot.Phase.ToString().ToLowerInvariant()}{owner}{stop}{target}{retired}{failures}";
    }

    private static string Until(WishNote? note) => note?.Until is { } until ? $" until {until:HH:mm:ss}" : "";
}
