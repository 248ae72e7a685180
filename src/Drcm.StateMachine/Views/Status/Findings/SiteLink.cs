using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>A broken link between two sites: the voters of one have expired all nodes of the other, and a voter at a
/// third place hears both.</summary>
/// <param name="Nodes">The nodes of both sites.</param>
internal sealed record SiteLink(string One, string Other, string Through, ImmutableArray<string> Nodes)
{
    public Finding Finding =>
        new(
            HealthLevel.Degraded,
            "site-link",
            Nodes,
            $"The link between the sites {One} and {Other} is broken, and {Through} still hears both",
            "repair that link"
        );

    public static IEnumerable<SiteLink> Broken(ClusterStatus status)
    {
        var sites = status
            .Nodes.Where(node => node is { Site: not null, Status: NodeStatus.Up })
            .ToLookup(n => n.Site!);
        return from one in sites
            from other in sites
            where string.CompareOrdinal(one.Key, other.Key) < 0 && (HasExpired(one, other) || HasExpired(other, one))
            let both = one.Concat(other).ToArray()
            let third = status.Nodes.FirstOrDefault(voter =>
                voter is { IsVoter: true, IsUp: true, HasTrouble: false }
                && both.All(node => node.Name != voter.Name && !node.ExpiredBy.Contains(voter.Name))
            )
            where third is not null
            select new SiteLink(one.Key, other.Key, third.Name, [.. both.Select(node => node.Name)]);
    }

    private static bool HasExpired(IEnumerable<NodeLine> site, IEnumerable<NodeLine> others) =>
        site.Where(node => node.IsVoter).ToArray() is [_, ..] voters
        && others.All(node => voters.All(voter => node.ExpiredBy.Contains(voter.Name)));
}
