using Drcm.StateMachine.Events;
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
        select new Finding(Critical, "foreign", [line.Node, line.Slot],
            $"{line.Node} runs {line.Slot}, not started by drcm, {effect}", line.Remedy);

    public static IEnumerable<Finding> OfLinks(ClusterStatus status) => status.Links.Select(line => line.Slots.IsEmpty
        ? new Finding(Degraded, "link-lost", [line.Node],
            $"{line.Problem}, so its floating addresses run on other nodes", line.Remedy)
        : new Finding(Critical, "unreachable", [line.Node, .. line.Slots],
            $"{line.Problem}, and no other node has a working link: clients cannot reach {Names(line.Slots)}", line.Remedy));

    public static IEnumerable<Finding> OfDisturbances(ClusterStatus status) => status.Disturbances.Select(line => new Finding(
        line.Trouble switch
        {
            AddressTrouble.Claimed => Critical,
            AddressTrouble.RemovedOften or AddressTrouble.OwnOfHost => Degraded,
            AddressTrouble.Removed or AddressTrouble.Added or AddressTrouble.TookRoutes => Good,
        },
        line.Trouble == AddressTrouble.Claimed ? "claimed" : "disturbed", [line.Node, line.Slot],
        $"{line.Slot} on {line.Node}: {line.Detail}"));
}
