namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about nodes that are far from each other.</summary>
public static class DistanceFindings
{
    public static IEnumerable<Finding> Of(ClusterStatus status) => [.. OfRoundTrips(status), .. OfGateways(status)];

    /// <summary>A pair of an earlier release gets only a note, so that an upgrade does not change its health.</summary>
    public static IEnumerable<Finding> OfGateways(ClusterStatus status)
    {
        if (status.Cluster.Pair is not { HasTwoGateways: true } pair)
            yield break;
        yield return new(
            pair.IgnoresGateways ? HealthLevel.Degraded : HealthLevel.Good,
            "two-gateways",
            [],
            "The two nodes have different default gateways or sites, so "
                + (
                    pair.IgnoresGateways
                        ? "they have no arbitrator: if a host or the link fails, exclusive resources stop"
                        : "both may continue alone if the link fails, and exclusive resources then run twice"
                ),
            "add a witness at a third place, or set arbitration_ip"
        );
    }

    /// <summary>Names the longest round trip. It is only a note while the voters within reach can lose one of them.
    /// </summary>
    private static IEnumerable<Finding> OfRoundTrips(ClusterStatus status)
    {
        var far = status.Nodes.Where(node => node.RoundTripRemedy is not null).MaxBy(node => node.RoundTripMs);
        if (far is not { RoundTripMs: { } time, RoundTripRemedy: { } remedy })
            yield break;
        var voters = status.Nodes.Count(node => node.IsVoter);
        var near = status.Nodes.Count(node => node is { IsVoter: true, IsTooFar: false });
        yield return new(
            near < voters && (near - 1) * 2 <= voters ? HealthLevel.Degraded : HealthLevel.Good,
            "round-trip",
            [far.Name],
            $"The round trip from {status.Cluster.Node} to {far.Name} takes {(long)Math.Round(time)} ms: "
                + (
                    far.IsTooFar
                        ? "with this timing, the log cannot connect between them, so failovers and changes may fail"
                        : "with this timing, elections and changes may be slow or fail"
                ),
            remedy
        );
    }
}
