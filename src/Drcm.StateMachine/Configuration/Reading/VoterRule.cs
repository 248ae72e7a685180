using Drcm.StateMachine.Configuration.Model;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Decides which nodes count for quorum (docs/internals/architecture.md, Voters). Inactive nodes never do,
/// witnesses always do. For any other node, an explicit <c>voter</c> decides. Without it, all nodes are voters if there
/// are at most seven. If there are more, and no node has <c>voter = 1</c>, the first nodes of each site become voters
/// until there are five.</summary>
internal static class VoterRule
{
    private const int ChosenBeyond = 5;

    public static ImmutableSortedSet<NodeId> Voters(ImmutableArray<NodeSection> nodes, DiagnosticBag bag)
    {
        var active = nodes.Where(n => n.IsActive).ToImmutableArray();
        var voters = active.Where(n => n.IsWitness || n.Voter == true).Select(n => n.Id).ToImmutableSortedSet();
        var open = active.Where(n => !n.IsWitness && n.Voter is null);
        if (active.Length <= CmLimits.VotersMax)
            voters = voters.Union(open.Select(n => n.Id));
        else if (!active.Any(n => n.Voter == true))
            voters = voters.Union(InTurnOfSites(open).Take(Math.Max(0, ChosenBeyond - voters.Count)).Select(n => n.Id));
        Check(nodes, voters, bag);
        return voters;
    }

    /// <summary>The first node of each site, then the second of each, and so on.</summary>
    private static IEnumerable<NodeSection> InTurnOfSites(IEnumerable<NodeSection> nodes) =>
        nodes
            .GroupBy(node => node.Site.Length > 0 ? Sites.Prefix + node.Site : node.Id.Value)
            .SelectMany(site => site.Index())
            .OrderBy(node => node.Index)
            .Select(node => node.Item);

    private static void Check(ImmutableArray<NodeSection> nodes, ImmutableSortedSet<NodeId> voters, DiagnosticBag bag)
    {
        foreach (var node in nodes.Where(n => !n.IsActive && (n.IsWitness || n.Voter == true)))
        {
            bag.Warn(
                node.Values.PositionOf(node.IsWitness ? "witness" : "voter"),
                $"{node.Id} is not active and so no voter",
                "set node_is_active = 1 or remove the line"
            );
        }
        if (nodes.Length > 0 && voters.IsEmpty)
            bag.Fatal(nodes[0].Values.At, "no node is a voter", "activate a node or set voter = 1");
        if (voters.Count > CmLimits.VotersMax)
        {
            bag.Warn(
                nodes.Last(n => n.Voter == true || n.IsWitness).Values.PositionOf("voter"),
                $"{voters.Count} voters make every decision slower",
                $"{CmLimits.VotersMax} survive the loss of three; set voter = 0 on some"
            );
        }
    }
}
