using Drcm.StateMachine.Views.Alerts;
using static Drcm.StateMachine.Views.Status.Findings.FindingWords;
using static Drcm.StateMachine.Views.Status.Findings.HealthLevel;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about nodes and slots that are well in the log, but not according to the keep-alives.</summary>
/// <remarks>They raise an alert only if a majority is missing. An alert is an entry of the log, and a node that serves
/// but cannot receive entries would lose its lease by it (O7).</remarks>
internal static class SilenceFindings
{
    /// <summary>Without a quorum, the finding about that says that nothing is known of other nodes.</summary>
    public static IEnumerable<Finding> Of(ClusterStatus status)
    {
        if (!status.Cluster.HasQuorum)
            yield break;
        var silent = NodesWith(status, node => node.SilentMs is not null);
        SiteLink[] links = [.. SiteLink.Broken(status)];
        foreach (var link in links)
            yield return link.Finding;
        foreach (var node in status.Nodes)
        {
            // What a silent node owns is in doubt, whatever the cause.
            var isSettled = node.SilentMs is null
                ? CanHaveLease(status, node)
                : status.Slots.All(s => s.Owner != node.Name);
            var broken = Array.Find(links, link => link.Nodes.Contains(node.Name));
            if (isSettled && broken is not null)
                continue;
            if (node.SilentMs is not null && broken is not null)
                yield return Silent(status, node) with
                {
                    Remedy = $"run drcm status on {broken.Through}",
                };
            else if (node.SilentMs is not null)
                yield return Silent(status, node);
            else if (!node.ExpiredBy.IsEmpty)
                yield return Expired(status, node);
        }
        if (NodesWith(status, node => node.IsUnheard) is { IsEmpty: false } unheard)
        {
            yield return new(
                Degraded,
                "unheard",
                [status.Cluster.Node, .. unheard],
                $"{status.Cluster.Node} does not hear {Names(unheard)}, so it shows what the leader {status.ToldBy} knows",
                "check the network between them"
            );
        }
        var slots = Grouped(status, s => s.IsUnconfirmed && !silent.Contains(s.Owner!, StringComparer.Ordinal));
        if (slots.IsEmpty)
            yield break;
        yield return new(
            Degraded,
            "unconfirmed",
            slots,
            $"{Count(slots.Length, "resource")} started in the log of {status.Cluster.Node}, but not confirmed by "
                + $"the owner: {Names(slots)}",
            "if that lasts, run drcm status on the owner"
        );
    }

    private static Finding Silent(ClusterStatus status, NodeLine node)
    {
        var slots = Grouped(status, slot => slot.Owner == node.Name);
        var voters = status.Nodes.Where(voter => voter.IsVoter).ToList();
        var others = voters.FindAll(voter => voter.IsUp);
        ImmutableArray<string> troubled = [.. others.Where(v => v.HasTrouble && !v.IsTroubleOver).Select(v => v.Name)];
        var isBlocked = (others.Count - troubled.Length) * 2 <= voters.Count;
        var (why, remedy) =
            isBlocked && !troubled.IsEmpty
                ? (
                    $"that needs the vote of {Names(troubled)}, whose disk cannot be written",
                    $"free space on {Names(troubled)} or repair that disk, and check {node.Name}"
                )
                : (
                    IsExpiredByMost(status, node)
                        ? $"the log of {status.Cluster.Node} does not have that entry yet"
                        : "no majority of the voters reports it as silent",
                    $"check {node.Name}, and the network between it and {status.Cluster.Node}"
                );
        return new(
            isBlocked || !slots.IsEmpty ? Critical : Degraded,
            "node-silent",
            [node.Name, .. slots],
            $"{node.Doubt}, but is not declared down: {why}"
                + (slots.IsEmpty ? "" : $". {Names(slots)} may be down, and no other node takes {It(slots)} over"),
            remedy
        )
        {
            Incidents = isBlocked ? [NoMajority(node, $"{node.Name} is silent, and cannot be declared down", why)] : [],
        };
    }

    private static Finding Expired(ClusterStatus status, NodeLine node) =>
        new(
            CanHaveLease(status, node) ? Degraded : Critical,
            "node-expired",
            [node.Name],
            $"The lease of {node.Name} is not renewed by {Names(node.ExpiredBy)}",
            $"check the network between them, and whether {node.Name} can write its log and reach the leader"
        )
        {
            Incidents = CanHaveLease(status, node)
                ? []
                : [NoMajority(node, $"{node.Name} gets no lease", $"It is not renewed by {Names(node.ExpiredBy)}")],
        };

    private static Incident NoMajority(NodeLine node, string what, string why) =>
        new(IncidentKind.NoQuorum, node.Name, null, what, why);

    private static bool CanHaveLease(ClusterStatus status, NodeLine node) =>
        NodesWith(status, voter => voter is { IsVoter: true, IsUp: true })
            .Except(node.ExpiredBy, StringComparer.Ordinal)
            .Count() * 2
        > status.Nodes.Count(voter => voter.IsVoter);

    private static bool IsExpiredByMost(ClusterStatus status, NodeLine node) =>
        node.ExpiredBy.Length * 2 > status.Nodes.Count(voter => voter.IsVoter);
}
