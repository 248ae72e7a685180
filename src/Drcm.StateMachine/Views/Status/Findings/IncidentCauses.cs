using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Marks the incidents that follow from another one, and those that planned work explains.</summary>
internal static class IncidentCauses
{
    public static IEnumerable<Incident> Of(ClusterStatus status, ImmutableArray<Finding> findings)
    {
        var stopped = new Stoppages(status);
        var meant = FindingWords
            .NodesWith(status, node =>
                node
                    is { Standby: StandbyKind.Operator or StandbyKind.Shutdown }
                        or { IsStranded: true, Status: NodeStatus.Down }
            )
            .ToHashSet(StringComparer.Ordinal);
        return findings.SelectMany(
            f => f.Incidents,
            (finding, incident) =>
                Explained(finding, incident) with
                {
                    IsPlanned = incident.Kind switch
                    {
                        IncidentKind.NodeDown or IncidentKind.CheckBad or IncidentKind.LinkLost => meant.Contains(
                            incident.Subject
                        ),
                        IncidentKind.NoBackup
                        or IncidentKind.InstanceDown
                        or IncidentKind.NoSpareVoter
                        or IncidentKind.NoStandby
                        or IncidentKind.Solo => finding.Because.Any() && finding.Because.All(meant.Contains),
                        _ => false,
                    },
                }
        );

        Incident Explained(Finding finding, Incident incident) => WithCause(status, stopped, finding, incident);
    }

    /// <summary>An effect names its cause, because it may arrive without it.</summary>
    private static Incident WithCause(ClusterStatus status, Stoppages stopped, Finding finding, Incident incident)
    {
        if (incident.Kind == IncidentKind.Failing && stopped.IsDown(incident.Subject))
            return incident with { Follows = incident.Subject };
        if (incident.Kind == IncidentKind.NotRunning && stopped.HeldUp.TryGetValue(incident.Subject, out var first))
        {
            // A database has reasons of its own.
            if (status.Databases.Any(line => line.Database == FindingWords.ResourceOf(incident.Subject)))
                return incident with { Follows = first };
            var awaited = FindingWords.ResourceOf(first);
            return incident with
            {
                Follows = first,
                What = $"{incident.What} without {awaited}",
                Why = $"It starts by itself when {awaited} runs.",
            };
        }

        if (finding.Unfit is not { } line || stopped.CauseOf(line) is not { } cause)
            return incident;
        var perhaps = $"Perhaps that is because {FindingWords.ResourceOf(cause)} does not work";
        return incident with
        {
            Follows = cause,
            Why = line.Database is null ? Incident.Sentences(incident.Why, perhaps) : incident.Why,
        };
    }
}
