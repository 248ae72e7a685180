using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Text;
using static Drcm.StateMachine.Views.Status.Findings.FindingWords;
using static Drcm.StateMachine.Views.Status.Findings.HealthLevel;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about nodes: their release, whether they are up, their disk, their file and their vote.</summary>
internal static class NodeFindings
{
    public static IEnumerable<Finding> Of(ClusterStatus status)
    {
        var lost = status.Recovery?.Missing.Select(m => m.Node).ToHashSet() ?? [];
        return [.. Releases(status), .. Presence(status, lost), .. Votes(status, lost), .. SlowDisks(status)];
    }

    private static IEnumerable<Finding> Releases(ClusterStatus status)
    {
        foreach (var node in NodesWith(status, n => n.RunsOriginal))
        {
            var left = Slots(status, slot => slot.LeftTo == node);
            // Without a quorum, a confirmation is not possible.
            yield return new(
                Degraded,
                "not-upgraded",
                [node, .. left],
                $"{node} still runs the DataReel Cluster Manager"
                    + (left.IsEmpty ? "" : $", and may run {Names(left)}: no other node starts {It(left)}"),
                status.Cluster.HasQuorum ? Outsider.Original(new NodeId(node)).Remedy : $"upgrade {node} to drcm"
            )
            {
                Incidents = [NotUpgraded(node, [.. Lines(status, left)])],
            };
        }
        foreach (var node in status.Nodes.Where(n => n.IsTooOld))
        {
            yield return new(
                Degraded,
                "too-old",
                [node.Name],
                $"{node.Name} runs drcm {node.Version}, which does not know features that the cluster "
                    + "uses, and is refused",
                "upgrade drcm there"
            )
            {
                Incidents = node is { IsActive: true, Status: NodeStatus.Down } ? [Down(status, node)] : [],
            };
        }
        if (status.UpgradeWaitsFor is { IsEmpty: false } behind)
        {
            yield return new(
                Good,
                "upgrading",
                [.. behind.Select(b => b.Node)],
                "An upgrade is under way: new features wait for "
                    + Names([.. behind.Select(b => $"{b.Node} ({b.Version ?? "not reachable"})")]),
                "upgrade drcm there, or take the node out of the configuration"
            );
        }
    }

    /// <summary>The remedy for nodes that are down. The log has no shutdown of a node that an operator has put on
    /// standby.</summary>
    private static string HowToStart(StandbyKind standby, int nodes) =>
        standby switch
        {
            StandbyKind.Shutdown => "drcmd was stopped there, so start it again",
            StandbyKind.Operator => "start drcmd there, and first the host if that is off",
            _ => $"start {(nodes == 1 ? "its host" : "their hosts")} and drcmd there, or repair the network",
        };

    /// <summary>What decides the remedy for a node that is down.</summary>
    private static (StandbyKind Standby, string? Trouble, string? Refusal, bool Runs) HowToReturn(
        ClusterStatus status,
        NodeLine node
    ) =>
        (
            node.Standby is StandbyKind.Shutdown or StandbyKind.Operator ? node.Standby : StandbyKind.None,
            node.Trouble,
            status.Refused.LastOrDefault(refused => refused.Node == node.Name)?.Reason,
            node.Standby != StandbyKind.Shutdown && node.HeardMs < status.Cluster.DeadAfterMs
        );

