using Drcm.StateMachine.Cluster;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Control;

public enum HealthLevel
{
    Good,

    /// <summary>All resources run, but the cluster cannot tolerate as many failures as it should, or something is moving right now.</summary>
    Degraded,

    /// <summary>A resource runs nowhere, or nothing could be moved.</summary>
    Critical,
}

/// <summary>The cluster's health in one plain sentence per finding, the worst first.</summary>
public sealed record Health(HealthLevel Level, IReadOnlyList<string> Sentences)
{
    /// <summary>Number of names in one sentence; the others are only counted.</summary>
    private const int NamesMax = 5;

    public static Health Of(ClusterStatus status)
    {
        var findings = Findings(status).OrderByDescending(finding => finding.Level).ToList();
        var sentences = findings.Select(finding => finding.Sentence);
        if (findings.Count > 0 && findings[0].Level > HealthLevel.Good) return new Health(findings[0].Level, [.. sentences]);
        var active = status.Nodes.Count(node => node.IsActive);
        var running = status.Slots.Where(slot => slot is { StoppedWith: null, Halted: null }).ToList();
        var atHome = running.All(slot => slot.Owner == slot.Home) ? " at home" : "";
        return new Health(
            HealthLevel.Good,
            [$"Healthy: {Count(active, "node")} up, {Count(running.Count, "resource")} running{atHome}.", .. sentences]);
    }

    /// <summary>The health of the cluster in one line.</summary>
    public static string Summary(ClusterStatus status)
    {
        var active = status.Nodes.Where(node => node.IsActive).ToList();
        var slots = status.Slots.Where(slot => !slot.IsRetired).ToList();
        var running = slots.Count(slot => slot.IsRunning);
        var away = slots.Count(slot => slot.IsRunning && slot.Owner != slot.Home);
        var word = Of(status).Level switch
        {
            HealthLevel.Good => "HEALTHY",
            HealthLevel.Degraded => "DEGRADED",
            HealthLevel.Critical => "CRITICAL",
        };
        return $"{word}: {active.Count(node => node.Status == NodeStatus.Up)} of {Count(active.Count, "node")} up, {running} of {Count(slots.Count, "resource")} running"
            + (away > 0 ? $", {away} of them on a backup node" : "");
    }

