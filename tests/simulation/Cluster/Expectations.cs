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

    /// <summary>Every address answers on some host.</summary>
    public static void AllServed(World world, WorldHost host, FaultStep step)
    {
        if (Addresses(world).FirstOrDefault(ip => !world.Hosts.Values.Any(h => h.IsActive(ip))) is { } missing)
            world.Fail($"no host serves {missing.Id}");
    }

    /// <summary>For the time of the step, every address keeps answering where it answers now.</summary>
    public static void NothingMoves(World world, WorldHost host, FaultStep step)
    {
        AllServed(world, host, step);
        var served = (
            from ip in Addresses(world)
            from owner in world.Hosts.Values
            where owner.IsActive(ip)
            select (Ip: ip, Owner: owner)
        ).ToList();
        if (world.RunUntil(() => served.Exists(s => !s.Owner.IsActive(s.Ip)), step.Duration))
            world.Fail($"{served.Find(s => !s.Owner.IsActive(s.Ip)).Ip.Id} has left its host");
    }

    public static void ServesNothing(World world, WorldHost host, FaultStep step)
    {
        var served = Exclusive(world).Where(r => host.IsActive(r)).Select(r => r.Id).ToArray();
        if (served.Length > 0)
            world.Fail($"{host.Id} serves {string.Join(", ", served)}");
    }

    private static IEnumerable<ResourceDefinition> Addresses(World world) =>
        world.InForce.Resources.OfType<IpAddressDefinition>();

    private static IEnumerable<ResourceDefinition> Exclusive(World world) =>
        world.InForce.Resources.Where(r => r.IsExclusive);
}
