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
        var meant = FindingWords.NodesWith(status, node => node
                is { Standby: StandbyKind.Operator or StandbyKind.Shutdown }
                or { IsStranded: true, Status: NodeStatus.Down })
            .ToHashSet(StringComparer.Ordinal);
        return findings.SelectMany(finding => finding.Incidents, (finding, incident) => incident with
        {
            Follows = incident.Kind switch
            {
                IncidentKind.NotRunning => stopped.HeldUp.GetValueOrDefault(incident.Subject),
                IncidentKind.ChecksBad => stopped.Suspect,
                _ => null,
            },
            IsPlanned = incident.Kind switch
            {
                IncidentKind.NodeDown or IncidentKind.CheckBad or IncidentKind.LinkLost =>
                    meant.Contains(incident.Subject),
                IncidentKind.NoBackup or IncidentKind.NoSpareVoter or IncidentKind.NoStandby or IncidentKind.Solo =>
                    finding.Because.Any() && finding.Because.All(meant.Contains),
                _ => false,
            },
        });
    }
}