    private static IEnumerable<(HealthLevel Level, string Sentence)> Findings(ClusterStatus status)
    {
        var cluster = status.Cluster;
        if (status.Nodes.IsEmpty)
        {
            yield return (HealthLevel.Critical, "The cluster has no configuration in its log yet: a majority of the voters must be running first.");
        }
        if (!status.MissingAddresses.IsEmpty)
        {
            yield return (cluster.HasQuorum ? HealthLevel.Degraded : HealthLevel.Critical,
                $"{cluster.Node} has a keep_alive_ip that is on no interface: {Names([.. status.MissingAddresses])}; bring the interface up, or correct cm.cfg. drcmd uses the address as soon as it is there.");
        }
        if (status.Recovery is { IsLeftBehind: true } left)
        {
            yield return (HealthLevel.Critical,
                $"The cluster was recovered without this host, {cluster.Node}, in generation {left.Generation} on {left.On}: it runs nothing and takes no part. To bring it back: stop drcmd here, erase {left.SpoolDir}, "
                + $"copy cm.cfg and .auth from {left.On}, start drcmd; it joins as a new node.");
            yield break;
        }
        var isRemoved = !status.Nodes.IsEmpty && status.Nodes.All(node => node.Name != cluster.Node);
        if (!cluster.HasQuorum && cluster.Pair is { WhyNotAlone: { } whyNot })
        {
            var kept = cluster.LeaseRemainingMs > 0 ? $"{cluster.Node} keeps its resources" : "nothing exclusive runs here";
            yield return (HealthLevel.Critical, $"No quorum: {kept}, and it does not continue alone: {whyNot}.");
        }
        else if (isRemoved)
        {
            yield return (cluster.HasQuorum ? HealthLevel.Degraded : HealthLevel.Critical,
                $"The configuration in force does not name this node, {cluster.Node}: it runs nothing and only copies the log. Stop drcm here, or add the node again with drcm config apply.");
        }
        else if (!cluster.HasQuorum)
        {
            yield return (HealthLevel.Critical,
                $"No quorum: {cluster.Node} reaches no majority of the voters, so nothing is started or moved{(cluster.LeaseRemainingMs <= 0 && !status.IsOfWitness ? $", and {cluster.Node} has released what is exclusive" : "")}; bring nodes or links back."
                + (status.LogWaiting is null ? " If most hosts are lost for good: drcm cluster recover." : ""));
        }
        else if (cluster.Pair is { IsAlone: true, WhyNotAlone: { } stopped } && cluster.LeaseRemainingMs <= 0)
        {
            yield return (HealthLevel.Critical, $"{cluster.Node} is alone and runs nothing exclusive now: {stopped}.");
        }
        else if (cluster.Pair is { IsAlone: true, Owner: { } alone })
        {
            yield return (HealthLevel.Critical,
                $"{alone} continues alone, and no node is left to take over from it; bring the other node back.");
        }
        if (cluster.Pair is { Lost: { } lost } pair)
        {
            yield return (pair.IsAlone ? HealthLevel.Critical : HealthLevel.Good,
                $"CONFLICT: {lost} and {pair.Owner} both continued alone in generation {pair.Generation}, and may have owned the same resources; see drcm events tail --type quorum.conflict.");
        }
        if (status.Recovery is { Missing: { IsEmpty: false } missing } recovery)
        {
            var back = missing.Where(m => m.RefusedMs is not null).Select(m => m.Node).ToList();
            yield return (HealthLevel.Degraded,
                $"The cluster was recovered without {Names([.. missing.Select(m => m.Node)])}: keep the old hosts off the network until their spool is erased ({recovery.SpoolDir}); then they join as new nodes."
                + (back.Count > 0 ? $" {Names(back)} {(back.Count == 1 ? "is" : "are")} back with the old spool, and refused." : ""));
        }
        foreach (var finding in NodeFindings(status).Concat(MountFindings.Of(status)).Concat(ForeignFindings(status)).Concat(LinkFindings(status)).Concat(UnfitFindings.Of(status)).Concat(DisturbanceFindings(status)).Concat(DatabaseFindings.Of(status)).Concat(DiskFindings.Of(status)).Concat(SlotFindings(status)).Concat(HaltFindings.Of(status))) yield return finding;
        if (status.LogWaiting is { } waiting) yield return (HealthLevel.Critical, $"{cluster.Node} has no log yet: {waiting}.");
        foreach (var finding in ProtectionFindings(status).Concat(FenceFindings(status))) yield return finding;
        foreach (var refused in status.Refused.Where(r => r.Node is not null).OrderBy(r => r.Node, StringComparer.Ordinal))
        {
            yield return (HealthLevel.Degraded, $"{cluster.Node} and {refused.Node} ({refused.Address}) refuse each other: {refused.Reason}.");
        }
        if (status.Key is { RotatesTo: not null } key)
        {
            yield return (HealthLevel.Degraded, $"The auth key is being rotated (step {key.Step}); drcm auth rotate shows what it waits for.");
        }
        foreach (var row in status.Alerts?.Rows.Where(r => r.FailingSince is not null) ?? [])
        {
            yield return (HealthLevel.Degraded, row.IsDisabled
                ? $"Alerts to {row.Label} are disabled, because the receiver refused all further ones ({row.FailedOn} tried: {row.Failure}); to enable them, run drcm alerts test {row.Label}."
                : $"Alerts to {row.Label} do not arrive, {row.FailedOn} tried: {row.Failure}; correct that, then run drcm alerts test {row.Label}.");
        }
        foreach (var finding in WishFindings.Of(status)) yield return finding;
    }

