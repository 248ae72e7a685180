namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>The note about the worst near miss. It never changes the health, because the pause is over.</summary>
internal static class PauseFindings
{
    public static IEnumerable<Finding> Of(ClusterStatus status)
    {
        if (status.Nodes.MaxBy(n => n.NearMiss?.LengthMs ?? 0) is not { NearMiss: { } miss } node)
            yield break;
        yield return new(
            HealthLevel.Good,
            "near-miss",
            [],
            $"Within the last day, keep-alives of {node.Name} were delayed by {miss.LengthMs} ms, "
                + $"and the lease of {status.Cluster.Node} tolerates {miss.ToleratedMs} ms",
            "see drcm timing"
        );
    }
}
