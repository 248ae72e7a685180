using Drcm.Simulation.Broken;
using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>Voters are added and removed under the real cores (O11, O12), with all rules and with one of them
/// missing.</summary>
public sealed class VoterStories
{
    private const ulong SeedsBroken = 40;
    private const ulong SeedsSound = 4;

    /// <summary>Refusals (O8) often prevent a violation in time, so the effect of another rule shows only without
    /// them.</summary>
    private static readonly ProtocolRules NoRefusals = ProtocolRules.All with { RefusalReleases = false };

    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);
    private static readonly NodeId N1 = new("n1");
    private static readonly string[] Three = ["n1", "n2", "n3"];
    private static readonly string[] Five = ["n1", "n2", "n3", "n4", "n5"];

    [Fact]
    public void Configure_TwoMoreVoters_TheyAreAddedOneByOneAndNothingMoves()
    {
        var world = Settled(Three);
        var tokens = world.Truth.Slots.Values.Select(s => s.Token).ToArray();
        Configure(world, Five);
        Assert.True(world.RunUntil(() => Votes(world, Five), Soon), ClusterStories.Failure(world));
        Assert.Equal(tokens, world.Truth.Slots.Values.Select(s => s.Token));
        Assert.Equal(Five, world.Log.Members.Keys.Select(m => m.Value));
    }

    [Fact]
    public void Configure_TwoVotersLess_TheyAreRemovedOneByOneAndRunOnAsNodes()
    {
        var world = Settled(Five);
        Configure(world, Three);
        Assert.True(world.RunUntil(() => Votes(world, Three), Soon), ClusterStories.Failure(world));
        world.RunFor(TimeSpan.FromSeconds(3));
        Assert.All(world.Truth.Nodes.Values, n => Assert.Equal(NodeStatus.Up, n.Status));
        Assert.True(world.IsSettled(), ClusterStories.Failure(world));
    }

    [Fact]
    public void Configure_TheLeaderShallNotVote_AnotherLeadsAndRemovesIt()
    {
        var world = Settled(Five);
        var leader = world.Log.Leader!.Value;
        Configure(world, [.. Five.Where(n => n != leader.Value)]);
        Assert.True(
            world.RunUntil(() => !world.Log.Members.ContainsKey(leader) && world.Log.Leader is not null, Soon),
            ClusterStories.Failure(world)
        );
        Assert.NotEqual(leader, world.Log.Leader);
    }

    /// <summary>A node does not acknowledge its own keep-alives, so a leader that waited for its own acknowledgement
    /// would wait forever.</summary>
    [Fact]
    public void Configure_OneMoreThanOneVoter_CountsThoughItLeadsAlready()
    {
        var world = Settled(["n1"]);
        Configure(world, ["n1", "n2"]);
        Assert.True(world.RunUntil(() => world.Log.Members.Count == 2, Soon), ClusterStories.Failure(world));
        Assert.Single(world.Truth.Voters);
        for (var elections = 0; elections < 20 && world.Log.Leader != new NodeId("n2"); elections++)
        {
            world.Log.LoseLeader();
            Assert.True(world.RunUntil(() => world.Log.Leader is not null, Soon), ClusterStories.Failure(world));
        }
        Assert.Equal(new NodeId("n2"), world.Log.Leader);
        Assert.True(world.RunUntil(() => Votes(world, ["n1", "n2"]), Soon), ClusterStories.Failure(world));
    }

    [Fact]
    public void Configure_NodeGone_ItStopsWhatItHasAndLeaves()
    {
        var world = Settled(Five);
        var gone = new NodeId("n5");
        var rest = world.Definition with { Nodes = [.. world.Definition.Nodes.Where(n => n.Id != gone)] };
        world.Hosts[world.Log.Leader!.Value].Submit(WorldCluster.Configure(WithoutHome(rest, gone)));
        Assert.True(
            world.RunUntil(() => !world.Truth.Nodes.ContainsKey(gone) && !world.Log.Members.ContainsKey(gone), Soon),
            ClusterStories.Failure(world)
        );
        Assert.All(world.Definition.Resources.Where(r => r.IsExclusive), r =>
            Assert.False(world.Hosts[gone].Runs(r.Id))
        );
    }

    /// <summary>The node first reads log entries from before its removal. Until it has read further, it acts as a voter
    /// of a cluster in which it is no member.</summary>
    [Fact]
    public void Configure_NodeGoneAndBack_ItStartsAnewAndServes()
    {
        var world = Settled(Five);
        var gone = new NodeId("n5");
        var whole = world.Definition;
        var rest = whole with { Nodes = [.. whole.Nodes.Where(n => n.Id != gone)] };
        world.Hosts[world.Log.Leader!.Value].Submit(WorldCluster.Configure(WithoutHome(rest, gone)));
        Assert.True(
            world.RunUntil(() => !world.Truth.Nodes.ContainsKey(gone) && !world.Log.Members.ContainsKey(gone), Soon),
            ClusterStories.Failure(world)
        );
        world.Hosts[world.Log.Leader!.Value].Submit(WorldCluster.Configure(whole));
        Assert.True(world.RunUntil(() => Votes(world, Five) && world.IsSettled(), Soon), ClusterStories.Failure(world));

        world.Hosts[gone].KillDaemon(TimeSpan.FromMilliseconds(50));
        world.RunFor(TimeSpan.FromSeconds(4));

        Assert.True(
            world.IsSettled() && world.Truth.Nodes[gone].Status == NodeStatus.Up,
            ClusterStories.Failure(world)
        );
    }

    [Fact]
    public void Wipe_OneVoter_LeavesTheVotersAndComesBackByItsNewIdentity()
    {
        var world = Settled(Three);
        var wiped = world.Hosts[world.Log.Leader!.Value];
        var former = wiped.Identity;
        wiped.Wipe(TimeSpan.FromMilliseconds(200));
        Assert.True(
            world.RunUntil(() => world.Log.Members.Values.All(i => i != former) && world.Log.IsMember(wiped), Soon),
            ClusterStories.Failure(world)
        );
        Assert.True(
            world.RunUntil(() => Votes(world, Three) && world.IsSettled(), Soon),
            ClusterStories.Failure(world)
        );
    }

    /// <summary>n1 owns an address, has read nothing since there were three voters, and reaches only n2. Meanwhile
    /// there are five voters: three of them expire n1, while two of the former three still grant it a lease. With the
    /// rule, the second change of the voters waits until n1 has read the first.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Voters_ChangedTwiceBeforeTheOwnerHasRead_TwoOwnersOnlyIfItIsNotWaitedFor(bool isForced) =>
        AssertTwoOwners(isForced, seed =>
        {
            var world = Settled(Three, WorldRules.All with { Protocol = NoRefusals }, seed);
            world.Hosts[N1].ReadMax = world.Log.Count;
            if (isForced)
            {
                ForceVoter(world, "n4");
                ForceVoter(world, "n5");
            }
            else
            {
                Configure(world, Five);
                world.RunUntil(() => world.Truth.Voters.Count > 3, TimeSpan.FromSeconds(1));
            }
            LeaveWithN2Alone(world);
            world.RunFor(TimeSpan.FromSeconds(6));
            return world;
        });

    /// <summary>n1 has applied the change to five voters. After a restart, it has read its log only up to the time of
    /// three voters.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Voters_OwnerStartsAnewAndReadsTheOldOnes_TwoOwnersOnlyIfItForgot(bool forgets) =>
        AssertTwoOwners(forgets, seed =>
        {
            var world = Settled(
                Three,
                WorldRules.All with
                {
                    Protocol = NoRefusals with { VotersStoredFirst = !forgets },
                },
                seed
            );
            var three = world.Log.Count;
            Configure(world, Five);
            Assert.True(world.RunUntil(() => Votes(world, Five), Soon), ClusterStories.Failure(world));
            world.Hosts[N1].ReadMax = world.Hosts[N1].OnDisk = three;
            LeaveWithN2Alone(world);
            world.Hosts[N1].KillDaemon(TimeSpan.FromMilliseconds(50));
            world.RunFor(TimeSpan.FromSeconds(6));
            return world;
        });

    /// <summary>The configuration has five voters, but the log still has three. The owner n1 reaches only the two new
    /// ones. If it counted by the configuration, it would have three of five, while two of the three old voters expire
    /// it.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Voters_MoreAreWanted_TwoOwnersOnlyIfTheDefinitionCounts(bool byDefinition) =>
        AssertTwoOwners(byDefinition, seed =>
        {
            var world = Settled(
                Three,
                WorldRules.All with
                {
                    Protocol = NoRefusals with { VotersFromLog = !byDefinition },
                },
                seed
            );
            world.Log.RefusesChanges = true;
            Configure(world, Five);
            Assert.True(
                world.RunUntil(() => world.Hosts.Values.All(h => h.Projection!.ConfigurationFile.Length > 0), Soon),
                ClusterStories.Failure(world)
            );
            world.Hosts[new NodeId("n4")].ReadMax = world.Hosts[new NodeId("n5")].ReadMax = world.Log.Count;
            CutOff(world, N1, "n2", "n3");
            world.RunFor(TimeSpan.FromSeconds(6));
            return world;
        });

    /// <summary>The new configuration has a shorter D. The owner n1 has not read it, relies on its old, longer lease,
    /// and reaches nobody any more.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Silence_GetsShorterBeforeTheOwnerHasRead_TwoOwnersOnlyIfItCountsAtOnce(bool atOnce) =>
        AssertTwoOwners(atOnce, seed =>
        {
            var world = Settled(
                Three,
                WorldRules.All with
                {
                    Protocol = NoRefusals with { TimingInSteps = !atOnce },
                },
                seed
            );
            world.Hosts[N1].ReadMax = world.Log.Count;
            world.Hosts[world.Log.Leader!.Value].Submit(WorldCluster.Configure(WorldCluster.Faster(world.Definition)));
            Assert.True(
                world.RunUntil(
                    () => world.Hosts.Values.All(h => h.Id == N1 || h.Projection!.ConfigurationFile.Length > 0),
                    Soon
                ),
                ClusterStories.Failure(world)
            );
            CutOff(world, N1, "n2", "n3", "n4", "n5");
            world.RunFor(TimeSpan.FromSeconds(6));
            return world;
        });

    [Fact]
    public void Configure_ShorterSilence_CountsWhenAllHaveReadOfIt()
    {
        var world = Settled(Three);
        world.Hosts[world.Log.Leader!.Value].Submit(WorldCluster.Configure(WorldCluster.Faster(world.Definition)));
        Assert.True(
            world.RunUntil(() => world.Truth.ConfigurationFile.Length > 0 && world.Truth.FormerTiming is null, Soon),
            ClusterStories.Failure(world)
        );
        world.Hosts[N1].PowerOff(TimeSpan.FromHours(1));
        Assert.True(
            world.RunUntil(() => world.Truth.Nodes[N1].Status == NodeStatus.Down, TimeSpan.FromMilliseconds(700)),
            ClusterStories.Failure(world)
        );
        Assert.True(world.RunUntil(world.IsSettled, Soon), ClusterStories.Failure(world));
    }

    private static void ForceVoter(World world, string name) =>
        world.Log.Force(new VoterAdded(new NodeId(name), world.Truth.VotersAt, [.. world.Truth.Nodes.Keys]));

    /// <summary>Of all nodes, n1 reaches only n2. n2 still reaches the others too.</summary>
    private static void LeaveWithN2Alone(World world) => CutOff(world, N1, "n3", "n4", "n5");

    private static void CutOff(World world, NodeId node, params string[] others)
    {
        var forever = TimeSpan.FromHours(1);
        foreach (var other in others.Select(n => new NodeId(n)))
        {
            world.Network.Cut(node, other, forever);
            world.Network.Cut(other, node, forever);
        }
    }

    private static bool Votes(World world, string[] voters) =>
        world.Truth.Voters.Select(v => v.Value).SequenceEqual(voters)
        && world.Log.Members.Keys.Select(m => m.Value).SequenceEqual(voters);

    private static void Configure(World world, string[] voters) =>
        world
            .Hosts[world.Log.Leader!.Value]
            .Submit(WorldCluster.Configure(WorldCluster.WithVoters(world.Definition, voters)));

    private static ClusterDefinition WithoutHome(ClusterDefinition definition, NodeId gone) =>
        definition with
        {
            Nodes = [.. definition.Nodes.Select(n => n with { Backups = [.. n.Backups.Where(b => b.Home != gone)] })],
        };

    /// <summary>Without the rule, there are two owners within some seeds. With the rule, a few seeds are tried, and
    /// there must never be two.</summary>
    private static void AssertTwoOwners(bool isBroken, Func<ulong, World> schedule)
    {
        for (ulong seed = 7; seed < 7 + (isBroken ? SeedsBroken : SeedsSound); seed++)
        {
            var world = schedule(seed);
            if (world.Violation.Length == 0)
                continue;
            Assert.True(isBroken, $"seed {seed}: {ClusterStories.Failure(world)}");
            return;
        }
        Assert.False(isBroken, "the missing rule was not missed");
    }

    private static World Settled(string[] voters, WorldRules? rules = null, ulong seed = 7)
    {
        var world = new World(seed, WorldCluster.WithVoters(WorldCluster.Of(5), voters), rules ?? WorldRules.All);
        Assert.True(
            world.RunUntil(
                () => world.IsSettled() && world.Truth.Nodes.Values.All(n => n.Status == NodeStatus.Up),
                Soon
            ),
            ClusterStories.Failure(world)
        );
        return world;
    }
}
