using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using static Drcm.StateMachine.Views.Status.Findings.FindingWords;
using static Drcm.StateMachine.Views.Status.Findings.HealthLevel;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about the cluster as a whole, and about the answering node's part in it.</summary>
internal static class ClusterFindings
{
    public static IEnumerable<Finding> OfJoining(ClusterStatus status)
    {
        var self = status.Cluster.Node;
        if (status.Nodes.IsEmpty)
        {
            yield return new(
                Critical,
                "not-configured",
                [],
                "The cluster has no configuration in its log yet: a majority of the voters must be running first"
            );
        }
        if (!status.MissingAddresses.IsEmpty)
        {
            yield return new(
                status.Cluster.HasQuorum ? Degraded : Critical,
                "address-missing",
                [self],
                $"{self} has a keep_alive_ip that is on no interface: {Names(status.MissingAddresses)}",
                "bring the interface up, or correct cm.cfg. drcmd uses the address as soon as it is there"
            );
        }
        if (status.Recovery is { IsLeftBehind: true } left)
        {
            yield return new(
                Critical,
                "left-behind",
                [self],
                $"The cluster was recovered without this host, {self}, in generation {left.Generation} on {left.On}: "
                    + "it runs nothing and takes no part",
                $"To bring it back: stop drcmd here, erase {left.SpoolDir}, copy cm.cfg and .auth from {left.On}, "
                    + "start drcmd; it joins as a new node"
            );
        }
    }

    public static IEnumerable<Finding> OfQuorum(ClusterStatus status)
    {
        if (Majority(status) is { } majority)
            yield return majority;
        if (status.Cluster.Pair is { Lost: { } lost } pair)
        {
            yield return new(
                pair.IsAlone ? Critical : Good,
                "conflict",
                [lost],
                $"CONFLICT: {lost} and {pair.Owner} both continued alone, and may have owned the same resources",
                $"check what was written on {lost} meanwhile; see drcm events tail --type quorum.conflict"
            )
            {
                Incidents = pair.IsAlone || pair.ConflictAt is not null ? [Conflict(pair, lost)] : [],
            };
        }
        if (status.Recovery is { Missing: { IsEmpty: false } missing } recovery)
        {
            ImmutableArray<string> all = [.. missing.Select(m => m.Node)];
            ImmutableArray<string> back = [.. missing.Where(m => m.RefusedMs is not null).Select(m => m.Node)];
            yield return new(
                Degraded,
                "recovered",
                all,
                $"The cluster was recovered without {Names(all)}: keep the old hosts off the network until their spool "
                    + $"is erased ({recovery.SpoolDir}); then they join as new nodes"
                    + (
                        back.IsEmpty
                            ? ""
                            : $". {Names(back)} {(back.Length == 1 ? "is" : "are")} back with the old "
                                + "spool, and refused"
                    )
            );
        }
    }

    /// <summary>The answering node is not in the configuration.</summary>
    public static Finding Removed(ClusterStatus status) =>
        new(
            status.Cluster.HasQuorum && !status.IsRemoved ? Degraded : Critical,
            "removed",
            [status.Cluster.Node],
            $"The configuration in force does not name this node, {status.Cluster.Node}: "
                + "it runs nothing and has no say",
            "Run systemctl disable --now drcm here, or add the node with drcm config apply on a node of the cluster"
        );

    public static IEnumerable<Finding> OfKeysAndAlerts(ClusterStatus status)
    {
        foreach (var host in status.RemovedHosts)
        {
            yield return new(
                Good,
                "removed-host",
                [host.Node],
                $"{host.Node} ({host.Address}) is not in the configuration, but still connects, "
                    + (host.HasKey ? "and has the auth key" : "and is refused"),
                "run systemctl disable --now drcm there"
                    + (host.HasKey ? ". If that host is not yours any more, block it, then run drcm auth rotate" : "")
            );
        }
        // A node that has given up is refused until it returns, and its finding says why.
        var given = FindingWords.NodesWith(status, node => node is { IsUp: false, Trouble: not null });
        var unexplained = status.Refused.Where(r => r.Node is not null && !given.Contains(r.Node));
        foreach (var refused in unexplained.OrderBy(r => r.Node, StringComparer.Ordinal))
        {
            yield return new(
                Degraded,
                "refused",
                [refused.Node!],
                $"{status.Cluster.Node} and {refused.Node} ({refused.Address}) refuse each other: {refused.Reason}"
            );
        }
        if (status.Key is { RotatesTo: not null } key)
        {
            yield return new(
                Degraded,
                "key-rotation",
                [],
                $"The auth key is being rotated (step {key.Step})",
                "drcm auth rotate shows what it waits for"
            );
        }
        foreach (var row in status.Alerts?.Rows.Where(r => r.FailingSince is not null) ?? [])
        {
            var (tried, test) = ($"{row.FailedOn} tried: {row.Failure}", $"run drcm alerts test {row.Label}");
            Finding finding = row.IsDisabled
                ? new(
                    Degraded,
                    "undelivered",
                    [],
                    $"Alerts to {row.Label} are disabled, because the receiver refused all further ones ({tried})",
                    $"to enable them, {test}"
                )
                : new(
                    Degraded,
                    "undelivered",
                    [],
                    $"Alerts to {row.Label} do not arrive, {tried}",
                    $"correct that, then {test}"
                );
            var title = $"alerts to {row.Label} do not arrive";
            yield return finding with
            {
                Incidents = [new(IncidentKind.Undelivered, row.Label, row.FailingSince, title, tried)],
            };
        }
    }

