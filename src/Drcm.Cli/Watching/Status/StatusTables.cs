using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Watching.Status;

/// <summary>The lines and tables of <c>drcm status</c>.</summary>
internal static class StatusTables
{
    public static string Heading(ClusterStatus status, bool isVerbose)
    {
        var cluster = status.Cluster;
        var opening = cluster.Name is null ? "Seen" : $"Cluster {cluster.Name}, seen";
        var seen = $"{opening} from {cluster.Node} at {TimeText.Short(status.At, status.At)}";
        if (!isVerbose)
            return cluster.HasQuorum ? seen : $"{seen}: NO QUORUM";
        var leader = cluster.Leader is null ? "no leader" : $"leader {cluster.Leader} (term {cluster.Term})";
        var lease =
            cluster.LeaseRemainingMs > 0
                ? string.Create(CultureInfo.InvariantCulture, $"lease for {cluster.LeaseRemainingMs:0} ms")
            : status.IsOfWitness ? "needs no lease"
            : "no lease";
        return $"{seen}: {leader}, "
            + $"{(cluster.HasQuorum ? "quorum" : "NO QUORUM")}, {lease}, log index {cluster.Applied}"
            + (status.HistoryBeginsAfter > 0 ? $", events up to {status.HistoryBeginsAfter} in the snapshot" : "");
    }

    /// <summary>The protections of the answering node; empty if it did not report any.</summary>
    public static string Protection(ClusterStatus status)
    {
        var here = Words(status, ProtectionState.InForce);
        var missing = Words(status, ProtectionState.Missing);
        return (here, missing) switch
        {
            ("", "") => "",
            (_, "") => $"{status.Cluster.Node} is protected by its {here}",
            ("", _) => $"{status.Cluster.Node} is NOT protected by a {missing}",
            _ => $"{status.Cluster.Node} is protected by its {here}, NOT by a {missing}",
        };
    }

    /// <summary>How many voters may fail before exclusive resources stop; empty if there are no voters.</summary>
    public static string Margin(ClusterStatus status)
    {
        var (margin, cluster) = (VoterMargin.Of(status), status.Cluster);
        if (margin.Voters == 0)
            return "";
        var most = $"{margin.Up} of {margin.Voters} voters are up";
        var isMajority = margin.Up * 2 > margin.Voters;
        if (cluster is { Pair.WhyNotAlone: not null, LeaseRemainingMs: <= 0 })
            return $"{(cluster.Pair.IsAlone ? "" : $"{most}, and ")}{cluster.Node} may not start anything now";
        if (cluster.Pair is { } pair && Margin(pair, margin) is { Length: > 0 } words)
            return pair.IsAlone ? words : $"{most}: {words}";
        if (!isMajority)
            return $"{most}: too few, so nothing is started or moved";
        if (!cluster.HasQuorum)
            return $"{most}, but {cluster.Node} has no quorum, so it starts nothing";
        if (margin.Reliable < margin.Up)
            most += $", but a failover can rely on {margin.Reliable}";
        return margin.MayFail switch
        {
            0 when margin.Voters == 2 && !status.Nodes.Any(node => node.IsWitness) =>
                $"{most}: neither may fail; a small third machine with witness = 1 changes that",
            0 => $"{most}: no other one may fail now",
            _ => $"{most}: {margin.MayFail} of them may fail now",
        };
    }

    /// <summary>The one change that helps most; empty if there is none, or if there is a problem to solve
    /// first.</summary>
    public static string Advice(ClusterStatus status) =>
        status.Survival is { HelpsMost.Length: > 0 } survival && Health.Of(status).Level == HealthLevel.Good
            ? $"What helps most: {survival.HelpsMost}; drcm config check lists what this cluster survives "
                + "and what it does not"
            : "";

    private static string Margin(PairLine pair, VoterMargin margin) =>
        (pair.IsAlone, pair.MayGoAlone) switch
        {
            (false, true) when margin.MayFail == 0 && !pair.LacksRouter => "no other one may fail now",
            (true, _) when pair.Arbitrators.Length == 0 || pair.IgnoresGateways =>
                $"{pair.Owner} continues alone, and must not fail before the " + "other node is back",
            (_, true) when pair.Arbitrators.Length == 0 =>
                "one node may fail: the surviving node switches it off with its fence agent and continues alone",
            (true, _) => $"{pair.Owner} continues alone while it reaches {pair.Arbitrators}; "
                + "it must not fail before the other node is back",
            (_, true) when pair.IgnoresGateways => "no host may fail: the nodes share no default gateway",
            (_, true) when pair.LacksRouter =>
                "no host may fail: this one has no default gateway to ask; set arbitration_ip, or add a witness",
            (_, true) => $"one host may fail: the surviving node continues alone while it reaches {pair.Arbitrators}",
            _ => "",
        };

