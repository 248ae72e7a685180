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

    private static string? Slow(NodeLine node) => node.IsDiskSlow ? $"the disk of {node.Name} is slow" : null;

    private static string? StillVoting(ClusterStatus status, NodeLine node) =>
        node is { IsVoter: true, IsUp: false, Standby: not StandbyKind.Shutdown }
        && (node.HeardMs < status.Cluster.DeadAfterMs || node.Name == status.Cluster.Node)
            ? $"{node.Name} is not up, but still sends keep-alives"
            : null;
}
