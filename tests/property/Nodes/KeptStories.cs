using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using FsCheck.Xunit;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>Services that <c>keep_services</c> leaves running while drcm is stopped.</summary>
public sealed class KeptStories
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);

    private static readonly ResourceId Site = new(ResourceKind.Service, "site");

    private static readonly ClusterDefinition Three = Of(Node(1, Home), Node(2, Backup), Node(3, Backup));

    /// <summary>The survivor continues alone, in a new generation of the log.</summary>
    private static readonly ClusterDefinition Pair = WorldCluster.WithArbitrator(Of(Node(1, Home), Node(2, Backup)));

    private const string Home = "node_services = site";

    private const string Backup = "node_backup_services = n1:site";

    /// <summary>The service runs all the time and never on two nodes, for any length of the shutdown and any
    /// leader.</summary>
    [Property(MaxTest = 30)]
    public void Shutdown_ForAnyTime_TheServiceGoesOnWhereItIs(byte seed, byte node, byte duration, bool isPair)
    {
        var world = Settled(seed, isPair ? Pair : Three);
        var time = TimeSpan.FromMilliseconds(duration * 50);
        world.Hosts[new NodeId($"n{(node % world.Hosts.Count) + 1}")].Shutdown(time);
        for (var end = world.Now + time + Soon; world.Now < end; )
        {
            Assert.Equal("n1", string.Join(' ', world.Hosts.Values.Where(h => h.Runs(Site)).Select(h => h.Id)));
            world.RunFor(TimeSpan.FromMilliseconds(10));
        }
        Assert.True(world.IsSettled(), ClusterStories.Failure(world));
    }

    [Fact]
    public void Shutdown_OfTheHost_TheBackupTakesTheServiceBeforeTheNodeCountsAsDead()
    {
        var world = Settled(1, Three);
        world.Hosts[new NodeId("n1")].ShutdownHost();
        var site = new SlotId(Site, new NodeId("n1"));
        Assert.True(
            world.RunUntil(() => world.Truth.Slots[site] is { Phase: SlotPhase.Started, Owner.Value: "n2" }, Soon),
            ClusterStories.Failure(world)
        );
        Assert.Equal(NodeStatus.Up, world.Truth.Nodes[new NodeId("n1")].Status);
    }

    /// <summary>The daemon is killed before it has stopped the group. A group is on one node, so no part of it may be
    /// left behind.</summary>
    [Fact]
    public void Shutdown_KilledBeforeAGroupHasStopped_TheBackupTakesIt()
    {
        var (n1, slot) = (new NodeId("n1"), new SlotId(Site, new NodeId("n1")));
        var world = Settled(
            1,
            Of(
                "[CM_GROUPS]\nall, service:site",
                Node(1, "node_groups = all"),
                Node(2, "node_backup_groups = n1:all"),
                Node(3, "")
            )
        );
        world.Hosts[n1].Shutdown();
        Assert.True(
            world.RunUntil(() => world.Truth.Nodes[n1].Standby == StandbyKind.Shutdown, Soon),
            ClusterStories.Failure(world)
        );
        world.Hosts[n1].KillDaemon(until: world.Now + (2 * Soon));
        Assert.True(
            world.RunUntil(() => world.Truth.Slots[slot] is { Phase: SlotPhase.Started, Owner.Value: "n2" }, Soon),
            ClusterStories.Failure(world)
        );
    }

    private static World Settled(ulong seed, ClusterDefinition definition)
    {
        var world = new World(seed, definition, WorldRules.All);
        Assert.True(world.RunUntil(world.IsSettled, Soon), ClusterStories.Failure(world));
        return world;
    }

    private static ClusterDefinition Of(params string[] nodes) =>
        WorldCluster.Read(
            $"[CM_SERVER]\ninitdead = 3\n[CM_SERVICES]\nsite, nginx, /x/service.sh\n{string.Join('\n', nodes)}"
        );

    private static string Node(int number, string services) =>
        $"[CM_NODE]\nnodename = n{number}\nhostname = h{number}\nkeep_alive_ip = 10.0.0.{number}\n"
        + $"keep_services = 1\n{services}";
}