    private static IEnumerable<Finding> Presence(ClusterStatus status, HashSet<string> lost)
    {
        var self = status.Cluster.Node;
        foreach (var finding in DownNodes(status, lost))
            yield return finding;
        foreach (var node in status.Nodes.Where(n => n is { IsActive: true, DelaysFailback: true }))
        {
            var until = node.FailbackWaitsUntil is { } end ? $" (until {TimeText.Short(end, status.At)})" : "";
            yield return new(
                Degraded,
                "flapping",
                [node.Name],
                $"{node.Name} {Deaths.Often}, so nothing fails back before it {Deaths.Quiet}{until}",
                $"{Deaths.EndingCommand(node.Name)} ends the wait"
            )
            {
                Incidents = lost.Contains(node.Name) ? [] : [ComesAndGoes(status, node.Name)],
            };
        }
        if (Active(n => n is { Status: NodeStatus.Pending, Trouble: null }) is { IsEmpty: false } pending)
            yield return Several("node-pending", pending, "not yet up", "start drcmd there");
        var troubled = status.Nodes.Where(n => n.HasTrouble || n is { Status: NodeStatus.Pending, Trouble: not null });
        foreach (var node in troubled.Where(n => IsActive(n)))
        {
            if (node.Name == self && status.Trouble is not null)
                continue;
            var isLogged = node.Standby == StandbyKind.Trouble;
            var what = node.Trouble is null ? node.Reason : $"{node.Name} has trouble of its own: {node.Trouble}";
            yield return new(Degraded, "node-trouble", [node.Name], what, TroubleRemedy(status, node))
            {
                Incidents =
                    isLogged ? [Troubled(node)]
                    : node.IsDiskHanging || node.IsRestarting ? [Troubled(node) with { Since = null, Why = what }]
                    : [],
            };
        }
        if (Active(n => n is { Status: NodeStatus.Up, Standby: StandbyKind.Shutdown }) is { IsEmpty: false } leaving)
            yield return Several("node-leaving", leaving, "shutting down", "the next start of drcmd there ends that");
        // A node that has left the cluster receives no more reports about the files of the others. One that is down,
        // or whose disk hangs, has only missed the change.
        var differing = Active(n =>
            n is { ConfigMatches: false, Status: not NodeStatus.Down, IsDiskHanging: false } && !IsUnwritten(n)
        );
        if (status.Nodes.Any(n => n.Name == self) && !differing.IsEmpty)
        {
            yield return new(
                Degraded,
                "file-differs",
                differing,
                $"The cm.cfg of {Names(differing)} differs from the configuration in force",
                "'drcm config diff' there shows how. 'drcm config apply FILE' brings it into force, 'drcm config "
                    + "restore' undoes the edit"
            );
        }

        // That is no edit, and to apply the file would undo a change.
        bool IsUnwritten(NodeLine node) =>
            status.Unfit.Any(u => u.Node == node.Name && HostFault.Of(u.What) is { Kind: HostFaultKind.Unwritten });

        ImmutableArray<string> Active(Func<NodeLine, bool> which) => NodesWith(status, n => IsActive(n) && which(n));
    }

    private static IEnumerable<Finding> DownNodes(ClusterStatus status, HashSet<string> lost)
    {
        var missed = status.Nodes.Where(n =>
            IsActive(n) && n is { Status: NodeStatus.Down, IsTooOld: false } && !lost.Contains(n.Name)
        );
        foreach (var alike in missed.GroupBy(node => HowToReturn(status, node)))
        {
            ImmutableArray<string> down = [.. alike.Select(n => n.Name)];
            var remedy =
                alike.Key.Trouble is { } trouble ? $"drcmd runs there, but {trouble}; {RemedyFromAfar(alike.First())}"
                : alike.Key.Refusal is { } refusal ? $"its connections were refused: {refusal}"
                : alike.Key.Runs ? "drcmd runs there, so check its disk and its network if this lasts"
                : HowToStart(alike.Key.Standby, down.Length);
            yield return Several("node-down", down, $"down{WholeSites(status, down)}", remedy) with
            {
                Incidents = alike.Select(node => Down(status, node)),
            };
        }
    }

    /// <summary>A clause that names the sites all of whose nodes are among these; empty: there is none.</summary>
    private static string WholeSites(ClusterStatus status, ImmutableArray<string> down) =>
        string.Concat(
            from node in status.Nodes
            where node is { Site: not null, IsActive: true }
            group node.Name by node.Site into site
            where site.All(down.Contains)
            select $", the whole site {site.Key}"
        );

    private static IEnumerable<Finding> Votes(ClusterStatus status, HashSet<string> lost)
    {
        foreach (var finding in ClusterFindings.OfHandedOverVotes(status))
            yield return finding;
        // A node that is not up has a finding of its own, and waiting does not help there.
        if (
            NodesWith(status, n =>
                n is { ShallVote: true, IsVoter: false, Status: NodeStatus.Up, Handover: VoteHandover.None }
                && !lost.Contains(n.Name)
            ) is
            { IsEmpty: false } coming
        )
        {
            yield return new(
                Degraded,
                "voters-change",
                coming,
                $"{Names(coming)} {(coming.Length == 1 ? "is" : "are")} catching up",
                "wait: a node counts for the quorum when it has copied the cluster's history"
            );
        }
        if (NodesWith(status, n => !n.ShallVote && n.IsVoter) is { IsEmpty: false } going)
        {
            yield return new(
                Degraded,
                "voters-change",
                going,
                $"{Names(going)} still {(going.Length == 1 ? "votes" : "vote")}, against the configuration",
                "voters change one at a time"
            );
        }
    }