    /// <summary>One sentence for each dead path to a node that is reachable over another path.</summary>
    public static IEnumerable<string> DeadPaths(ClusterStatus status) =>
        status
            .Nodes.Where(node => node.Paths.Any(path => path.IsAlive))
            .SelectMany(node =>
                node.Paths.Where(path => !path.IsAlive)
                    .Select(path =>
                        $"The path {path.From} - {path.To} to {node.Name} is DEAD: nothing was received over "
                        + $"it{SilentFor(path)}"
                        + $"; {node.Name} is reachable over another path"
                    )
            );

    private static string SilentFor(PathLine path) =>
        path.HeardMs is { } ms ? string.Create(CultureInfo.InvariantCulture, $" for {ms / 1000:0.0} s") : "";

    public static TableModel Nodes(ClusterStatus status, bool isVerbose) =>
        new TableModel(
            ["NODE", "SITE", "HOSTNAME", "ADDRESS", "STATUS", "ROLE", "HEARD", "VERSION", "SINCE", "WHY"],
            [.. status.Nodes.Select(n => NodeRow(isVerbose || !IsWell(n) ? n : n with { Reason = "" }, status))]
        ).WithoutEmpty("SITE");

    /// <param name="isVerbose">False: a resource that runs at home has no reason.</param>
    public static TableModel Resources(ClusterStatus status, bool isVerbose) =>
        Resources(
            status with
            {
                Slots = [.. status.Slots.Select(slot => isVerbose || !IsWell(slot) ? slot : slot with { Reason = "" })],
            }
        );

    private static bool IsWell(NodeLine node) => NodeWord(node).Tone == Tone.Good;

    private static bool IsWell(SlotLine slot) => slot is { IsRunning: true, LastFailure: "", IsAtHome: true };

    private static TableModel Resources(ClusterStatus status) =>
        new(
            ["RESOURCE", "HOME", "OWNER", "STATUS", "SINCE", "WHAT", "WHY"],
            [
                .. status
                    .Slots.Where(slot => slot.GroupPlace < 2)
                    .GroupBy(InstanceTable.NameOf)
                    .SelectMany(slots =>
                        slots.ToArray() switch
                        {
                            [{ Group: { } group }] => GroupTable.Rows(group, status),
                            [var slot] => [SlotRow(slot, status)],
                            var instances => InstanceTable.Rows(instances, status),
                        }
                    ),
            ]
        );

    public static Cell NodeWord(NodeLine node) =>
        node switch
        {
            { RunsOriginal: true } => new Cell("not upgraded", Tone.Warn),
            { IsActive: false } => new Cell("inactive", Tone.Faint),
            { Status: NodeStatus.Pending } => new Cell("not yet up", Tone.Warn),
            { Status: NodeStatus.Down } => new Cell("down", Tone.Bad),
            { IsUp: false } => new Cell("silent", Tone.Bad),
            { Standby: StandbyKind.Operator } => new Cell("standby", Tone.Warn),
            { HasTrouble: true } => new Cell("in trouble", Tone.Bad),
            { Standby: StandbyKind.Shutdown } => new Cell("leaving", Tone.Warn),
            _ => new Cell("up", Tone.Good),
        };

    /// <summary>The status cell of a slot. It mentions a bad check, because the resource then runs but does not serve
    /// its clients.</summary>
    public static Cell SlotWord(SlotLine slot, ClusterStatus status) =>
        slot.IsRunning && status.BadChecksOf(slot).Any()
            ? new Cell($"{SlotWord(slot).Text}, check bad", Tone.Bad)
            : SlotWord(slot);

