using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Requests;

/// <summary>A node that is down and may still run something exclusive is fenced, if a fence agent is configured for it.
/// Only one node is fenced at a time, after its configured <c>delay</c>. The pause grows after each failure, and the
/// number of attempts for a node in an hour is limited.</summary>
internal static class FenceNodes
{
    /// <summary>Most attempts for one node within an hour that reach their device. If more were needed, fencing would
    /// not be what helps.</summary>
    public const int PerHourMax = 6;

    private const int PauseDoublingsMax = 6;

    /// <summary>Pause after the first failure. Each further failure doubles it, up to 64 times as long.</summary>
    private static readonly TimeSpan PauseFirst = TimeSpan.FromSeconds(5);

    public static void Run(Plan plan, LeaderView view)
    {
        foreach (var node in plan.State.Nodes.Values)
        {
            if (
                !NeedsFencing(plan.State, node)
                || IsMaintained(plan.State, node.Id)
                || Agent(plan.State, node.Id) is not { } agent
            )
                continue;
            var tries = view.FenceTries.GetValueOrDefault(node.Id, FenceTries.None);
            var waited = view.FencingNeededFor.GetValueOrDefault(node.Id);
            if (tries.IsRunning)
                plan.Refuse($"{node.Id} is being fenced by {agent.Agent}", node.Id);
            else if (waited < agent.Delay)
                plan.Refuse(
                    $"{node.Id} is fenced when it has been down for {Words.Seconds(agent.Delay)} (delay)",
                    node.Id
                );
            else if (tries.Failed > 0 && tries.SinceLast < Pause(tries.Failed))
                plan.Refuse(
                    $"{node.Id} could not be fenced: {Sentences.Attempts(tries.Failed, tries.Why)}; "
                        + $"the next one starts {Words.Seconds(Pause(tries.Failed))} after that",
                    node.Id
                );
            else if (view.FencedLastHour.GetValueOrDefault(node.Id) >= PerHourMax)
                plan.Refuse(
                    $"{node.Id} is not fenced: {PerHourMax} attempts that reach their device within an hour are the "
                        + $"limit; switch it off by hand, then drcm node confirm-down {ShellWords.Quoted(node.Id)}",
                    node.Id
                );
            else if (plan.FenceStep is null && view.FenceTries.Values.All(t => !t.IsRunning))
                plan.FenceStep = new FenceStep(node.Id, agent, Why(plan.State, node.Id, agent))
                {
                    OnStorage = OnStorage(plan.State, node.Id, agent),
                };
        }
    }

    /// <summary>The node is down and owns an exclusive slot that becomes free only by proof that the node cannot act. A
    /// host that runs the DataReel Cluster Manager serves on purpose, so it is never switched off.</summary>
    public static bool NeedsFencing(ClusterState state, NodeState node) =>
        node is { Status: NodeStatus.Down, OriginalSince: null } && state.NotAtRest.Any(s => IsStuckOn(s, node.Id));

    /// <summary>Nobody waits for the slots of the node before the end of a maintenance.</summary>
    private static bool IsMaintained(ClusterState state, NodeId node) =>
        state.NotAtRest.All(s => !IsStuckOn(s, node) || Maintenance.Covers(state, s.Id));

    private static bool IsStuckOn(SlotState slot, NodeId node) =>
        slot.Owner == node && slot.Phase == SlotPhase.Unknown && slot.HeldIdentity.Length > 0;

    /// <summary>Slots that become free if their owner loses its shared storage. Older releases would not know the
    /// event.</summary>
    private static ImmutableArray<SlotId> OnStorage(ClusterState state, NodeId node, FenceDefinition agent)
    {
        if (state.Level < FeatureLevel.Second)
            return [];
        var released = StorageCut.Releases(state.Definition!, agent);
        return
        [
            .. state.NotAtRest.Where(s => IsStuckOn(s, node) && released.Contains(s.Id.Resource)).Select(s => s.Id),
        ];
    }

    /// <summary>A node that has left the configuration has no fence agent any more.</summary>
    private static FenceDefinition? Agent(ClusterState state, NodeId node) =>
        Topology.Of(state.Definition!).Nodes.GetValueOrDefault(node)?.Fence;

    /// <summary>Pause after this number of failures in a row.</summary>
    public static TimeSpan Pause(int failed) => PauseFirst * (1 << Math.Min(failed - 1, PauseDoublingsMax));

    private static string Why(ClusterState state, NodeId node, FenceDefinition agent)
    {
        var stuck = state.NotAtRest.Where(s => IsStuckOn(s, node)).Select(s => s.Id.ToString()).ToArray();
        var what = stuck.Length == 1 ? stuck[0] : $"{stuck[0]} and {stuck.Length - 1} more";
        return $"{node} is down and may still run {what}: fencing it with {agent.Agent} "
            + $"({(agent.Reboots ? "reboot" : "off")})";
    }
}