    private static IEnumerable<(HealthLevel Level, string Sentence)> NodeFindings(ClusterStatus status)
    {
        foreach (var node in status.Nodes.Where(node => node.RunsOriginal)) yield return (HealthLevel.Degraded, OfOriginal(status, node.Name));
        var active = status.Nodes.Where(node => node is { IsActive: true, RunsOriginal: false }).ToList();
        foreach (var node in status.Nodes.Where(node => node.IsTooOld))
        {
            yield return (HealthLevel.Degraded, $"{node.Name} runs drcm {node.Version}, which does not know features that the cluster uses, and is refused; upgrade drcm there.");
        }
        if (!status.UpgradeWaitsFor.IsEmpty)
        {
            var behind = status.UpgradeWaitsFor.Select(line => $"{line.Node} ({line.Version ?? "not reachable"})").ToList();
            yield return (HealthLevel.Good, $"An upgrade is under way: new features wait for {Names(behind)}; upgrade drcm there, or take the node out of the configuration.");
        }
        var lost = status.Recovery?.Missing.Select(m => m.Node).ToHashSet() ?? [];
        var down = active.Where(node => node is { Status: NodeStatus.Down, IsTooOld: false } && !lost.Contains(node.Name)).Select(node => node.Name).ToList();
        if (down.Count > 0) yield return (HealthLevel.Degraded, $"{Count(down.Count, "node")} down: {Names(down)}; start {(down.Count == 1 ? "its host" : "their hosts")} and drcmd there.");
        foreach (var finding in FailbackFindings.Of(status)) yield return finding;
        var pending = active.Where(node => node.Status == NodeStatus.Pending).Select(node => node.Name).ToList();
        if (pending.Count > 0) yield return (HealthLevel.Degraded, $"{Count(pending.Count, "node")} not yet up: {Names(pending)}; start drcmd there.");
        var troubled = active.Where(node => node is { Status: NodeStatus.Up, Standby: StandbyKind.Trouble }).ToList();
        foreach (var node in troubled.Where(node => node.Name != status.Cluster.Node || status.Trouble is null))
        {
            yield return (HealthLevel.Degraded, $"{node.Reason}; run drcm status there to see what to do.");
        }
        var leaving = active.Where(node => node is { Status: NodeStatus.Up, Standby: StandbyKind.Shutdown }).Select(node => node.Name).ToList();
        if (leaving.Count > 0) yield return (HealthLevel.Degraded, $"{Count(leaving.Count, "node")} shutting down: {Names(leaving)}; the next start of drcmd there ends that.");
        // A node that has left the cluster receives no more reports about the files of the others.
        var isMember = status.Nodes.Any(node => node.Name == status.Cluster.Node);
        var differing = active.Where(node => isMember && node.ConfigMatches == false)
            .Select(node => node.Name).ToList();
        if (differing.Count > 0)
        {
            yield return (HealthLevel.Degraded,
                $"The cm.cfg of {Names(differing)} differs from the configuration in force: 'drcm config diff' there shows how. 'drcm config apply' brings it into force, 'drcm config restore' undoes the edit.");
        }
        var coming = status.Nodes.Where(node => node.ShallVote && !node.IsVoter && !lost.Contains(node.Name)).Select(node => node.Name).ToList();
        if (coming.Count > 0) yield return (HealthLevel.Degraded, $"{Names(coming)} {(coming.Count == 1 ? "does" : "do")} not vote yet, as configured; voters change one at a time.");
        var going = status.Nodes.Where(node => !node.ShallVote && node.IsVoter).Select(node => node.Name).ToList();
        if (going.Count > 0) yield return (HealthLevel.Degraded, $"{Names(going)} still {(going.Count == 1 ? "votes" : "vote")}, against the configuration; voters change one at a time.");
    }

    private static IEnumerable<(HealthLevel Level, string Sentence)> ForeignFindings(ClusterStatus status)
    {
        foreach (var line in status.Foreign)
        {
            var owner = status.Slots.FirstOrDefault(s => s.Slot == line.Slot)?.Owner;
            if (owner == line.Node) continue;
            var effect = owner is null ? "so no other node starts it" : $"beside the one of {owner}";
            yield return (HealthLevel.Critical, $"{line.Node} runs {line.Slot}, not started by drcm, {effect}; {line.Remedy}.");
        }
    }

    private static IEnumerable<(HealthLevel Level, string Sentence)> DisturbanceFindings(ClusterStatus status) => status.Disturbances.Select(line => (line.Trouble switch
    {
        AddressTrouble.Claimed => HealthLevel.Critical,
        AddressTrouble.RemovedOften or AddressTrouble.OwnOfHost => HealthLevel.Degraded,
        AddressTrouble.Removed or AddressTrouble.Added or AddressTrouble.TookRoutes => HealthLevel.Good,
    }, $"{line.Slot} on {line.Node}: {line.Detail}."));

    private static IEnumerable<(HealthLevel Level, string Sentence)> LinkFindings(ClusterStatus status)
    {
        foreach (var line in status.Links)
        {
            yield return line.Slots.IsEmpty
                ? (HealthLevel.Degraded, $"{line.Problem}, so its floating addresses run on other nodes; {line.Remedy}.")
                : (HealthLevel.Critical, $"{line.Problem}, and no other node has a working link: clients cannot reach {Names([.. line.Slots])}; {line.Remedy}.");
        }
    }

