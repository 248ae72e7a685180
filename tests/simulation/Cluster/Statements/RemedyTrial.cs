using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>Gives the leader each command that a finding names as its remedy. The finding must end.</summary>
internal static class RemedyTrial
{
    private static readonly TimeSpan RemedyTime = TimeSpan.FromSeconds(5);

    public static void Run(World world, WorldHost host, FaultStep step)
    {
        if (world.Statements is not { } checks || !host.IsTakingPart)
            return;
        var status = checks.StatusOf(host);
        foreach (var finding in Health.Of(status).Findings)
        {
            if (Remedy.In(status, checks.Rules.Remedy(finding)) is not { } remedy || world.Log.Leader is not { } leader)
                continue;
            world.Hosts[leader].Submit(remedy.Command);
            world.RunFor(RemedyTime);
            var stays = Health.Of(checks.StatusOf(host)).Findings.Any(f => f.Code == finding.Code);
            checks.Expect(!stays, "remedy", status, $"{finding.Code} stays after {remedy.Text}");
        }
    }
}
