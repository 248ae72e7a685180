using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>What an operator has to know about replicated databases.</summary>
public static class DatabaseFindings
{
    /// <summary>What happens if the primary's host fails now; empty: there is no primary.</summary>
    public static string Takeover(DatabaseLine line) =>
        line switch
        {
            { Primary: null } => "",
            { IsUncertain: true } =>
                $"It is not known whether a node can take over {line.Database} from {line.Primary}: "
                    + $"{line.WhyNoSuccessor}.",
            { WhyNoSuccessor: { } why } =>
                $"If {line.Primary} fails now, no node takes over {line.Database}: {why}{Lacks(line)}.",
            { WhyHeld: { } why } => $"If {line.Primary} fails now, no node takes over {line.Database}: {why}.",
            _ => $"If {line.Primary} fails now, {string.Join(" or ", line.Successors)} takes over {line.Database}, and "
                + (
                    line.HasAsyncCommits
                        ? "rows of clients with a lower synchronous_commit may be lost."
                        : "no acknowledged row is lost."
                ),
        };

    /// <summary>Bytes as PostgreSQL writes them: <c>12 MB</c>.</summary>
    public static string Size(long bytes) => Words.Size(bytes);

    internal static IEnumerable<Finding> Of(ClusterStatus status)
    {
        foreach (var line in status.Databases)
        {
            var slots = FindingWords.Slots(status, slot => slot.Resource == line.Database);
            if (WorstOf(status, line, slots) is { } worst)
                yield return worst;
            if (line.LastFailover is { } failover && (status.At - failover.At).Duration() <= FlapDetector.Window)
                yield return Failover(line, failover, slots);
            if (line.WhyNoPrimary is not null)
                continue;
            if (ReplacedProgram(line) is { } replaced)
                yield return replaced;
            foreach (var doubt in line.Doubts)
                yield return new(HealthLevel.Degraded, "degraded", slots, doubt);
            foreach (var behind in RemoteBehind(status, line))
                yield return behind;
            if (
                line is { OnlySite: { } site, WhyCommitsWait: null }
                && (line.IsUncertain || line.WhyNoSuccessor is null)
            )
                yield return AtOneSite(line, site, slots);
            if (ShortList(line) is { } gap)
                yield return new(HealthLevel.Good, "sync-too-short", slots, gap);
            if (line.Primary is not null && PendingRestart(line) is { } pending)
                yield return new(HealthLevel.Good, "restart-pending", slots, pending, RestartOf(line));
        }
    }

    /// <summary>A sentence without its full stop; null: no setting waits for a restart.</summary>
    public static string? PendingRestart(DatabaseLine line) =>
        line.Copies.Where(c => c.PendingRestart is not null).GroupBy(c => c.PendingRestart, c => c.Node).ToArray()
            is [_, ..] nodes
            ? $"{line.Database} needs a restart "
                + string.Join(", and ", nodes.Select(n => $"on {Words.List<string>([.. n])} for {n.Key}"))
            : null;

    /// <summary>A sentence without its full stop; null: commits wait for as many copies as cm.cfg demands.</summary>
    public static string? ShortList(DatabaseLine line) =>
        line.IsListTooShort
            ? $"{line.Database} has sync=always, but acknowledges commits with {line.Needed} replicas instead of "
                + $"{line.SyncCopies}; that ends when enough replicas run, or with the next drcm config apply"
            : null;

    /// <summary>The command that restarts all servers of the database.</summary>
    public static string RestartOf(DatabaseLine line) => $"{RestartOfReplica(line)} --all";

    /// <summary>Null: each server runs the program that is installed.</summary>
    public static Finding? ReplacedProgram(DatabaseLine line)
    {
        ImmutableArray<string> nodes = [.. line.Copies.Where(copy => copy.HasReplacedProgram).Select(c => c.Node)];
        if (nodes.IsEmpty)
            return null;
        const string Risk = "may fail to load its libraries";
        var remedy =
            nodes is [var only] && only != line.Primary
                ? $"run {RestartOfReplica(line)} on {only}"
                : $"run {RestartOf(line)}";
        var what = $"The program of {line.Database} was replaced on {Words.List(nodes)}";
        return new(HealthLevel.Degraded, "restart-needed", nodes, $"{what}, so the running server {Risk}", remedy)
        {
            Incidents = nodes.Select(node => new Incident(
                IncidentKind.CheckBad,
                node,
                null,
                $"{line.Database} needs a restart on {node}",
                $"Its program was replaced, so the running server {Risk}; {remedy}"
            )),
        };
    }

