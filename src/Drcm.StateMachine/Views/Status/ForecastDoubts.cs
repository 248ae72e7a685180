using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Views.Status;

/// <summary>What speaks against a forecast from the log, which assumes that all nodes that are up there work.</summary>
public static class ForecastDoubts
{
    /// <returns>Clauses; none: the forecast can be relied on.</returns>
    public static ImmutableArray<string> Of(ClusterStatus status) =>
        status.Cluster.HasQuorum
            ? [.. status.Nodes.Select(node => node.Doubt ?? StillVoting(status, node) ?? Slow(node)).OfType<string>()]
            : [$"{status.Cluster.Node} has no quorum"];

    /// <summary>The same for a forecast in which a node is lost. It also assumes an arbitrator that answers.</summary>
    public static ImmutableArray<string> OfLoss(ClusterStatus status) =>
        MissingGateway(status) is { } missing ? Of(status).Add(missing) : Of(status);

    /// <summary>Why the survivor of a pair could not continue alone, although the log allows it; null: it
    /// could.</summary>
    internal static string? MissingGateway(ClusterStatus status) =>
        status.Cluster.Pair is { IsAlone: false, MayGoAlone: true, LacksRouter: true, IgnoresGateways: false }
            ? $"{status.Cluster.Node} has no default gateway to ask"
            : null;

    private static string? Slow(NodeLine node) => node.IsDiskSlow ? $"the disk of {node.Name} is slow" : null;

    private static string? StillVoting(ClusterStatus status, NodeLine node) =>
        node is { IsVoter: true, IsUp: false, Standby: not StandbyKind.Shutdown }
        && (node.HeardMs < status.Cluster.DeadAfterMs || node.Name == status.Cluster.Node)
            ? $"{node.Name} is not up, but still sends keep-alives"
            : null;
}
