using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using static Drcm.StateMachine.Views.Status.Findings.FindingWords;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about lost packets. A node with a bad cable loses them to all others, and the others only to it.
/// So a node is named if it has more bad links than each of its partners. Otherwise the link is named.</summary>
internal static class LossFindings
{
    /// <summary>The links of one node become lasting a few seconds apart. From this share on, a link already helps to
    /// find the node.</summary>
    private const int PercentOfSuspicion = 5;

    public static IEnumerable<Finding> Of(ClusterStatus status) => [.. Gaps(status), .. DeadPaths(status)];

    /// <summary>A path that loses everything has no gaps. Only the answering node's own paths are known.</summary>
    private static IEnumerable<Finding> DeadPaths(ClusterStatus status)
    {
        var dead = status
            .Nodes.Where(node => node.IsUp && node.Paths.Any(path => path.IsAlive))
            .SelectMany(node => node.Paths.Where(path => path.IsLost).Select(path => (node.Name, Path: path)))
            .ToList();
        if (dead.Count == 0 || status.Cluster.FeatureLevel < FeatureLevel.Sixth)
            yield break;
        ImmutableArray<string> others = [.. dead.Select(pair => pair.Name).Distinct()];
        var self = status.Cluster.Node;
        var what = $"A keep-alive path between {self} and {Names(others)} is dead";
        var why = $"nothing arrives at {dead[0].Path.From} from {dead[0].Path.To}";
        yield return new(
            HealthLevel.Degraded,
            "path-dead",
            [self, .. others],
            $"{what}: {why}",
            "check that network, and whether firewalls let drcm's ports pass there"
        )
        {
            Incidents = [new Incident(IncidentKind.PacketLoss, self, null, what, why) { Others = others }],
        };
    }

    private static IEnumerable<Finding> Gaps(ClusterStatus status)
    {
        var up = NodesWith(status, node => node.Status == NodeStatus.Up);
        var links = status
            .Losses.Where(link => link.IsLasting || link.Percent >= PercentOfSuspicion)
            .Where(link => up.Contains(link.From) && up.Contains(link.To))
            .ToList();
        if (!links.Exists(link => link.IsLasting))
            yield break;
        var partners = up.ToDictionary(
            node => node,
            node => links.Where(link => link.Has(node)).Select(link => link.Without(node)).Distinct().ToList(),
            StringComparer.Ordinal
        );
        foreach (var node in up.Where(IsToBlame))
        {
            if (links.FindAll(link => link.Has(node) && link.IsLasting) is [_, ..] own)
                yield return Lost([node], $"{node} loses packets", own, $"the cable, card and switch port of {node}");
            links.RemoveAll(link => link.Has(node));
        }
        if (links.FindAll(link => link.IsLasting) is not [_, ..] rest)
            yield break;
        ImmutableArray<string> ends = [.. up.Where(node => rest.Exists(link => link.Has(node)))];
        var what = $"{Names(ends[..^1])} and {ends[^1]} lose packets between them";
        yield return Lost(ends, what, rest, "their cables, cards and switches");

        bool IsToBlame(string node) =>
            partners[node].Count > 1 && partners[node].All(other => partners[other].Count < partners[node].Count);
    }

    private static Finding Lost(ImmutableArray<string> nodes, string what, List<LossLine> links, string suspects)
    {
        var worst = links.MaxBy(link => link.Percent)!;
        var where = worst.Network is { } address ? $" in the network of {address}" : "";
        var why = $"{worst.Percent} % of the keep-alives{where} get no answer";
        var remedy = $"check {suspects} (ip -s link)";
        return new(HealthLevel.Degraded, "packet-loss", nodes, $"{what}: {why}", remedy)
        {
            Incidents = [new Incident(IncidentKind.PacketLoss, nodes[0], null, what, why) { Others = nodes[1..] }],
        };
    }
}
