using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about what nodes cannot serve.</summary>
internal static class UnfitFindings
{
    /// <summary>Most time in which the copies and their checks notice a new primary.</summary>
    private static readonly TimeSpan Noticing = TimeSpan.FromSeconds(10);

    /// <summary>A new primary explains an unsteady check for no longer than this.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromMinutes(1);

    public static IEnumerable<Finding> Of(ClusterStatus status)
    {
        foreach (var line in status.Unfit.Where(line => !ReplicaStatus.All.Any(kind => kind.Explains(status, line))))
        {
            var fault = HostFault.Of(line.What);
            var problem = UnfitNode.ProblemOf(line.Node, line.What, line.Why);
            // A stop makes checks bad, and a new primary turns the standby checks of its database on and off.
            var isExpected =
                line.Check is not null
                && (status.ClusterStop is not null || (fault is not null && FollowsNewPrimary(status, line)));
            if (!line.Slots.IsEmpty)
            {
                var inMaintenance = status.Cluster.InMaintenance ? "The cluster is in maintenance" : null;
                yield return new(
                    HealthLevel.Critical,
                    "checks-bad",
                    [line.Node, .. line.Slots],
                    $"{problem}. {inMaintenance ?? "No other node is better"}, so {FindingWords.Names(line.Slots)} "
                        + $"{(line.Slots.Length == 1 ? "stays" : "stay")} there"
                )
                {
                    Unfit = line,
                    Incidents = line.Slots.Select(slot => new Incident(
                        IncidentKind.ChecksBad,
                        slot,
                        line.Since,
                        $"{FindingWords.ResourceOf(slot)} runs, but its checks are bad",
                        Incident.Sentences(problem, inMaintenance ?? "No other node that can run it is better")
                    )),
                };
            }
            // The node reports at once that its file is in force again, and this finding ends later.
            else if (
                fault?.Kind != HostFaultKind.Edit
                || status.Nodes.Any(n => n.Name == line.Node && n.ConfigMatches == false)
            )
            {
                var isNote =
                    isExpected || fault?.Kind is HostFaultKind.File or HostFaultKind.Push or HostFaultKind.Seed;
                yield return new(
                    isNote ? HealthLevel.Good : HealthLevel.Degraded,
                    "check-bad",
                    [line.Node],
                    fault is null || problem.StartsWith(line.Node, StringComparison.Ordinal)
                        ? problem
                        : Capital(problem)
                )
                {
                    Unfit = line,
                    Incidents = fault is { IsRemark: true } ? [] : [IncidentOf(line)],
                };
            }
        }
    }

    /// <summary>Slots that run while several nodes have their role. The other program may have a split brain.</summary>
    public static IEnumerable<Finding> OfRoles(ClusterStatus status) =>
        from slot in status.Slots
        where slot is { IsRunning: true, Role.Nodes.Length: > 1 } && status.Cluster.HasQuorum
        group slot by Role.Doubled(slot.Role!.Check, slot.Role.Nodes) into doubled
        let names = FindingWords.Grouped(status, doubled.Contains)
        let stays = $"{FindingWords.Names(names)} {(names.Length == 1 ? "stays" : "stay")} on {doubled.First().Owner}"
        select new Finding(
            HealthLevel.Critical,
            "checks-bad",
            names,
            $"{doubled.Key}. {stays}",
            "end the role on all nodes but one, with the program that elects it"
        )
        {
            Incidents = doubled.Select(slot => new Incident(
                IncidentKind.ChecksBad,
                slot.Slot,
                null,
                doubled.Key,
                stays
            )),
        };

    public static Incident IncidentOf(UnfitLine line) =>
        new(
            IncidentKind.CheckBad,
            line.Node,
            line.Since,
            UnfitNode.TitleOf(line.Node, line.What),
            UnfitNode.ProblemOf(line.Node, line.What, line.Why)
        );

    private static bool FollowsNewPrimary(ClusterStatus status, UnfitLine line) =>
        status.Slots.Any(slot =>
            slot.Resource == line.Database && line.Since - slot.Since <= Noticing && status.At - slot.Since <= Settling
        );

    /// <summary>A name such as <c>check:web</c> stays as it is.</summary>
    private static string Capital(string clause) =>
        clause.Split(' ')[0].Contains(':', StringComparison.Ordinal)
            ? clause
            : char.ToUpperInvariant(clause[0]) + clause[1..];
}
