using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Simulation.Cluster.SeveralSites;

/// <summary>Faults of the site of a step's host, and what a healthy cluster has to do then.</summary>
internal static class SiteFaults
{
    private static readonly TimeSpan ForGood = TimeSpan.FromHours(1);
    private static readonly TimeSpan CommitTime = TimeSpan.FromSeconds(2);

    public static void PowerOff(World world, WorldHost host, TimeSpan time)
    {
        foreach (var each in world.Hosts.Values.Where(other => world.Sites.AreTogether(host.Id, other.Id)))
            each.PowerOff(time);
    }

    /// <summary>Breaks the link between the sites. Both still reach the witness.</summary>
    public static void CutLink(World world, TimeSpan time)
    {
        NodeId[] nodes = [.. world.Hosts.Keys.Where(node => world.Sites.Of(node) is not null)];
        foreach (var one in nodes)
        {
            foreach (var other in nodes.Where(other => !world.Sites.AreTogether(one, other)))
                world.Network.Cut(one, other, time);
        }
    }

    /// <summary>The other site serves after the step's time.</summary>
    public static void Lose(World world, WorldHost host, FaultStep step)
    {
        PowerOff(world, host, ForGood);
        world.RunFor(step.Duration);
        ExpectService(world);
    }

    /// <summary>While only the link is broken, no slot moves or restarts, also if the log gets entries.</summary>
    public static void TryLink(World world, FaultStep step)
    {
        var before = world.Truth.Slots;
        CutLink(world, ForGood);
        world.RunFor(TimeSpan.FromMilliseconds(world.Random.Below(3000)));
        world.Log.Ask(new SetStandby(world.Definition.Nodes[^1].Id));
        world.RunFor(step.Duration);
        foreach (var slot in world.Truth.Slots.Values.Where(s => s.Token != before[s.Id].Token || !s.IsPlaced))
            world.Fail($"only the link between the sites is broken, and {slot.Id} was stopped");
        ExpectService(world);
    }

    /// <summary>Each address answers, and commits are acknowledged.</summary>
    public static void ExpectService(World world)
    {
        foreach (var address in world.InForce.Resources.Where(r => r.Id.Kind == ResourceKind.Ip))
        {
            if (!world.Hosts.Values.Any(each => each.IsActive(address)))
                world.Fail($"no site serves {address.Id}");
        }
        if (world.Now - world.Database?.Rows.NewestAt > CommitTime)
            world.Fail("no site acknowledges commits");
    }
}
