namespace Drcm.StateMachine.Views.Status.Building;

/// <summary>A node that does not hear all others shows what the leader knows, so that a broken link does not look like
/// an outage from one side. What is about the node itself, such as its lease and its paths, stays its own.</summary>
public static class SharedStatus
{
    /// <summary>The leader, if it may know more than the node with this status; otherwise null.</summary>
    public static string? WhomToAsk(ClusterStatus own) =>
        own is { IsRemoved: false, Cluster: { HasQuorum: true, Leader: { } leader } }
        && leader != own.Cluster.Node
        && SilentIn(own) is [_, ..] silent
        && !silent.Contains(leader)
            ? leader
            : null;

    /// <param name="told">The status of <see cref="WhomToAsk"/>, taken after <paramref name="own"/>.</param>
    public static ClusterStatus Of(ClusterStatus own, ClusterStatus told) =>
        KnowsMore(told, own)
            ? own with
            {
                ToldBy = told.Cluster.Node,
                Cluster = own.Cluster with { InMaintenance = told.Cluster.InMaintenance },
                Nodes = [.. told.Nodes.Zip(own.Nodes, WithOwnLinks)],
                Slots = told.Slots,
                Databases = told.Databases,
                Disks = told.Disks,
                DirectoryCopies = told.DirectoryCopies,
                Mounts = told.Mounts,
                Foreign = told.Foreign,
                Links = told.Links,
                Losses = told.Losses,
                Unfit = told.Unfit,
                Disturbances = told.Disturbances,
                LastHomes = told.LastHomes,
                Wishes = told.Wishes,
                UpgradeWaitsFor = told.UpgradeWaitsFor,
            }
            : own;

    /// <summary>It still leads, has the same configuration and no older log, and misses fewer of the same nodes.
    /// </summary>
    private static bool KnowsMore(ClusterStatus told, ClusterStatus own) =>
        told.Cluster is { HasQuorum: true } cluster
        && cluster.Leader == cluster.Node
        && cluster.Applied >= own.Cluster.Applied
        && PartsOf(told).SequenceEqual(PartsOf(own), StringComparer.Ordinal)
        && SilentIn(told).ToHashSet(StringComparer.Ordinal).IsProperSubsetOf(SilentIn(own));

    private static IEnumerable<string> PartsOf(ClusterStatus status) =>
        [
            .. status.Nodes.Select(node => node.Name),
            .. status.Databases.Select(line => line.Database),
            .. status.Disks.Select(line => line.Disk),
        ];

    private static ImmutableArray<string> SilentIn(ClusterStatus status) =>
        [.. status.Nodes.Where(node => node.SilentMs is not null).Select(node => node.Name)];

    private static NodeLine WithOwnLinks(NodeLine told, NodeLine own) =>
        told with
        {
            IsUnheard = own.SilentMs is not null && told.IsUp,
            HeardMs = own.HeardMs,
            Paths = own.Paths,
            RoundTripMs = own.RoundTripMs,
            RoundTripRemedy = own.RoundTripRemedy,
            IsTooFar = own.IsTooFar,
            NearMiss = own.NearMiss,
        };
}
