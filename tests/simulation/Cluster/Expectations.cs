using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Simulation.Cluster;

/// <summary>Conditions that a story expects at a certain moment, in addition to those that must always hold.</summary>
internal static class Expectations
{
    /// <summary>The host runs every address and crontab. Programs may still wait for their release budget.</summary>
    public static void ServesAll(World world, WorldHost host, FaultStep step)
    {
        var missing = Exclusive(world)
            .Where(r => r.Id.Kind is ResourceKind.Ip or ResourceKind.Cron && !host.IsActive(r))
            .Select(r => r.Id)
            .ToArray();
        if (missing.Length > 0)
            world.Fail($"{host.Id} does not serve {string.Join(", ", missing)}");
    }

    public static void ServesNothing(World world, WorldHost host, FaultStep step)
    {
        var served = Exclusive(world).Where(r => host.IsActive(r)).Select(r => r.Id).ToArray();
        if (served.Length > 0)
            world.Fail($"{host.Id} serves {string.Join(", ", served)}");
    }

    private static IEnumerable<ResourceDefinition> Exclusive(World world) =>
        world.InForce.Resources.Where(r => r.IsExclusive);
}
