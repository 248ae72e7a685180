using Drcm.Simulation.Cluster;
using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Leases.Solo;

/// <summary>One node of a pair on its own, and what brings its resources back if the router does not return. The real
/// cores run under virtual time.</summary>
public sealed class AloneStories
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    /// <summary>T4. The confirmation also counts for a survivor that already continues alone, even after a restart of
    /// its daemon.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void RouterGoneAfterTheOtherNode_AnOperatorsWord_BringsEverythingBack(bool isStartedAnew)
    {
        var world = Pair("plain-pair");
        var survivor = world.Hosts[N1];
        world.Hosts[N2].PowerOff(Long);
        Assert.True(world.RunUntil(() => RunsAll(world, survivor), Soon), world.Story);

        world.Network.StopGateway(Long);
        Assert.True(world.RunUntil(() => RunsNothingExclusive(world, survivor), Soon), world.Story);
        if (isStartedAnew)
            survivor.KillDaemon(TimeSpan.FromMilliseconds(200));
        world.RunFor(Soon);
        Assert.True(RunsNothingExclusive(world, survivor), world.Story);

        survivor.ConfirmDown(N2);
        survivor.Submit(new ConfirmFenced(N2, "operator ada"));
        Assert.True(world.RunUntil(() => RunsAll(world, survivor), Soon), world.Story);
        Assert.Equal(CommandOutcome.Committed, survivor.LastAnswer!.Value.Outcome);
        Assert.Contains("operator ada", survivor.LastAnswer!.Value.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.1.0.1", false)]
    [InlineData("10.2.0.1", true)]
    public void OtherNodeIsLost_GatewaysDiffer_WaitsForAnOperator(string other, bool differ)
    {
        var world = WithGateways("10.1.0.1", other);
        var survivor = world.Hosts[N1];
        Assert.Equal(differ, world.Truth.Pair!.GatewaysDiffer);

        world.Hosts[N2].PowerOff(Long);
        world.RunFor(Soon);
        Assert.Equal(differ, RunsNothingExclusive(world, survivor));

        survivor.ConfirmDown(N2);
        Assert.True(world.RunUntil(() => RunsAll(world, survivor), Soon), world.Story);
        Assert.Equal((true, differ), (world.Truth.Pair!.NeedsSharedGateway, world.Truth.Pair.GatewaysDiffer));
    }

    /// <summary>The broken variant takes two machines for one gateway.</summary>
    [Theory]
    [InlineData("10.2.0.1", false)]
    [InlineData("10.1.0.1", true)]
    public void LinkFails_EachNodeReachesItsOwnGateway_OnlyTheRulePreventsTwoOwners(string other, bool isBroken)
    {
        var world = WithGateways("10.1.0.1", other);
        world.Network.HasTwoGateways = true;

        world.Network.Cut(N1, N2, Long);
        world.Network.Cut(N2, N1, Long);
        world.Network.CutService(N2, Long, isOut: true, isIn: true);
        world.RunFor(Soon);

        Assert.True(isBroken == world.Violation.Length > 0, world.Story);
    }

    [Fact]
    public void DeadNodeIsRemoved_TheOtherKeepsItsResourcesWithoutTheRouter()
    {
        var world = AloneOnN1();
        var tokens = world.Truth.Slots.Values.Where(s => s.Id.Home == N1).Select(s => s.Token).ToArray();

        RemoveN2(world);
        world.Network.StopGateway(Long);
        world.RunFor(Soon);

        Assert.Equal(("", false), (world.Violation, world.Truth.Pair!.IsSolo));
        Assert.Equal(tokens, world.Truth.Slots.Values.Select(s => s.Token));
        Assert.True(RunsHome(world, world.Hosts[N1]), world.Story);
    }

    [Fact]
    public void DeadNodeIsRemoved_TheOtherMayBeCutOff_IsRefused()
    {
        var world = AloneOnN1();
        world.Network.StopGateway(Long);
        Assert.True(world.RunUntil(() => RunsNothingExclusive(world, world.Hosts[N1]), Soon), world.Story);

        RemoveN2(world);

        Assert.Contains("drcm node confirm-down n2", world.Hosts[N1].LastAnswer!.Value.Text, StringComparison.Ordinal);
        Assert.True(RunsNothingExclusive(world, world.Hosts[N1]), world.Story);
    }

    [Fact]
    public void SpoolOfOneIsLost_TheOtherNamesTheSteps()
    {
        var world = Pair("plain-pair");
        world.Hosts[N1].Wipe(World.Step);
        world.RunFor(Soon);

        var other = world.Hosts[N2];
        Assert.Contains(
            "drcm node confirm-down n1 on n2",
            other.Core!.WhyNotAlone(other.Clock),
            StringComparison.Ordinal
        );
    }

    /// <summary>T4. Without an arbitrator, the success of the fence agent allows the takeover, and also frees slots
    /// that need proof.</summary>
    [Fact]
    public void NobodyArbitrates_OtherNodeDead_FencedAndTakenOver()
    {
        var world = Pair("fenced-pair");
        world.Hosts[N2].PowerOff(Long);
        Assert.True(world.RunUntil(() => RunsAll(world, world.Hosts[N1]), Soon), world.Story);
        Assert.Equal([N2], world.Fenced);
    }

    /// <summary>A node that is cut off its storage still has its addresses and serves clients.</summary>
    [Fact]
    public void NobodyArbitrates_AgentOnlyCutsOffStorage_NobodyGoesOnAlone()
    {
        var world = Pair("fenced-pair");
        world.FenceAgent = _ => FenceOutcome.StorageCut;
        world.Network.Cut(N1, N2, Long);
        world.Network.Cut(N2, N1, Long);
        world.Network.CutService(N1, Long, isOut: true, isIn: true);
        Assert.False(
            world.RunUntil(
                () => RunsAll(world, world.Hosts[N1]) || RunsAll(world, world.Hosts[N2]),
                TimeSpan.FromMinutes(2)
            ),
            world.Story
        );
        Assert.Equal("", world.Violation);
        Assert.True(
            RunsNothingExclusive(world, world.Hosts[N1]) && RunsNothingExclusive(world, world.Hosts[N2]),
            world.Story
        );
    }

    /// <summary>The two nodes do not reach each other, but both work. Only one of them is switched off.</summary>
    [Fact]
    public void NobodyArbitrates_CutFromEachOther_OneGoesOn()
    {
        var world = Pair("fenced-pair");
        world.Network.Cut(N1, N2, Long);
        world.Network.Cut(N2, N1, Long);
        world.Network.CutService(N1, Long, isOut: true, isIn: true);
        Assert.True(world.RunUntil(() => RunsAll(world, world.Hosts[N1]), Soon), world.Story);
        world.RunFor(Soon);
        Assert.Equal([N2], world.Fenced);
        Assert.True(RunsAll(world, world.Hosts[N1]) && !world.Hosts[N2].IsOn, world.Story);
    }

    /// <summary>A fenced host that boots answers pings long before its daemon runs. The survivor must not release its
    /// resources because of that.</summary>
    [Fact]
    public void NobodyArbitrates_FencedNodeBoots_SurvivorKeepsEverythingAndFencesNobody()
    {
        var world = Pair("fenced-pair");
        var (survivor, other) = (world.Hosts[N1], world.Hosts[N2]);
        other.BootTime = Soon;
        other.PowerOff(Soon);
        Assert.True(world.RunUntil(() => RunsAll(world, survivor), Soon), world.Story);
        Assert.False(
            world.RunUntil(() => !RunsAll(world, survivor), Soon + Soon - TimeSpan.FromSeconds(5)),
            world.Story
        );
        Assert.False(world.RunUntil(() => !RunsHome(world, survivor), Soon), world.Story);
        Assert.True(world.IsSettled(), world.Story);
        Assert.Equal([N2], world.Fenced);
    }

    /// <summary>The agent reports success while the host still answers. It is not called again at once, to spare the
    /// management card and the limit of attempts per hour.</summary>
    [Fact]
    public void NobodyArbitrates_AgentErrs_IsAskedAgainAfterAPause()
    {
        var world = Pair("fenced-pair");
        world.FenceAgent = _ => FenceOutcome.Ended;
        world.Network.Mute(Long);
        Assert.True(world.RunUntil(() => world.Fenced.Count == 1, Soon), world.Story);
        Assert.False(world.RunUntil(() => world.Fenced.Count > 1, TimeSpan.FromSeconds(4)), world.Story);
        Assert.True(world.RunUntil(() => world.Fenced.Count > 1, Soon), world.Story);
    }

    /// <summary>The success of the agent was about the earlier boot. It does not free resources that the other node has
    /// received since then.</summary>
    [Fact]
    public void NobodyArbitrates_FencedNodeIsBackAndCutAgain_IsFencedAnew()
    {
        var world = Pair("fenced-pair");
        world.Hosts[N2].PowerOff(Soon);
        Assert.True(world.RunUntil(() => RunsAll(world, world.Hosts[N1]), Soon), world.Story);
        Assert.True(
            world.RunUntil(
                () => world.IsSettled() && world.Truth.Pair is { IsSolo: false, ArmedAt.Value: > 0 },
                Soon + Soon
            ),
            world.Story
        );
        world.Network.Cut(N1, N2, Long);
        world.Network.Cut(N2, N1, Long);
        world.Network.CutService(N1, Long, isOut: true, isIn: true);
        Assert.True(world.RunUntil(() => RunsAll(world, world.Hosts[N1]), Soon), world.Story);
        Assert.Equal([N2, N2], world.Fenced);
    }

    /// <summary>A message of the fenced run arrives, so the success that the agent reported was wrong. It no longer
    /// counts, even if the node was reachable only for a moment.</summary>
    [Fact]
    public void NobodyArbitrates_FencedRunIsHeardAfterAll_IsFencedAnew()
    {
        var world = Pair("fenced-pair");
        world.FenceAgent = _ => FenceOutcome.Ended;
        world.Network.Cut(N1, N2, Long);
        world.Network.Cut(N2, N1, Long);
        world.Network.CutService(N1, Long, isOut: true, isIn: true);
        Assert.True(world.RunUntil(() => RunsAll(world, world.Hosts[N1]), Soon), world.Story);
        Assert.Single(world.Fenced);
        world.Network.Cut(N2, N1, TimeSpan.Zero);
        world.RunFor(world.Definition.Timing.KeepAliveInterval * 2);
        world.Network.Cut(N2, N1, Long);
        Assert.True(world.RunUntil(() => world.Fenced.Count(n => n == N2) > 1, Soon), world.Story);
    }

    /// <summary>As soon as a returning node is a voter, its lease also needs its own vote, which must be there at that
    /// moment.</summary>
    [Fact]
    public void Returned_BecomesAVoter_KeepsWhatItHasStarted()
    {
        for (ulong seed = 1; seed <= 8; seed++)
        {
            var world = Pair("plain-pair", seed);
            var other = world.Hosts[N2];
            other.PowerOff(Soon);
            Assert.True(world.RunUntil(() => other.IsOn && RunsHome(world, other), Soon + Soon + Soon), world.Story);
            Assert.False(world.RunUntil(() => !RunsHome(world, other), Soon), world.Story);
        }
    }

    /// <summary>The log needs a returning node before that node votes. It is lost again at each moment from then until
    /// either node may continue alone.</summary>
    [Theory]
    [InlineData("plain-pair")]
    [InlineData("fenced-pair")]
    [InlineData("plain-database-pair")]
    public void Returned_IsLostAgainBeforeItVotes_TheSurvivorContinuesAlone(string shape)
    {
        for (var steps = 0; ; steps++)
        {
            var world = Returning(shape);
            world.RunFor(World.Step * steps);
            if (world.Truth.Pair is { IsSolo: false })
                break;
            var next = world.Truth.Pair!.Generation.Number + 1;

            world.Hosts[N2].PowerOff(Long);

            Assert.True(world.RunUntil(() => IsAloneIn(world, next), Soon), world.Story);
            var since = world.Now;
            if (world.Database is { Rows: var rows })
                Assert.True(world.RunUntil(() => rows.NewestAt > since, Soon), world.Story);
            world.RunFor(world.Definition.Timing.DeadAfter * 2);
            Assert.True(IsAloneIn(world, next), world.Story);
            Assert.Equal("", world.Violation);
        }
    }

    [Fact]
    public void Returned_DoesNotVoteYet_NothingFailsBack()
    {
        var world = Pair("plain-pair");
        world.Hosts[N2].PowerOff(TimeSpan.FromSeconds(6));
        Assert.True(world.RunUntil(() => RunsAll(world, world.Hosts[N1]), Soon), world.Story);
        world.Log.RefusesChanges = true;

        Assert.False(world.RunUntil(() => !RunsAll(world, world.Hosts[N1]), Soon), world.Story);

        Assert.Equal(NodeStatus.Up, world.Truth.Nodes[N2].Status);
        world.Log.RefusesChanges = false;
        Assert.True(world.RunUntil(() => RunsHome(world, world.Hosts[N2]), Soon), world.Story);
    }

    /// <summary>T1. A new daemon has no proof that the silence of the other node counts.</summary>
    [Fact]
    public void Returned_IsLostAgainWhileTheSurvivorRestarts_AnOperatorsWordLetsItContinue()
    {
        var world = Returning("plain-pair");
        var (survivor, next) = (world.Hosts[N1], world.Truth.Pair!.Generation.Number + 1);
        world.Hosts[N2].PowerOff(Long);
        survivor.KillDaemon(TimeSpan.FromMilliseconds(200));
        Assert.False(world.RunUntil(() => IsAloneIn(world, next), Long / 60), world.Story);

        survivor.ConfirmDown(N2);

        Assert.True(world.RunUntil(() => IsAloneIn(world, next), Soon), world.Story);
    }

    /// <summary>n1 continues alone, and n2 has just become a member of its log again.</summary>
    private static World Returning(string shape)
    {
        var world = Pair(shape);
        world.RunFor(world.Definition.Timing.DeadAfter * 2);
        world.Hosts[N2].PowerOff(TimeSpan.FromSeconds(6));
        Assert.True(world.RunUntil(() => world.Truth.Pair is { IsSolo: true }, Soon), world.Story);
        if (world.Database is not null)
        {
            // The worst order: commits wait for the replica before its node is a member.
            world.Log.RefusesChanges = true;
            bool IsSecured() => world.Truth.Databases.Values.All(d => !d.Successors.IsNobody);
            Assert.True(world.RunUntil(() => !IsSecured(), Soon) && world.RunUntil(IsSecured, Soon), world.Story);
            world.Log.RefusesChanges = false;
        }
        Assert.True(world.RunUntil(() => world.Log.Members.ContainsKey(N2), Soon + Soon), world.Story);
        return world;
    }

    private static World AloneOnN1()
    {
        var world = Pair("plain-pair");
        world.Hosts[N2].PowerOff(Long);
        Assert.True(world.RunUntil(() => RunsAll(world, world.Hosts[N1]), Soon), world.Story);
        return world;
    }

    private static void RemoveN2(World world)
    {
        var rest = world.InForce with { Nodes = [world.InForce.Nodes[0] with { Backups = [] }] };
        world.Hosts[N1].Submit(WorldCluster.Configure(rest));
        world.RunFor(TimeSpan.FromSeconds(2));
    }

    private static bool IsAloneIn(World world, long generation) =>
        world.Truth.Pair!.Generation.Number == generation
        && world.Log.Leader == N1
        && world.Truth.Nodes[N2].Status == NodeStatus.Down
        && RunsAll(world, world.Hosts[N1]);

    private static World Pair(string shape, ulong seed = 1)
    {
        var world = new World(seed, new ClusterStory(seed, 2, 0, [], shape).Definition, WorldRules.All);
        bool IsSettled() => world.Database?.Operator.IsSettled() ?? world.IsSettled();
        Assert.True(world.RunUntil(() => IsSettled() && world.Truth.Pair is { ArmedAt.Value: > 0 }, Soon), world.Story);
        return world;
    }

    private static bool RunsAll(World world, WorldHost host) =>
        world.Definition.Resources.All(r => r.Id.Kind.IsDatabase() || host.Runs(r.Id));

    private static bool RunsHome(World world, WorldHost host) =>
        world.Truth.Slots.Keys.Where(s => s.Home == host.Id).All(s => host.Runs(s.Resource));

    private static bool RunsNothingExclusive(World world, WorldHost host) =>
        !world.Definition.Resources.Any(r => r.IsExclusive && host.Runs(r.Id));

    private static World WithGateways(string ofN1, string ofN2)
    {
        var world = Pair("plain-pair");
        world
            .Hosts[world.Log.Leader!.Value]
            .Submit(WorldCluster.Configure(world.InForce with { ArbitrationAddresses = [] }));
        world.Hosts[N1].SeeGateway(ofN1);
        world.Hosts[N2].SeeGateway(ofN2);
        world.RunFor(TimeSpan.FromSeconds(2));
        return world;
    }
}
