using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using static Drcm.StateMachine.Views.Status.Findings.FindingWords;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about resources that several nodes run, and that still run on some of them.</summary>
internal sealed class InstanceFindings(ClusterStatus status)
{
    private readonly ILookup<string, string> _runners = status
        .Slots.Where(slot => slot.IsRunning && !Health.IsLeft(status, slot))
        .ToLookup(slot => slot.Resource, slot => slot.Owner!, StringComparer.Ordinal);

    private readonly HashSet<string?> _addressed =
    [
        .. status.Slots.Where(slot => slot.IsRunning && slot.Kind == ResourceKind.Ip.Word()).Select(slot => slot.Owner),
    ];

    public bool RunsElsewhere(SlotLine slot) => _runners.Contains(slot.Resource);

    /// <summary>Another instance is no help for the clients that a floating address leads to this one.</summary>
    public bool IsCovered(SlotLine slot) => RunsElsewhere(slot) && !_addressed.Contains(slot.Owner ?? slot.Home);

    /// <param name="down">Slots that should run, do not, and are covered.</param>
    /// <param name="why">Why a slot does not run, as sentences.</param>
    public IEnumerable<Finding> Of(IEnumerable<SlotLine> down, Func<SlotLine, string> why) =>
        from slot in down
        group slot by slot.Resource into missing
        let running = _runners[missing.Key].Distinct(StringComparer.Ordinal).Count()
        let what = $"{missing.Key} runs on {running} of {running + missing.Count()} nodes"
        select new Finding(
            HealthLevel.Degraded,
            "instance-down",
            [.. missing.Select(slot => slot.Slot)],
            $"{what}, not on {Names([.. missing.Select(slot => slot.Owner ?? slot.Home)])}",
            $"drcm why {ShellWords.Quoted(missing.First().Slot)} shows the reason"
        )
        {
            SeeWhy = true,
            Because = missing.SelectMany(slot => slot.IsFailing ? [slot.Slot] : slot.Backups.Prepend(slot.Home)),
            // An earlier release would take this kind for an outage. The cause has an alert of its own.
            Incidents =
                status.Cluster.FeatureLevel < FeatureLevel.Sixth
                    ? []
                    : missing.Select(slot => new Incident(
                        IncidentKind.InstanceDown,
                        slot.Slot,
                        slot.Since,
                        $"{what}, not on {slot.Owner ?? slot.Home}",
                        why(slot)
                    )),
        };
}
