using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using static Drcm.StateMachine.Views.Status.Findings.FindingWords;

namespace Drcm.StateMachine.Views.Status.Findings;

public enum HealthLevel
{
    Good,

    /// <summary>All resources run, but the cluster cannot tolerate as many failures as it should, or something is
    /// moving right now.</summary>
    Degraded,

    /// <summary>A resource runs nowhere, or nothing could be moved.</summary>
    Critical,
}

/// <summary>The cluster's health: its findings, the worst first. They follow from a status alone, so the status of a
/// daemon of an earlier release is judged in the same way.</summary>
public sealed record Health(ClusterStatus Status, HealthLevel Level, ImmutableArray<Finding> Findings)
{
    /// <summary>The codes of findings that say why a node takes nothing, or a slot does not run.</summary>
    private static readonly ImmutableArray<string> Causes =
    [
        "node-down",
        "node-pending",
        "node-leaving",
        "node-trouble",
        "too-old",
        "not-upgraded",
        "standby",
        "failing",
    ];

    /// <summary>One plain sentence for each finding.</summary>
    public IReadOnlyList<string> Sentences => [.. Findings.Select(finding => finding.Text)];

    /// <summary>The incidents about which the leader sends alerts, if they last.</summary>
    public ImmutableArray<Incident> Incidents => Incident.Joined(IncidentCauses.Of(Status, Findings));

    public static Health Of(ClusterStatus status)
    {
        // A node without its log knows nothing about the quorum or the other nodes.
        var known = All(status).Where(f => status.LogDamage is null || f.Code is not ("no-quorum" or "node-pending"));
        var findings = WithCauses([.. known.OrderByDescending(finding => finding.Severity)]);
        if (findings is [{ Severity: > HealthLevel.Good } worst, ..])
            return new(status, worst.Severity, findings);
        if (status.ClusterStop is not null)
            return new(status, HealthLevel.Good, [.. findings.OrderBy(finding => finding.Code != "cluster-stopped")]);
        var active = status.Nodes.Count(node => node.IsActive);
        var running = status.Slots.Where(slot => slot is { StoppedWith: null, Halted: null }).ToList();
        var atHome = running.All(slot => slot.Owner == slot.Home) ? " at home" : "";
        var healthy = $"Healthy: {Count(active, "node")} up, {Count(running.Count, "resource")} running{atHome}";
        return new(status, HealthLevel.Good, [new Finding(HealthLevel.Good, "healthy", [], healthy), .. findings]);
    }

    /// <summary>The findings about a node or a slot, also those about the slot's group.</summary>
    public static ImmutableArray<Finding> About(ClusterStatus status, string subject)
    {
        var group = status.Slots.FirstOrDefault(slot => slot.Slot == subject)?.Group;
        return [.. Of(status).Findings.Where(finding => finding.Subjects.Any(s => s == subject || s == group))];
    }

    /// <summary>The health of the cluster in one line.</summary>
    public static string Summary(ClusterStatus status)
    {
        var active = status.Nodes.Where(node => node.IsActive).ToList();
        var slots = status.Slots.Where(slot => !slot.IsRetired).ToList();
        var running = slots.Count(slot => slot.IsRunning);
        var away = slots.Count(slot => slot is { IsRunning: true, IsAtHome: false });
        var unseen = slots.Count(slot => slot.IsUnconfirmed);
        var why = SiteLink.Broken(status).Any() ? "not visible from this site" : "unconfirmed";
        var word = Of(status).Level switch
        {
            HealthLevel.Good => status.ClusterStop is null ? "HEALTHY" : "STOPPED",
            HealthLevel.Degraded => "DEGRADED",
            HealthLevel.Critical => "CRITICAL",
        };
        if (status.IsRemoved)
            return $"{word}: {status.Cluster.Node} is no node of the cluster";
        // Without a quorum, the node's log may be old: other nodes may have released or taken over its slots.
        if (!status.Cluster.HasQuorum && active.Count > 0)
            return $"{word}: no quorum, so {status.Cluster.Node} does not know which nodes are up and what they run";
        return $"{word}: {active.Count(node => node.IsUp)} of {Count(active.Count, "node")} up, "
            + $"{running} of {Count(slots.Count, "resource")} running"
            + (away > 0 ? $", {away} of them on a backup node" : "")
            + (unseen > 0 ? $", {unseen} {why}" : "");
    }

    /// <summary>The slot continues on a node that is down, because drcm has left it running there.</summary>
    public static bool IsLeft(ClusterStatus status, SlotLine slot) =>
        slot.Phase is SlotPhase.Assigned or SlotPhase.Started
        && status.Nodes.Any(node => node.Name == slot.Owner && node.Status == NodeStatus.Down);

    /// <summary>Sets the cause of each finding that follows from others. That needs a finding of <see cref="Causes"/>
    /// for every node or slot that could explain it.</summary>
    private static ImmutableArray<Finding> WithCauses(ImmutableArray<Finding> findings)
    {
        var causes = findings
            .Where(finding => Causes.Contains(finding.Code, StringComparer.Ordinal))
            .SelectMany(finding => finding.Subjects, (finding, subject) => (Subject: subject, finding.Code))
            .ToLookup(cause => cause.Subject, cause => cause.Code, StringComparer.Ordinal);
        return
        [
            .. findings.Select(finding =>
                finding.Because.FirstOrDefault() is { } first && finding.Because.All(causes.Contains)
                    ? finding with
                    {
                        CausedBy = causes[first].First(),
                    }
                    : finding
            ),
        ];
    }

    private static IEnumerable<Finding> All(ClusterStatus status) =>
        status.Recovery is { IsLeftBehind: true } ? ClusterFindings.OfJoining(status)
        : status.IsRemoved ? [ClusterFindings.Removed(status)]
        :
        [
            .. JobFindings.Of(status),
            .. ClusterFindings.OfJoining(status),
            .. ClusterFindings.OfQuorum(status),
            .. NodeFindings.Of(status),
            .. SilenceFindings.Of(status),
            .. MountFindings.Of(status),
            .. DistanceFindings.Of(status),
            .. LossFindings.Of(status),
            .. ReachFindings.OfCopies(status),
            .. ReachFindings.OfLinks(status),
            .. UnfitFindings.OfRoles(status),
            .. UnfitFindings.Of(status),
            .. ReachFindings.OfDisturbances(status),
            .. ReplicaStatus.All.SelectMany(kind => kind.Findings(status)),
            .. SlotFindings.Of(status),
            .. HaltFindings.Of(status),
            .. ProtectionFindings.Of(status),
            .. ClusterFindings.OfKeysAndAlerts(status),
            .. WishFindings.Of(status),
            .. RiskFindings.Of(status),
            .. SetAsideFindings.Of(status),
            .. PauseFindings.Of(status),
        ];
}
