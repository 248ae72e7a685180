using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>When hosts are shut down one after the other, the last ones have no majority that could record their
/// shutdown (<see cref="NodeState.IsStranded"/>). Only counts, history and alerts use that; no slot moves
/// differently.</summary>
internal static class Stranding
{
    /// <summary>Without the nodes that are down or shutting down, the voters are a majority.</summary>
    public static bool KeepsMajority(ClusterState state) =>
        state.Voters.Count(voter => state.Nodes.GetValueOrDefault(voter) is { } node && Stays(node)) >= state.Majority;

    /// <summary>The other node of a pair continues alone, and records its own shutdown.</summary>
    public static ClusterState AfterShutdown(ClusterState state) =>
        state.Level < FeatureLevel.Fourth || KeepsMajority(state) || Pairs.IsArmed(state)
            ? state
            : state
                .Nodes.Values.Where(Stays)
                .Aggregate(state, (next, node) => next.With(node with { IsStranded = true }));

    public static Outcome Remained(ClusterState state, NodeRemained e) =>
        state.Nodes.GetValueOrDefault(e.Node) is { IsStranded: true } node
            ? state.With(node with { IsStranded = false })
            : $"{e.Node} has not been left without a majority";

    private static bool Stays(NodeState node) => node is { Status: NodeStatus.Up, Standby: not StandbyKind.Shutdown };
}