    /// <summary>Describes a host that still runs the original. Without a quorum, it does not recommend a confirmation, because that is not possible
    /// then.</summary>
    private static string OfOriginal(ClusterStatus status, string node)
    {
        var left = Slots(status, slot => slot.LeftTo == node);
        var waits = left.Count == 0 ? "" : $", and may run {Names(left)}: no other node starts {(left.Count == 1 ? "it" : "them")}";
        return $"{node} still runs the DataReel Cluster Manager{waits}; {(status.Cluster.HasQuorum ? Outsider.Original(new NodeId(node)).Remedy : $"upgrade {node} to drcm")}.";
    }

    /// <summary>Protection of the answering node. Protections that the configuration switches off are reported, but do not change the health.</summary>
    private static IEnumerable<(HealthLevel Level, string Sentence)> ProtectionFindings(ClusterStatus status)
    {
        var node = status.Cluster.Node;
        if (status.Trouble is { } trouble)
        {
            yield return (HealthLevel.Degraded, $"{node} has trouble of its own: {trouble}; free space on that disk or repair it. Other nodes run its resources until then.");
        }
        else if (status.LogTrouble is { } log)
        {
            yield return (HealthLevel.Degraded, $"{node} takes no part in the log: {log}.");
        }
        foreach (var line in status.Protection.Where(line => line.State is ProtectionState.Missing or ProtectionState.Off))
        {
            var level = line.State == ProtectionState.Off ? HealthLevel.Good : HealthLevel.Degraded;
            yield return (level, $"{node} {Lacks(line)}{(line.Remedy.Length > 0 ? $"; {line.Remedy}" : "")}.");
        }
        foreach (var refusals in status.Without.GroupBy(line => line.Effect))
        {
            yield return (HealthLevel.Good, $"{node} runs without {Words.List<string>([.. refusals.Select(r => r.What)])}: {refusals.Key}. To change that, give its container {Words.List<string>([.. refusals.Select(r => r.Capability)])}.");
        }
    }

    /// <summary>Failed attempts to fence, and problems that the answering node would have with fencing if it were the leader.</summary>
    private static IEnumerable<(HealthLevel Level, string Sentence)> FenceFindings(ClusterStatus status)
    {
        foreach (var line in status.Fencing)
        {
            if (line.Failed is { } failed)
            {
                yield return (HealthLevel.Critical,
                    $"{line.Node} could not be fenced since {TimeText.Short(failed.Since, status.At)}: {Decisions.Sentences.Attempts(failed.Attempts, failed.Why)}; correct that, or switch {line.Node} off by hand and confirm it: drcm node confirm-down {ShellWords.Quoted(line.Node)}.");
            }
            if (line.Problem.Length > 0) yield return (HealthLevel.Degraded, $"On {status.Cluster.Node}, {line.Problem}; {line.Remedy}.");
        }
    }

    private static string Lacks(ProtectionLine line) => line.By switch
    {
        Protector.Guard => $"is not guarded: {line.Why}",
        Protector.Gate => $"has no kernel gate, so a frozen drcmd with a frozen guard is not covered: {line.Why}",
        Protector.CronGuard => $"does not guard its crontabs, so cron also starts their jobs without a lease: {line.Why}",
        Protector.SelfFence => $"cannot reset itself, so resources that rely on that are not started there: {line.Why}",
    };

