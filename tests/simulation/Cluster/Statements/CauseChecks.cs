using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>Checks every node's status while a fault lasts: what does not run is critical, each fault is named, and
/// no node is blamed for a fault that it does not have.</summary>
internal static class CauseChecks
{
    public static void Run(World world, WorldHost _, FaultStep step)
    {
        if (world.Statements is not { } checks)
            return;
        foreach (var status in checks.All())
        {
            var health = Health.Of(status);
            if (status.ToldBy is null)
            {
                CompareWithLeader(world, checks, status);
                for (var turn = 0; turn < Math.Max(status.Slots.Length, status.Nodes.Length); turn++)
                    checks.Advice.AskWhy(world.Hosts[new(status.Cluster.Node)], status, turn);
            }
            foreach (var slot in status.Slots.Where(s => s.StoppedWith is null && health.Level != HealthLevel.Critical))
            {
                var runs = checks.Facts.IsServed(StatusChecks.ResourceOf(slot));
                var isMoving = slot.Since > status.At - step.Duration;
                checks.Expect(runs || isMoving, "not critical", status, $"{slot.Slot} runs nowhere");
            }
            foreach (var host in world.Hosts.Values)
            {
                var about = health.Findings.Where(f => f.Subjects.Contains(host.Id.Value, StringComparer.Ordinal));
                foreach (var finding in about)
                {
                    if (Agrees(world, host, status.Nodes.First(n => n.Name == host.Id.Value), finding) is { } isSo)
                        checks.Expect(isSo, "cause", status, $"this is not so: {finding.Sentence}");
                }
                if (host.IsOn && host.Disk.Stores(world.Now))
                    continue;
                checks.Expect(about.Any() || !status.Cluster.HasQuorum, "cause", status, $"omits {host.Id}");
            }
        }
    }

    /// <summary>A node that reaches a leader that hears all nodes gives the same summary.</summary>
    private static void CompareWithLeader(World world, StatusChecks checks, ClusterStatus own)
    {
        if (world.Log.Leader is not { } leader || !own.Cluster.HasQuorum || !checks.Reaches(own, leader))
            return;
        var told = checks.StatusOf(world.Hosts[leader]);
        if (own.Cluster.Node == leader.Value)
            checks.Advice.ReadAlerts(world.Hosts[leader], own);
        // Reports about a change reach the nodes at different times, so only a node that misses some is compared.
        if (own.Nodes.All(n => n.SilentMs is null) || told.Nodes.Any(n => n.SilentMs is not null))
            return;
        var shown = checks.Shared(own);
        var isSame = Counts(shown) == Counts(told) && Health.Of(shown).Level <= Worst(told);
        if (told.Cluster.HasQuorum && own.Cluster.Applied <= told.Cluster.Applied)
            checks.Expect(isSame, "the same", shown, $"{leader} says {Health.Summary(told)}");

        static string Counts(ClusterStatus status) => Health.Summary(status).Split(": ")[1];

        // The node adds what it cannot hear.
        static HealthLevel Worst(ClusterStatus status) =>
            Health.Of(status).Level == HealthLevel.Critical ? HealthLevel.Critical : HealthLevel.Degraded;
    }

    /// <returns>Null: the finding names no cause.</returns>
    private static bool? Agrees(World world, WorldHost host, NodeLine line, Finding finding)
    {
        var isUnreachable =
            !host.IsTakingPart
            || world.Network.DelayMax > 0
            || world.Hosts.Keys.Any(other =>
                world.Network.IsCut(host.Id, other) || world.Network.IsCut(other, host.Id)
            );
        var isUnwritable = !host.Disk.Stores(world.Now);
        return finding.Code switch
        {
            "node-trouble" => isUnwritable,
            "node-silent" or "site-link" or "unheard" => isUnreachable,
            "node-down" => isUnreachable || (isUnwritable && line.Trouble is not null),
            "node-expired" => isUnreachable || isUnwritable,
            _ => null,
        };
    }
}