    public static Cell SlotWord(SlotLine slot)
    {
        var cell = slot.Phase switch
        {
            SlotPhase.Free when slot.LeftTo is { } original => new Cell($"left to {original}", Tone.Warn),
            SlotPhase.Free when slot.StoppedWith is not null => new Cell("stopped by operator", Tone.Faint),
            SlotPhase.Free => new Cell(slot.IsRetired ? "removed" : "stopped", slot.IsRetired ? Tone.Faint : Tone.Bad),
            SlotPhase.Assigned or SlotPhase.Started when slot.IsFailing => new Cell("not running", Tone.Bad),
            SlotPhase.Assigned or SlotPhase.Started when slot.Halted is { Cause: var cause } => HaltWord(cause),
            SlotPhase.Assigned when slot.WaitsFor is { } first => new Cell($"waits for {first}", Tone.Warn),
            SlotPhase.Assigned => new Cell("starting", Tone.Warn),
            SlotPhase.Started when slot.IsUnconfirmed => new Cell("unconfirmed", Tone.Bad),
            SlotPhase.Started when slot.Degraded is not null => new Cell("degraded", Tone.Warn),
            SlotPhase.Started when slot.IsAtHome => new Cell("running", Tone.Good),
            SlotPhase.Started => new Cell("on backup", slot.IsKeptAway ? Tone.Good : Tone.Warn),
            SlotPhase.Revoked => new Cell("stopping", Tone.Warn),
            SlotPhase.Releasing => new Cell("releasing", Tone.Bad),
            SlotPhase.Unknown => new Cell("unknown", Tone.Bad),
        };
        if (slot.MaintainedWith is not null)
            cell = cell with { Text = $"{cell.Text}, maintenance" };
        var failures = slot.Failures.Sum(failure => failure.Count);
        return failures == 0 ? cell : cell with { Text = $"{cell.Text}, {failures} failed" };
    }

    private static Cell HaltWord(HaltCause cause) =>
        cause switch
        {
            HaltCause.ByHand => new Cell("stopped by hand", Tone.Warn),
            HaltCause.Ended => new Cell("ended", Tone.Faint),
            HaltCause.Failed => new Cell("ended, failed", Tone.Bad),
        };

    public static Tone ToneOf(HealthLevel level) =>
        level switch
        {
            HealthLevel.Good => Tone.Good,
            HealthLevel.Degraded => Tone.Warn,
            HealthLevel.Critical => Tone.Bad,
        };

    private static string Words(ClusterStatus status, ProtectionState state) =>
        string.Join(
            ", ",
            status
                .Protection.Where(p => p.State == state)
                .Select(p =>
                    p.By switch
                    {
                        Protector.Guard => "guard",
                        Protector.Gate => "kernel gate",
                        Protector.CronGuard => "guarded crontabs",
                        Protector.SelfFence => "self_fence",
                    }
                )
        );

    private static Cell[] NodeRow(NodeLine node, ClusterStatus status) =>
        [
            node.Name,
            node.Site ?? (status.Nodes.Any(other => other.Site is not null) ? "-" : ""),
            node.Hostname,
            node.Address,
            NodeWord(node),
            Role(node, status.Cluster.Leader),
            node.Name == status.Cluster.Node ? new Cell("itself", Tone.Faint) : Ago(node.HeardMs),
            Version(node),
            TimeText.Short(node.Since, status.At),
            node.SilentMs is null ? node.Trouble ?? node.Reason : node.Doubt!,
        ];

    /// <summary>The version without its commit, for which the table has no room.</summary>
    private static Cell Version(NodeLine node) =>
        new(node.Version?.Split('+')[0] ?? "-", node.IsTooOld ? Tone.Bad : Tone.Plain);

    private static string Role(NodeLine node, string? leader)
    {
        var kind = node switch
        {
            { Handover: VoteHandover.Done, IsVoter: false } => node.IsWitness ? "witness, no vote" : "no vote",
            { IsWitness: true, IsVoter: false, ShallVote: true } => "witness, catching up",
            { IsWitness: true } => "witness",
            { IsVoter: true, ShallVote: false } => "voter, going",
            { IsVoter: true } => "voter",
            { ShallVote: true } => "catching up",
            _ => "no vote",
        };
        return node.Name == leader ? $"{kind}, leader" : kind;
    }

    private static Cell Ago(double? milliseconds) =>
        milliseconds switch
        {
            null => new Cell("never", Tone.Faint),
            < 10_000 => string.Create(CultureInfo.InvariantCulture, $"{milliseconds, 4:0} ms ago"),
            _ => string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1000:0} s ago"),
        };

    public static Cell[] SlotRow(SlotLine slot, ClusterStatus status) =>
        [
            $"{slot.Kind}:{slot.Nickname}",
            slot.Home,
            slot.Owner ?? "-",
            Health.IsLeft(status, slot) ? new Cell("left running", Tone.Warn) : SlotWord(slot, status),
            TimeText.Short(slot.Since, status.At),
            slot.Description,
            slot.LastFailure.Length > 0 ? $"{slot.Reason} (last failure: {slot.LastFailure})"
            : slot is { Lacks: { } first, StoppedWith: null } ? $"{first} has to run first"
            : status.BadChecksOf(slot).FirstOrDefault() is { } bad ? $"{bad.What} is bad: {bad.Why}"
            : slot.Reason,
        ];
}