    private static IEnumerable<(HealthLevel Level, string Sentence)> SlotFindings(ClusterStatus status)
    {
        var unknown = Slots(status, slot => slot.Phase == SlotPhase.Unknown && !MountFindings.IsOccupied(status, slot));
        if (unknown.Count > 0)
        {
            yield return (LevelOf(status, unknown),
                $"{Count(unknown.Count, "resource")} in an unknown state: {Names(unknown)}; "
                + $"{WayOut(status, unknown[0])}.");
        }
        foreach (var stuck in status.Unstopped.Where(u => !unknown.Exists(s => s.StartsWith($"{u.Resource}@", StringComparison.Ordinal))))
        {
            yield return (HealthLevel.Degraded, $"{status.Cluster.Node} could not stop {stuck.Resource} ({stuck.Detail}); {WayOut(stuck.Resource, stuck, status.Cluster.Node)}.");
        }
        var releasing = Slots(status, slot => slot.Phase == SlotPhase.Releasing);
        if (releasing.Count > 0)
        {
            yield return (LevelOf(status, releasing),
                $"{Count(releasing.Count, "resource")} waiting for the end of the release time of the node that went down: {Names(releasing)}.");
        }
        var nowhere = Grouped(status, slot => slot is { Phase: SlotPhase.Free, IsRetired: false, LeftTo: null, StoppedWith: null } && !MountFindings.IsOccupied(status, slot));
        if (nowhere.Count > 0) yield return (HealthLevel.Critical, $"{Count(nowhere.Count, "resource")} running nowhere: {Names(nowhere)}; drcm why {ShellWords.Quoted(nowhere[0])} shows what keeps {(nowhere.Count == 1 ? "it" : "them")} from starting.");
        var failing = Grouped(status, slot => slot.IsFailing);
        if (failing.Count > 0) yield return (HealthLevel.Critical, $"{Count(failing.Count, "resource")} not running, but tried again on {(failing.Count == 1 ? "its node" : "their nodes")}: {Names(failing)}; correct what drcm why {ShellWords.Quoted(failing[0])} shows.");
        foreach (var waiting in status.Slots.Where(slot => IsHeldUp(status, slot)).GroupBy(slot => slot.WaitsFor!, StringComparer.Ordinal))
        {
            yield return (HealthLevel.Critical,
                $"{Count(waiting.Count(), "resource")} not running, because {waiting.Key} has to run first: {Names([.. waiting.Select(slot => slot.Slot)])}.");
        }
        var moving = Grouped(status, slot => slot is { Phase: SlotPhase.Assigned or SlotPhase.Revoked, IsFailing: false, Halted: null } && !IsHeldUp(status, slot));
        if (moving.Count > 0) yield return (HealthLevel.Degraded, $"{Count(moving.Count, "resource")} starting or stopping: {Names(moving)}.");
        var moved = WishFindings.Moved(status).ToHashSet(StringComparer.Ordinal);
        var away = Grouped(status, slot => slot is { IsRunning: true, StaysAway: false, ApartFrom: null } && slot.Owner != slot.Home);
        away.RemoveAll(moved.Contains);
        if (away.Count > 0) yield return (HealthLevel.Degraded, $"{Count(away.Count, "resource")} on a backup node: {Names(away)}; drcm why {ShellWords.Quoted(away[0])} shows what brings {(away.Count == 1 ? "it" : "them")} home.");
        var kept = Grouped(status, slot => slot is { IsRunning: true, StaysAway: true, ApartFrom: null } && slot.Owner != slot.Home);
        if (kept.Count > 0) yield return (HealthLevel.Good, $"{Count(kept.Count, "resource")} on a backup node, to stay there (failback = manual): {Names(kept)}; drcm resource move {ShellWords.Quoted(kept[0])} {HomeOf(status, kept[0])} brings {(kept.Count == 1 ? "it" : "the first one")} home.");
        var barred = status.Slots.SelectMany(slot => slot.Failures.Where(f => f.IsBarred).Select(f => (Whole: slot.Group ?? slot.Slot, f.Node))).ToHashSet();
        foreach (var left in status.Slots.Where(slot => IsLeft(status, slot)).GroupBy(slot => slot.Owner!))
        {
            var them = left.Count() == 1 ? "it" : "them";
            yield return (HealthLevel.Degraded,
                $"{Count(left.Count(), "resource")} left running on {left.Key}, where drcm was stopped: "
                + $"{Names([.. left.Select(slot => slot.Slot)])}. No other node starts {them}, even if {left.Key} fails"
                + $": start drcm there, or switch {left.Key} off and run "
                + $"drcm node confirm-down {ShellWords.Quoted(left.Key)}.");
        }
        var last = barred.Count == 0 ? [] : Grouped(status, slot => slot.Phase == SlotPhase.Started && HasNoOtherNode(status, slot, barred));
        if (last.Count > 0)
        {
            // Another member of the group may be the one that has failed there.
            var whole = ShellWords.Quoted(status.Slots.FirstOrDefault(slot => slot.Slot == last[0])?.Group ?? last[0]);
            yield return (HealthLevel.Degraded,
                $"{Count(last.Count, "resource")} that no other node can take now, after too many failures there: {Names(last)}; "
                + $"correct what drcm why {whole} shows, then run drcm resource clear {whole}.");
        }
        var degraded = status.Slots.Where(slot => slot.Degraded is not null).ToList();
        if (degraded.Count > 0)
        {
            yield return (HealthLevel.Degraded, $"{Count(degraded.Count, "resource")} running, but degraded as {(degraded.Count == 1 ? "its agent reports" : "their agents report")}: "
                + $"{Names([.. degraded.Select(slot => slot.Degraded!.Length > 0 ? $"{slot.Slot} ({slot.Degraded})" : slot.Slot)])}.");
        }
        var apart = Grouped(status, slot => slot is { Phase: SlotPhase.Started, ApartFrom: not null });
        if (apart.Count > 0) yield return (HealthLevel.Good, $"{Count(apart.Count, "resource")} on a backup node, apart from what runs at home (apart = …): {Names(apart)}.");
    }