    public static string DiskRemedy(NodeLine? node) =>
        node switch
        {
            { IsTroubleOver: true } => "its journal has the error, and the trouble ends by itself after that time",
            { IsDiskHanging: true } => "repair that disk or its storage",
            _ => "free space on that disk or repair it",
        };

    /// <summary>A pair commits nothing without both disks, and the node has not given up (T7).</summary>
    private static string TroubleRemedy(ClusterStatus status, NodeLine node) =>
        !node.IsTroubleOver
        && status.Cluster is { HasQuorum: false, Pair: { IsAlone: false, MayGoAlone: true } }
        && status.Nodes.Count(n => n.HasTrouble) == 1
            ? $"{RemedyFromAfar(node)}. If {node.Name} is switched off, the other node continues alone"
            : RemedyFromAfar(node);

    /// <summary>A note, because a slow disk only makes a failover take longer.</summary>
    private static IEnumerable<Finding> SlowDisks(ClusterStatus status) =>
        from node in status.Nodes
        where node is { IsDiskSlow: true, IsUp: true }
        select new Finding(
            Good,
            "slow-disk",
            [node.Name],
            $"The disk of {node.Name} is slow: a flush takes {node.FlushMs:0} ms. A failover takes longer"
                + (node.IsWitness ? "" : $", and {node.Name} is the last choice for a start"),
            "look for what keeps the disk of its spool busy, or move the spool to a faster one"
        );

    /// <summary>Only the node itself knows what helps against its trouble, but it may not answer if its disk hangs.
    /// </summary>
    private static string RemedyFromAfar(NodeLine node) =>
        node.IsRestarting ? "journalctl -u drcm there says why it ends"
        : node.IsTroubleOver || node.IsDiskHanging ? DiskRemedy(node)
        : "run drcm status there to see what to do";

    public static Incident Troubled(NodeLine node) =>
        new(IncidentKind.NodeTrouble, node.Name, node.Since, Sentences.Troubled(new NodeId(node.Name)), node.Reason);

    /// <summary>What runs elsewhere instead of on a node that is down, databases first: the slots that are at home
    /// there, and those that it may run and that have started since.</summary>
    public static IEnumerable<SlotLine> TakenFrom(ClusterStatus status, NodeLine node) =>
        status
            .Slots.Where(s => s is { Phase: SlotPhase.Started, IsUnconfirmed: false } && s.Owner != node.Name)
            .Where(s => s.Home == node.Name || (s.Since > node.Since && s.Backups.Contains(node.Name)))
            .OrderBy(s => !status.Databases.Any(database => database.Database == s.Resource));

    private static Incident Down(ClusterStatus status, NodeLine node)
    {
        var away = TakenFrom(status, node).Select(s => $"{s.Resource} runs on {s.Owner}").ToList();
        var why = Incident.Sentences([
            node.Reason,
            away.Count == 0 ? "" : $"By now {Incident.List(away)}",
            .. DirectoryFindings.LacksOf(status, node.Name),
        ]);
        return new(IncidentKind.NodeDown, node.Name, node.Since, $"{node.Name} is down", why);
    }

    private static Incident NotUpgraded(string node, ImmutableArray<SlotLine> left)
    {
        ImmutableArray<string> slots = [.. left.Select(s => s.Slot)];
        var why = left.IsEmpty
            ? "Nothing waits for it now"
            : $"It may run {Incident.List(left.Select(s => s.Resource))}: no other node starts {It(slots)}, "
                + $"even if {node} is silent";
        return new(IncidentKind.NotUpgraded, node, null, $"{node} still runs the DataReel Cluster Manager", why)
        {
            Others = slots,
        };
    }

    private static Incident ComesAndGoes(ClusterStatus status, string node) =>
        new(
            IncidentKind.Flapping,
            node,
            status.Flapping.FirstOrDefault(flap => flap.Subject == node)?.Since,
            $"{node} comes and goes",
            $"{node} {Deaths.Often}. Nothing fails back before it {Deaths.Quiet}, or an operator runs "
                + $"{Deaths.EndingCommand(node)}. It still takes over from nodes that fail."
        );

    private static bool IsActive(NodeLine node) => node is { IsActive: true, RunsOriginal: false };

    private static Finding Several(string code, ImmutableArray<string> nodes, string what, string remedy) =>
        new(Degraded, code, nodes, $"{Count(nodes.Length, "node")} {what}: {Names(nodes)}", remedy);
}
