using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Text;
using static Drcm.StateMachine.Views.Status.Findings.HealthLevel;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about the answering node's log and protection, and about fencing. A protection that the
/// configuration switches off is reported, but does not change the health.</summary>
internal static class ProtectionFindings
{
    public static IEnumerable<Finding> Of(ClusterStatus status) =>
        [.. OfLog(status), .. OfGuards(status), .. OfFencing(status)];

    private static IEnumerable<Finding> OfLog(ClusterStatus status)
    {
        var self = status.Cluster.Node;
        if (status.LogWaiting is { } waiting)
            yield return new(Critical, "no-log", [self], $"{self} has no log yet: {waiting}");
        if (status.Violation is { } violation)
        {
            yield return new(
                Critical,
                "wrong-state",
                [self],
                $"By a fault of drcm, the state of the cluster is wrong: {violation}",
                "check that nothing exclusive runs twice, and send the archive of drcm report to the developers"
            );
        }
        if (status.LogDamage is { } damage)
        {
            var what = $"{self} cannot use its log, so it has no vote and starts nothing: {damage}";
            yield return new(Critical, "no-log", [self], what);
        }
        else if (status.Trouble is { } trouble)
        {
            yield return new(
                Degraded,
                "node-trouble",
                [self],
                $"{self} has trouble of its own: {trouble}",
                NodeFindings.DiskRemedy(status.Nodes.FirstOrDefault(n => n.Name == self))
                    + (IsReplaced(status) ? ". Other nodes run its resources until then" : "")
            )
            {
                Incidents = status
                    .Nodes.Where(n => n.Name == self && n.Standby == StandbyKind.Trouble)
                    .Select(NodeFindings.Troubled),
            };
        }
        else if (status.LogTrouble is { } log)
        {
            yield return new(Degraded, "node-trouble", [self], $"{self} takes no part in the log: {log}");
        }
    }

    /// <summary>The answering node has resources, and other nodes are known to run all of them.</summary>
    private static bool IsReplaced(ClusterStatus status)
    {
        var self = status.Cluster.Node;
        var own = status.Slots.Where(slot => slot.Home == self || slot.Owner == self).ToList();
        return status.Cluster.HasQuorum && own.Count > 0 && own.TrueForAll(s => s.IsRunning && s.Owner != self);
    }

    private static IEnumerable<Finding> OfGuards(ClusterStatus status)
    {
        var self = status.Cluster.Node;
        foreach (
            var line in status.Protection.Where(line => line.State is ProtectionState.Missing or ProtectionState.Off)
        )
            yield return new(
                line.State == ProtectionState.Off ? Good : Degraded,
                "unprotected",
                [self],
                $"{self} {Lacks(line)}",
                line.Remedy
            );
        foreach (var refusals in status.Without.GroupBy(line => line.Effect))
        {
            yield return new(
                Good,
                "unprivileged",
                [self],
                $"{self} runs without {Words.List<string>([.. refusals.Select(r => r.What)])}: {refusals.Key}",
                $"To change that, give its container {Words.List<string>([.. refusals.Select(r => r.Capability)])}"
                    + (refusals.Any(r => r.Capability == RefusalLine.MemoryLock) ? ", and no memlock limit" : "")
            );
        }
    }

    /// <summary>Failed attempts, and problems that the answering node would have if it were the leader.</summary>
    private static IEnumerable<Finding> OfFencing(ClusterStatus status)
    {
        foreach (var line in status.Fencing)
        {
            if (line.Failed is { } failed)
            {
                yield return new(
                    Critical,
                    "fencing-failed",
                    [line.Node],
                    $"{line.Node} could not be fenced since {TimeText.Short(failed.Since, status.At)}: "
                        + Sentences.Attempts(failed.Attempts, failed.Why),
                    $"correct that, or switch {line.Node} off by hand and confirm it: "
                        + $"drcm node confirm-down {ShellWords.Quoted(line.Node)}"
                )
                {
                    Because = [line.Node],
                    Incidents = [NotFenced(status, line.Node, failed)],
                };
            }
            if (line.Problem.Length > 0)
                yield return new(
                    Degraded,
                    "cannot-fence",
                    [line.Node],
                    $"On {status.Cluster.Node}, {line.Problem}",
                    line.Remedy
                );
        }
    }

    private static Incident NotFenced(ClusterStatus status, string node, FailedFenceLine failed) =>
        new(
            IncidentKind.FencingFailed,
            node,
            status.Nodes.FirstOrDefault(n => n.Name == node)?.Since,
            $"{node} cannot be fenced",
            $"{node} is down and may still run exclusive resources, which no other node takes over until {node} is "
                + $"fenced. {Sentences.Attempts(failed.Attempts, failed.Why)}"
        );

    private static string Lacks(ProtectionLine line) =>
        line.By switch
        {
            Protector.Guard => $"is not guarded: {line.Why}",
            Protector.Gate => $"has no kernel gate, so a frozen drcmd with a frozen guard is not covered: {line.Why}",
            Protector.CronGuard =>
                $"does not guard its crontabs, so cron also starts their jobs without a lease: {line.Why}",
            Protector.SelfFence =>
                $"cannot reset itself, so resources that rely on that are not started there: {line.Why}",
        };
}