    /// <summary>Nobody misses a resource that has left the configuration.</summary>
    private static HealthLevel LevelOf(ClusterStatus status, List<string> slots) =>
        status.Slots.Any(slot => !slot.IsRetired && slots.Contains(slot.Slot))
            ? HealthLevel.Critical
            : HealthLevel.Degraded;

    /// <summary>The slot continues on a node that is down, because drcm has left it running there.</summary>
    public static bool IsLeft(ClusterStatus status, SlotLine slot) =>
        slot.Phase is SlotPhase.Assigned or SlotPhase.Started
        && status.Nodes.Any(node => node.Name == slot.Owner && node.Status == NodeStatus.Down);

    /// <summary>The resource that has to run first is not about to start: it has failed, or is not on that node.</summary>
    private static bool IsHeldUp(ClusterStatus status, SlotLine slot) => slot.WaitsFor is { } first && !status.Slots.Any(other =>
        $"{other.Kind}:{other.Nickname}" == first && other.Owner == slot.Owner && other is { IsFailing: false, Phase: not SlotPhase.Unknown });

    /// <summary>All other nodes of the slot that are up have failed it, or its group, too often.</summary>
    private static bool HasNoOtherNode(ClusterStatus status, SlotLine slot, HashSet<(string Whole, string Node)> barred)
    {
        var others = status.Nodes.Where(n => n.Status == NodeStatus.Up && n.Name != slot.Owner && (n.Name == slot.Home || slot.Backups.Contains(n.Name))).ToList();
        return others.Count > 0 && others.TrueForAll(n => barred.Contains((slot.Group ?? slot.Slot, n.Name)));
    }

    private static string HomeOf(ClusterStatus status, string name) => status.Slots.First(slot => slot.Slot == name || slot.Group == name).Home;

    /// <summary>How to end an unknown state: on the node that may still run the slot, or without that node.</summary>
    private static string WayOut(ClusterStatus status, string slot)
    {
        var owner = status.Nodes.FirstOrDefault(n => n.Name == status.Slots.First(s => s.Slot == slot).Owner);
        var local = status.Unstopped.FirstOrDefault(u => slot.StartsWith($"{u.Resource}@", StringComparison.Ordinal));
        return owner is null or { Status: NodeStatus.Up } || owner.HeardMs <= status.Cluster.DeadAfterMs || owner.Name == status.Cluster.Node
            ? WayOut(slot, local)
            : $"start {owner.Name}, or switch it off and run drcm node confirm-down {ShellWords.Quoted(owner.Name)}";
    }

    /// <param name="on">The node where the stop failed; null: the owner, to which the commands go by default.</param>
    private static string WayOut(string resource, UnstoppedLine? local, string? on = null)
    {
        var (command, there) = ($"drcm resource clear {ShellWords.Quoted(resource)}", on is null ? "" : $" --on {ShellWords.Quoted(on)}");
        return $"when it is stopped there, run {command} --stopped{there}"
            + (local is { HasNewRow: true } ? $"; to stop it with its new row, run {command} --with-new-row{there}" : "");
    }

    /// <summary>Like <see cref="Slots"/>, but a group counts as one if all of its members match.</summary>
    internal static List<string> Grouped(ClusterStatus status, Func<SlotLine, bool> which)
    {
        var whole = status.Slots.Where(slot => slot.Group is not null).GroupBy(slot => slot.Group!, StringComparer.Ordinal).Where(group => group.All(which)).Select(group => group.Key).ToHashSet(StringComparer.Ordinal);
        return [.. status.Slots.Where(which).Select(slot => slot.Group is { } group && whole.Contains(group) ? group : slot.Slot).Distinct(StringComparer.Ordinal)];
    }

    private static List<string> Slots(ClusterStatus status, Func<SlotLine, bool> which) =>
        [.. status.Slots.Where(which).Select(slot => slot.Slot)];

    internal static string Count(int count, string what) => count == 1 ? $"1 {what}" : $"{count} {what}s";

    internal static string Names(List<string> names) => Words.List(names, NamesMax);
}
