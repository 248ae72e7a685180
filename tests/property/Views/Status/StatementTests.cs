using Drcm.Simulation.Cluster;
using Drcm.Simulation.Cluster.Postgres;
using Drcm.Simulation.Cluster.Statements;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <summary>What simulated nodes say is compared with their world.</summary>
public sealed class StatementTests
{
    private static readonly WorldRules Checked = WorldRules.All with { Statements = StatementRules.All };

    public static TheoryData<string> Breaks => [.. StatementBreaks.All.Keys];

    public static TheoryData<string> Stories =>
        [.. StatementBreaks.All.Values.Select(b => b.Story).Distinct(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Breaks))]
    public void Run_WithAFalseStatement_IsCaughtByItsCheck(string name)
    {
        var (check, story, rules) = StatementBreaks.All[name];

        var run = new ClusterRun(ClusterBreak.StoryOf(story), Checked with { Statements = rules }).Run(
            mustSettle: true
        );

        Assert.Contains($"says '{check}'", run.Violation, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Stories))]
    public void Run_StoryOfAFalseStatement_HoldsWithTheRealOnes(string story) => Holds(ClusterBreak.StoryOf(story));

    [Theory]
    [InlineData(4, true, false)]
    [InlineData(10, true, false)]
    [InlineData(12, true, false)]
    [InlineData(7300084, true, false)] // Most hosts reboot, and the new leader's first entry takes longer than D.
    [InlineData(4070905, true, false)] // A crontab moves 10 ms before the address that it avoids.
    [InlineData(2, true, true)]
    [InlineData(13, true, true)]
    [InlineData(53, true, true)]
    [InlineData(80, true, true)]
    [InlineData(93, true, true)]
    [InlineData(268, true, true)]
    [InlineData(16, false, false)]
    [InlineData(6014261, false, false)] // A stopped clock delays the check that finds an ended service.
    public void Run_SeedThatShowedAFalseStatement_Holds(int seed, bool isLasting, bool hasData) =>
        Holds(
            new ClusterOptions
            {
                IsLasting = isLasting,
                HasDatabase = hasData,
                HasDisk = hasData,
            }.StoryOf((ulong)seed)
        );

    [Theory]
    [InlineData(19, false)] // The leader has rebooted, and lacks the report that dates the outage.
    [InlineData(27, true)] // The survivor keeps its own resources.
    [InlineData(105, true)] // No fence agent runs during a maintenance.
    public void Run_LastingFaultThatShowedAFalseStatement_Holds(int seed, bool isPair) =>
        Holds(
            new ClusterOptions
            {
                IsLasting = true,
                IsPair = isPair,
                HasDatabase = !isPair,
            }.StoryOf((ulong)seed)
        );

    [Theory]
    [InlineData(1210, 2)]
    [InlineData(1344, 3)]
    [InlineData(1215, 3)]
    public void Run_DaemonRestartsAfterAnAddressWasReleased_Holds(int seed, int nodes) =>
        Holds(new ClusterOptions { Nodes = nodes, IsPair = nodes == 2 }.StoryOf((ulong)seed));

    [Theory]
    [InlineData(7, true)] // The witness resigns just before the last check.
    [InlineData(9, false)]
    public void Run_SeedWithTheSamplesOfTheCommandLine_Holds(int seed, bool hasDisk)
    {
        var story = new ClusterOptions { HasDisk = hasDisk, HasDatabase = !hasDisk }.StoryOf((ulong)seed);

        var run = new ClusterRun(story, WorldRules.WithWords).Run(mustSettle: true);

        Assert.True(run.Violation.Length == 0, run.World.Story);
    }

    /// <summary>No majority is left to record the stop of an address.</summary>
    [Theory]
    [InlineData(624, 11_966)] // The owner is declared dead.
    [InlineData(1774, 5085)] // Its next daemon reports the stop.
    public void Run_AllHostsAreShutDown_RecordsTheOutage(int seed, int time)
    {
        FaultStep[] steps =
        [
            FaultStep.Parse($"+2000 shutdown-all n1 - {time}"),
            FaultStep.Parse($"+0 check-outages n1 - {time + 10_000}"),
        ];

        var world = Holds(new ClusterOptions().StoryOf((ulong)seed) with { Steps = steps });

        Assert.Contains("outage", world.Statements!.Counts.Keys);
    }

    /// <summary>The new daemon releases first, and then reads a log in which its slots had earlier tokens.</summary>
    [Theory]
    [InlineData("wait")]
    [InlineData("maintenance")]
    public void Run_MostDaemonsAreDeadAndTheirHostsStayOn_RecordsTheOutage(string before)
    {
        NodeId[] nodes = [new("n1"), new("n2")];
        FaultStep[] steps =
        [
            new(TimeSpan.Zero, "standby", nodes[0], [], 1),
            new(TimeSpan.FromSeconds(3), "activate", nodes[0], [], 1),
            new(TimeSpan.FromSeconds(5), before, nodes[0], [], 1),
            new(TimeSpan.FromSeconds(2), "lag", nodes[0], [], 9300),
            .. nodes.Select(node => new FaultStep(TimeSpan.Zero, "kill-daemon", node, [], 9000)),
            new(TimeSpan.Zero, "check-outages", nodes[0], [], 19_000),
        ];

        var world = Holds(new ClusterOptions { Nodes = 3 }.StoryOf(1) with { Steps = steps, Snapshots = 0 });

        Assert.Contains("outage", world.Statements!.Counts.Keys);
    }

    [Fact]
    public void Run_OutageOfADatabaseBeginsWithItsEvent_IsCaughtBySomeSeed()
    {
        var (options, broken) = (
            new ClusterOptions { IsLasting = true, HasDatabase = true },
            StatementBreaks.All["outage-from-its-event"].Rules
        );
        var rules = StatementRules.All with
        {
            Outages = (all, subject) =>
                subject.StartsWith("postgres:", StringComparison.Ordinal)
                    ? broken.Outages(all, subject)
                    : all.Of(subject),
        };

        var violations =
            from seed in Enumerable.Range(1, 200)
            let story = options.StoryOf((ulong)seed)
            where story.Steps[^1].Verb == "check-outages"
            select new ClusterRun(story, Checked with { Statements = rules }).Run(mustSettle: false).Violation;

        Assert.Contains(
            "says 'outage', but postgres:shop@n1",
            violations.First(v => v.Length > 0),
            StringComparison.Ordinal
        );
    }

    /// <summary>The daemon learns of the end of the process before its slow poll has seen the server stop.</summary>
    [Fact]
    public void Status_PrimaryIsStoppedByHandInMaintenance_SaysSoWithTheNextPoll()
    {
        var world = new World(1, DatabaseCluster.Of(3, hasWitness: true), Checked);
        var primary = world.Hosts[new NodeId("n1")];
        Do("+4000 maintain n1 - 1", "+500 slow-copy n1 - 8000", "+0 stop-by-hand n1 - 1");

        Assert.True(world.RunUntil(() => !primary.Copy!.IsPrimary, TimeSpan.FromSeconds(8)), world.Story);
        world.RunFor(TimeSpan.FromMilliseconds(100));

        var slot = world.Statements!.StatusOf(primary).Slots.Single(s => s.Resource == $"{DatabaseCluster.Id}");
        Assert.Equal(HaltCause.ByHand, slot.Halted?.Cause);

        void Do(params string[] lines)
        {
            foreach (var step in lines.Select(FaultStep.Parse))
            {
                world.RunFor(step.After);
                FaultVerbs.Do(world, step);
            }
        }
    }

    [Fact]
    public void Outage_PrimaryHangs_IncludesTheTimeToDetectThat()
    {
        var world = new World(1, DatabaseCluster.Of(3, hasWitness: true), WorldRules.All);
        world.RunFor(TimeSpan.FromSeconds(10));
        var (leader, primary) = (world.Hosts[world.Log.Leader!.Value], new NodeId("n1"));
        var view = leader.Core!.Seen(leader.Clock);
        var report = view.Reports[primary].Report;
        var hung = report with { Databases = [report.Databases[0] with { IsHung = true, IsUnable = true }] };
        var (timer, state, first) = (new OutageTimer(), world.Truth, world.Log.Count);
        timer.Skip(world.Now, state);

        world.Log.Ask(new Observe(view with { Reports = view.Reports.SetItem(primary, new(hung, true)) }));
        world.RunFor(TimeSpan.FromSeconds(3));

        foreach (var (index, batch) in Enumerable.Range(first, world.Log.Count - first).Select(i => world.Log[i]))
        {
            var applied = Transition.Apply(state, index, batch);
            timer.Applied(batch.At - DateTimeOffset.UnixEpoch, state = applied.State, applied.Events, _ => null);
        }
        Assert.InRange(timer.Read(world.Now)["group:shop"].TotalSeconds, 7, 9);
    }

    /// <summary>Afterwards, the operator follows the status in one run, and knows the log in the other.</summary>
    [Fact]
    public void Run_WithAndWithoutTheChecks_IsTheSameUntilTheFaultsEnd()
    {
        var story = new ClusterOptions { HasDatabase = true, Faulty = TimeSpan.FromSeconds(5) }.StoryOf(5);

        Assert.Equal(With(WorldRules.All), With(Checked));

        string With(WorldRules rules) => new ClusterRun(story, rules).Run(mustSettle: false).World.Story;
    }

    private static World Holds(ClusterStory story)
    {
        var run = new ClusterRun(story, Checked).Run(mustSettle: true);
        Assert.True(run.Violation.Length == 0, run.World.Story);
        return run.World;
    }
}
