using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Views.Alerts;
using static Drcm.StateMachine.Views.Status.Findings.FindingWords;
using static Drcm.StateMachine.Views.Status.Findings.HealthLevel;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about what keeps clients from reaching the one copy of a resource that drcm runs.</summary>
internal static class ReachFindings
{
    public static IEnumerable<Finding> OfCopies(ClusterStatus status) =>
        from line in status.Foreign
        let owner = status.Slots.FirstOrDefault(s => s.Slot == line.Slot)?.Owner
        where owner != line.Node
        let effect = owner is null ? "so no other node starts it" : $"beside the one of {owner}"
        select new Finding(
            Critical,
            "foreign",
            [line.Node, line.Slot],
            $"{line.Node} runs {line.Slot}, not started by drcm, {effect}",
            line.Remedy
        )
        {
            Incidents = [Foreign(line, owner)],
        };

    public static IEnumerable<Finding> OfLinks(ClusterStatus status) =>
        status.Links.Select(line =>
            line.Slots.IsEmpty
                ? new Finding(
                    Degraded,
                    "link-lost",
                    [line.Node],
                    $"{line.Problem}, so its floating addresses run on other nodes",
                    line.Remedy
                )
                {
                    Incidents = Lost(line),
                }
                : new Finding(
                    Critical,
                    "unreachable",
                    [line.Node, .. line.Slots],
                    $"{line.Problem}, and no other node has taken over: clients cannot reach {Names(line.Slots)}",
                    line.Remedy
                )
                {
                    Incidents = Lost(line),
                }
        );

    public static IEnumerable<Finding> OfDisturbances(ClusterStatus status) =>
        status.Disturbances.Select(line => new Finding(
            line.Trouble switch
            {
                AddressTrouble.Claimed => Critical,
                AddressTrouble.RemovedOften or AddressTrouble.OwnOfHost => Degraded,
                AddressTrouble.Removed or AddressTrouble.Added or AddressTrouble.TookRoutes => Good,
            },
            line.Trouble == AddressTrouble.Claimed ? "claimed" : "disturbed",
            [line.Node, line.Slot],
            $"{line.Slot} on {line.Node}: {line.Detail}"
        )
        {
            Incidents = Disturbed(line) is { } incident ? [incident with { Others = [line.Node] }] : [],
        });

    private static Incident Foreign(ForeignLine line, string? owner)
    {
        var effect = owner is null
            ? "No other node starts it meanwhile"
            : $"{owner} has it by drcm: both may write the same data";
        var title = $"{ResourceOf(line.Slot)} runs on {line.Node}, not by drcm";
        return new(IncidentKind.Foreign, line.Slot, null, title, Incident.Sentences(effect, line.Remedy))
        {
            Others = [line.Node],
        };
    }

    private static IEnumerable<Incident> Lost(LinkLine line) =>
        [
            new(IncidentKind.LinkLost, line.Node, line.Since, line.Problem, line.Remedy) { Others = line.Slots },
            .. line.Slots.Select(slot => new Incident(
                IncidentKind.Unreachable,
                slot,
                line.Since,
                $"clients cannot reach {ResourceOf(slot)} on {line.Node}",
                Incident.Sentences(line.Problem, "No other node that can run it has a working link")
            )),
        ];

    /// <summary>Null if nobody has to act at once.</summary>
    private static Incident? Disturbed(DisturbanceLine line)
    {
        var (address, why) = (ResourceOf(line.Slot), $"{line.Node}: {line.Detail}");
        return line.Trouble switch
        {
            AddressTrouble.Claimed => new(
                IncidentKind.Claimed,
                line.Slot,
                line.Since,
                $"another machine answers for {address}",
                why
            ),
            AddressTrouble.RemovedOften => new(
                IncidentKind.Disturbed,
                line.Slot,
                line.Since,
                $"{address} is disturbed on {line.Node}",
                why
            ),
            AddressTrouble.Removed or AddressTrouble.Added or AddressTrouble.OwnOfHost or AddressTrouble.TookRoutes =>
                null,
        };
    }
}
