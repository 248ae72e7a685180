using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Requests;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Forecasts;

/// <summary>Decisions that wait for time alone: the end of a release, the delay of a fence agent, a delayed
/// failback, and those about replicated data.</summary>
internal static class Deadlines
{
    /// <summary>Time until the next of them is due; <see cref="TimeSpan.MaxValue"/>: none is waited for.</summary>
    public static TimeSpan Next(ClusterState state, LeaderView view)
    {
        var away = state.NotAtRest.Where(s => s.Owner is { } owner && (owner != s.Id.Home || !s.IsPlaced)).ToArray();
        return Releases(state, view, away)
            .Concat(Agents(state, view))
            .Concat(Failbacks(state, view, away))
            .Concat(Replication.Predictions.SelectMany(kind => kind.Deadlines(state, view)))
            .Where(t => t > TimeSpan.Zero)
            .DefaultIfEmpty(TimeSpan.MaxValue)
            .Min();
    }

    private static IEnumerable<TimeSpan> Releases(ClusterState state, LeaderView view, SlotState[] away)
    {
        var stopBudget = state.Definition!.Timing.StopBudget;
        foreach (var slot in away)
        {
            if (slot.Phase != SlotPhase.Releasing)
                continue;
            var wait = ReleaseRules.HoldBack(slot.ReleaseBudget, stopBudget);
            if (wait != ReleaseRules.Unbounded)
                yield return wait - view.ReleasingFor.GetValueOrDefault(slot.Id);
        }
    }

    private static IEnumerable<TimeSpan> Agents(ClusterState state, LeaderView view)
    {
        var nodes = Topology.Of(state.Definition!).Nodes;
        return from node in state.Nodes.Values
            where nodes.GetValueOrDefault(node.Id)?.Fence is not null && FenceNodes.NeedsFencing(state, node)
            select nodes[node.Id].Fence!.Delay - view.FencingNeededFor.GetValueOrDefault(node.Id);
    }

    private static IEnumerable<TimeSpan> Failbacks(ClusterState state, LeaderView view, SlotState[] away)
    {
        var topology = Topology.Of(state.Definition!);
        return from slot in away
            where slot.IsPlaced
            where state.Nodes.GetValueOrDefault(slot.Id.Home)?.Status == NodeStatus.Up
            let policy = topology.Resources.GetValueOrDefault(slot.Id.Resource)?.Failback ?? default
            where policy.Kind == FailbackKind.Delayed
            select policy.Delay - view.UpFor.GetValueOrDefault(slot.Id.Home);
    }
}
