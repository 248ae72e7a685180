using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>Simulated clusters whose disks are slow, pause or give errors. <see cref="BrokenClusters"/> has a story for
/// each rule about them.</summary>
public sealed class SickDiskStories
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");

    [Theory]
    [InlineData(1, 3, false)]
    [InlineData(2, 2, false)]
    [InlineData(3, 2, true)]
    public void Run_RandomFaults_NothingRunsTwiceAndAllSettles(int seed, int nodes, bool hasDatabase) =>
        Settles(
            new ClusterOptions
            {
                HasSickDisks = true,
                Nodes = nodes,
                IsPair = nodes == 2,
                HasDatabase = hasDatabase,
            }.StoryOf((ulong)seed)
        );

    [Fact]
    public void Run_PairThatBootsAlone_NothingRunsTwiceAndAllSettles() =>
        Settles(new ClusterOptions { BootsAlone = true }.StoryOf(1));

    [Fact]
    public void Status_VoterHangs_NamesItsDiskAndPromisesNoFailover()
    {
        var status = StatusOn(N1, After("plain", 3, "+0 pause-disks n3 - 600000", "+10000 wait n1 - 1"));

        var health = Health.Of(status);
        Assert.Equal((HealthLevel.Degraded, 0), (health.Level, VoterMargin.Of(status).MayFail));
        Assert.StartsWith("n3 has trouble of its own: the disk of its spool hangs", health.Sentences[0]);
        Assert.Equal("n3", Assert.Single(health.Incidents).Subject);
    }

    [Fact]
    public void Status_DaemonEndsAgainAndAgain_NamesItUntilARunLasts()
    {
        var world = After("plain", 3, [.. Enumerable.Repeat("+2000 kill-daemon n3 - 20", 5), "+1900 wait n1 - 1"]);

        var status = StatusOn(N1, world);
        Assert.Equal((HealthLevel.Degraded, 0), (Health.Of(status).Level, VoterMargin.Of(status).MayFail));
        Assert.StartsWith("n3 has trouble of its own: its daemon has started 5 times", Health.Of(status).Sentences[0]);
        world.RunFor(TimeSpan.FromSeconds(15));
        Assert.Equal(HealthLevel.Good, Health.Of(StatusOn(N1, world)).Level);
    }

    [Fact]
    public void Move_DiskOfTheTargetHangs_IsRefused()
    {
        var world = After("plain", 3, "+0 pause-disks n2 - 600000", "+10000 wait n1 - 1");
        var slot = world.Truth.Slots.Values.First(s =>
            s.Owner == N1
            && StatusOn(N1, world).Slots.Any(line => line.Slot == $"{s.Id}" && line.Backups.Contains("n2"))
        );
        var reports = world.Hosts[N1].Core!.SnapshotAt(world.Hosts[N1].Clock).View.Reports;

        var decision = Decider.Decide(world.Truth, new RequestMove(slot.Id, N2) { Reports = reports });

        Assert.EndsWith("the disk of n2 does not answer", Assert.Single(decision.Refusals).Sentence);
    }

    [Fact]
    public void Status_DiskOfTheNodeThatGaveUpWorksAgain_SaysThatItReturns()
    {
        var world = After("plain-pair", 2, "+0 pause-disks n1 - 15000", "+15500 wait n2 - 1");

        var down = Assert.Single(Health.Of(StatusOn(N2, world)).Findings, f => f.Code == "node-down");
        Assert.StartsWith("drcmd runs there, but it has given up, and returns when", down.Remedy);
    }

    [Fact]
    public void Status_OwnerIsSlow_IsANoteAndNothingMoves()
    {
        var world = After("plain", 3, "+0 slow-flushes n1 - 2000", "+0 standby n3 - 1", "+12000 activate n3 - 1");
        world.RunFor(TimeSpan.FromSeconds(25));

        var health = Health.Of(StatusOn(N2, world));
        Assert.Equal(HealthLevel.Good, health.Level);
        Assert.Equal(["n1"], Assert.Single(health.Findings, f => f.Code == "slow-disk").Subjects);
        Assert.All(world.Truth.Slots.Values.Where(s => s.Id.Home == N1), s => Assert.Equal(N1, s.Owner));
    }

    /// <summary>Each proposal outlasts its first timeout, so the results of earlier ones arrive meanwhile.</summary>
    [Fact]
    public void Command_LeaderHasBecomeSlow_GetsItsOwnResult()
    {
        var world = After("plain", 3, "+0 slow-flushes n1 n2,n3 2000", "+0 standby n3 - 1", "+12000 activate n3 - 1");
        var leader = world.Hosts[world.Log.Leader!.Value];
        leader.LastAnswer = null;

        Assert.True(world.RunUntil(() => leader.LastAnswer is not null, TimeSpan.FromSeconds(20)));

        Assert.Equal(CommandOutcome.Committed, leader.LastAnswer!.Value.Outcome);
        Assert.Equal(StandbyKind.None, world.Truth.Nodes[new NodeId("n3")].Standby);
    }

    [Fact]
    public void Failover_FirstBackupIsSlow_GoesToTheNextOneAndStaysThere()
    {
        var world = After("plain", 3, "+0 slow-flushes n2 - 500", "+6000 power-off n1 - 600000", "+8000 wait n1 - 1");

        var slot = world.Truth.Slots.Values.Single(s => s.Id.Resource.Nickname == "ip1");
        Assert.Equal((SlotPhase.Started, "n3"), (slot.Phase, slot.Owner?.Value));
        Assert.EndsWith("n1 is down, the disk of n2 is slow", slot.Reason);
    }

    [Theory]
    [InlineData("pause-disks", "n1", "n2")]
    [InlineData("fail-disks", "n1", "n2")]
    [InlineData("pause-disks", "n2", "n1")]
    [InlineData("full-disk", "n2", "n1")]
    public void Pair_OneDiskOfADatabaseIsBad_TheOtherNodeCommits(string fault, string sick, string well)
    {
        var world = After("plain-database-pair", 2, $"+4000 {fault} {sick} - 600000", "+14000 wait n1 - 1");
        var rows = world.Database!.Rows.Count;

        world.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal(("", well), (world.Violation, world.Truth.Databases.Values.Single().PrimaryNode.Value));
        Assert.True(world.Database.Rows.Count > rows, world.Story);
        var down = Assert.Single(Health.Of(StatusOn(new(well), world)).Findings, f => f.Code == "node-down");
        Assert.StartsWith("drcmd runs there, but ", down.Remedy);
    }

    [Fact]
    public void Pair_ConfirmedWhileAlone_NeedsTheRouterNoMore()
    {
        var world = After(
            "plain-pair",
            2,
            "+0 power-off n1 - 600000",
            "+6000 confirm-peer-down n2 n1 1",
            "+100 stop-gateway n1 - 9000",
            "+0 nothing-moves n1 - 8000"
        );

        Assert.True(world.Hosts[N2].IsConfirmed);
    }

    private static ClusterStatus StatusOn(NodeId node, World world) => world.Statements!.StatusOf(world.Hosts[node]);

    private static World After(string shape, int nodes, params string[] steps)
    {
        var story = ClusterStory.Parse($"cluster seed=1 nodes={nodes} snapshots=0 {shape}\n{string.Join('\n', steps)}");
        var run = new ClusterRun(story, WorldRules.WithWords).RunSteps();
        Assert.True(run.Violation.Length == 0, run.World.Story);
        return run.World;
    }

    private static void Settles(ClusterStory story)
    {
        var run = new ClusterRun(story, WorldRules.WithWords).Run(mustSettle: true);
        Assert.True(run.Violation.Length == 0, run.World.Story);
    }
}