    /// <summary>Why the answering node is not part of a majority; null: it is.</summary>
    private static Finding? Majority(ClusterStatus status)
    {
        var (cluster, self) = (status.Cluster, status.Cluster.Node);
        var hasLease = cluster.LeaseRemainingMs > 0;
        return cluster switch
        {
            _ when !status.Nodes.IsEmpty && status.Nodes.All(node => node.Name != self) => Removed(status),
            { HasQuorum: false, Pair.WhyNotAlone: { } whyNot } => new(
                Critical,
                "no-quorum",
                [],
                $"No quorum: {self} {(hasLease ? "keeps its" : "stops its floating addresses and other exclusive")} "
                    + $"resources, and it does not continue alone: {whyNot}"
            ),
            { HasQuorum: false } when LacksOnlyLeader(status) => NoLeader(status),
            { HasQuorum: false } => new(
                Critical,
                "no-quorum",
                [],
                $"No quorum: {self} reaches no majority of the voters, so nothing is started or moved"
                    + (hasLease || status.IsOfWitness ? "" : $", and {self} has released what is exclusive")
                    + OwnServers.Of(status),
                WayToQuorum(status)
            ),
            { Pair: { IsAlone: true, WhyNotAlone: { } stopped } } when !hasLease => new(
                Critical,
                "solo",
                [self],
                $"{self} is alone and runs no exclusive resource now: {stopped}"
            )
            {
                Incidents = [Alone(status, self)],
            },
            { Pair: { IsAlone: true, Owner: { } alone } } => new(
                Critical,
                "solo",
                [alone],
                $"{alone} continues alone, and no node is left to take over from it",
                EndOfSolo(status, alone)
            )
            {
                Because = NodesWith(status, node => node.Name != alone),
                Incidents = [Alone(status, alone)],
            },
            _ => null,
        };
    }

    /// <summary>A host that refuses this one is not lost, so a recovery would make a second cluster.</summary>
    private static string WayToQuorum(ClusterStatus status) =>
        status.Refused.Where(r => r.Node is not null).MinBy(r => r.Node, StringComparer.Ordinal) is { } peer
            ? $"{peer.Node} runs, but there is no connection: {peer.Reason}"
            : "bring nodes or links back; drcm ping shows which ones are missing"
                + (
                    status.LogWaiting is null ? ". If most hosts are lost for good: drcm cluster recover --dry-run" : ""
                );

    private static string EndOfSolo(ClusterStatus status, string alone) =>
        status.Cluster.FeatureLevel >= FeatureLevel.Fifth
        && status.Nodes.Where(node => node.Name != alone).ToArray() is [{ Status: NodeStatus.Down } other]
            ? $"bring the other node back. If it is lost for good: drcm node remove {ShellWords.Quoted(other.Name)}"
            : "bring the other node back";

    /// <summary>A majority sends keep-alives to this node, as it does during an election.</summary>
    private static bool LacksOnlyLeader(ClusterStatus status)
    {
        var (cluster, voters) = (status.Cluster, status.Nodes.Where(node => node.IsVoter).ToList());
        return status.LogWaiting is null
            && voters.Count(node => node.Name == cluster.Node || node.HeardMs < cluster.DeadAfterMs) * 2 > voters.Count;
    }

    private static Finding NoLeader(ClusterStatus status)
    {
        ImmutableArray<string> doubts = [.. status.Nodes.Select(node => node.Doubt).OfType<string>()];
        return new(
            Critical,
            "no-quorum",
            [],
            $"No quorum: {status.Cluster.Node} receives keep-alives from a majority of the voters, "
                + "but reaches no leader"
                + (doubts.IsEmpty ? "" : $": {Names(doubts)}")
                + OwnServers.Of(status),
            status.LogTrouble is not null ? "this node is out of the log, so ask another one what runs where"
                : doubts.IsEmpty
                    ? "wait for the election. If this lasts, check that TCP passes between the nodes, and that their disks work"
                : "check these nodes, and the network to them"
        );
    }

    private static Incident Alone(ClusterStatus status, string node) =>
        new(
            IncidentKind.Solo,
            node,
            null,
            $"{node} continues alone",
            $"{node} was sure that the other node is gone, and runs everything in generation "
                + $"{status.Cluster.Pair!.Generation}. No node is left to take over from it"
        )
        {
            Others = NodesWith(status, _ => true),
        };

    /// <summary>It lasts until both nodes are one cluster again, and at least an hour, so that people notice.</summary>
    private static Incident Conflict(PairLine pair, string lost) =>
        new(
            IncidentKind.Conflict,
            lost,
            pair.ConflictAt,
            $"{pair.Owner} and {lost} both continued alone",
            $"Until {lost} released, both may have owned the same resources. The history of {pair.Owner} counts; "
                + "the log "
                + $"of {lost} is set aside there"
        )
        {
            Others = [pair.Owner ?? lost],
        };

    /// <summary>Nodes have handed their votes over, so the cluster depends on the others.</summary>
    public static IEnumerable<Finding> OfHandedOverVotes(ClusterStatus status)
    {
        var nodes = status.Nodes.Where(node => node.Handover != VoteHandover.None).ToList();
        if (nodes.Count == 0)
            return [];
        ImmutableArray<string> names = [.. nodes.Select(node => node.Name)];
        string[] voters = [.. status.Nodes.Where(node => node.IsVoter).Select(node => node.Name)];
        var sentence = nodes.TrueForAll(node => node.Handover == VoteHandover.Done)
            ? $"Only {Words.List(voters)} {(voters.Length == 1 ? "votes" : "vote")}, in place of {Words.List(names)}"
            : $"The votes of {Words.List(names)} are being handed over";
        return
        [
            new(
                Degraded,
                "votes-handed-over",
                names,
                sentence,
                "the votes return when all these nodes are up and no longer stand by"
                    + (voters.Length == 1 ? "; a second vote waits for a third" : "")
            ),
        ];
    }
}