    private static string RestartOfReplica(DatabaseLine line) =>
        ResourceId.TryParse(line.Database, out var id)
            ? id.Kind.Command($"restart {ShellWords.Quoted(id.Nickname)}")
            : "";

    /// <summary>The cluster has mended it, so it does not change the health. But its cause may still be there.
    /// </summary>
    private static Finding Failover(DatabaseLine line, FailoverLine failover, ImmutableArray<string> slots)
    {
        var (at, from, to, why) = failover;
        var what =
            to is null ? $"{line.Database} has lost its primary on {from}"
            : to == from ? $"{line.Database} had to start again on {from}"
            : $"{line.Database} failed over from {from} to {to}";
        return new(HealthLevel.Good, "failover", slots, $"{what} within the last hour, because {why}")
        {
            Incidents = slots
                .Take(1)
                .Select(slot => new Incident(IncidentKind.Failover, slot, at, what, why) { Others = [from] }),
        };
    }

    private static Finding? WorstOf(ClusterStatus status, DatabaseLine line, ImmutableArray<string> slots)
    {
        var lines = FindingWords.Lines(status, slots).Where(slot => !slot.IsRetired);
        return line switch
        {
            { WhyNoPrimary: { } why } => Down("has no primary", why),
            { WhyCommitsWait: { } why } => Down("acknowledges no commit", why),
            { IsUncertain: true } => status.Cluster.HasQuorum
                ? new(HealthLevel.Degraded, "failover-uncertain", slots, Takeover(line).TrimEnd('.'))
                : null,
            { WhyNoSuccessor: { } why } => new(HealthLevel.Degraded, "no-standby", slots, Takeover(line).TrimEnd('.'))
            {
                Because = line.Copies.Select(copy => copy.Node).Where(node => node != line.Primary),
                Incidents = lines.Select(slot => new Incident(
                    IncidentKind.NoStandby,
                    slot.Slot,
                    null,
                    $"no replica can take over {line.Database} from {line.Primary}",
                    why
                )),
            },
            _ => null,
        };

        Finding Down(string what, string why) =>
            new(HealthLevel.Critical, "not-running", slots, why)
            {
                Incidents = lines.Select(slot => new Incident(
                    IncidentKind.NotRunning,
                    slot.Slot,
                    slot.Phase == SlotPhase.Free ? slot.Since : null,
                    $"{line.Database} {what}",
                    why
                )),
            };
    }

    private static Finding AtOneSite(DatabaseLine line, string site, ImmutableArray<string> slots) =>
        new(
            HealthLevel.Degraded,
            "one-site",
            slots,
            $"New rows of {line.Database} may be at the site {site} only, " + "so no other site can take it over"
        )
        {
            Incidents = line.IsUncertain
                ? []
                : slots
                    .Take(1)
                    .Select(slot => new Incident(
                        IncidentKind.NoStandby,
                        slot,
                        null,
                        "no other site can take over " + $"{line.Database} from {site}",
                        "too few replicas there confirm its commits"
                    )),
        };

    /// <summary>A node that is down, or that reports a problem with its copy, has a finding of its own.</summary>
    private static IEnumerable<Finding> RemoteBehind(ClusterStatus status, DatabaseLine line) =>
        from copy in line.Copies
        where copy is { IsRemote: true, Role: not null } && line.Primary is not null
        where !(copy.DelayMs <= line.RemoteDelayMs)
        where !status.Unfit.Any(unfit => unfit.Node == copy.Node && unfit.What == line.Database)
        let title = $"the remote copy of {line.Database} on {copy.Node}"
        let how = copy switch
        {
            { Copied: { } part } => $"is not complete yet ({part} %)",
            { DelayMs: { } delay } => $"is {Words.Span(TimeSpan.FromMilliseconds(delay))} behind",
            _ => $"does not receive from {line.Primary}",
        }
        select new Finding(HealthLevel.Degraded, "remote-behind", [copy.Node], $"{title} {how}")
        {
            Incidents = FindingWords
                .Slots(status, slot => slot.Resource == line.Database)
                .Take(1)
                .Select(slot => new Incident(IncidentKind.RemoteBehind, slot, null, $"{title} is behind", $"it {how}")),
        };

    private static string Lacks(DatabaseLine line) =>
        line.Missing is { } missing and > 0 ? $"; the newest other copy lacks {Size(missing)} of WAL" : "";
}
