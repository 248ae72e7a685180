using Drcm.Simulation.Broken;
using Drcm.Simulation.Cluster;
using Drcm.Simulation.Cluster.Postgres;
using Drcm.Simulation.Cluster.SeveralSites;
using Drcm.Simulation.Cluster.Statements;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Building;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>Simulated clusters with n1 and n3 in the east, n2 and n4 in the west, and the witness n5.</summary>
public sealed class SiteSimulationTests
{
    private const string Lasting = "600000";

    private static readonly WorldRules Checked = WorldRules.All with { Statements = StatementRules.All };

    [Fact]
    public void SiteOfThePrimaryIsLost_TheOtherOneCommits()
    {
        var status = StatusOf(Holds(SiteStories.Database, "+0 lose-site n1 - 6000"), "n5");

        Assert.Equal("west", status.Databases[0].OnlySite);
        Assert.Equal("2 nodes down, the whole site east: n1, n3", Health.Of(status).Findings[0].Sentence);
    }

    [Fact]
    public void SiteOfThePrimaryIsLost_LeaderIgnoresSites_IsCaught()
    {
        var blind = DatabaseCluster.Of(5, hasWitness: true);
        var decisions = new DecisionRules
        {
            Decide = (state, command) =>
                Decider.Decide(state.Definition is null ? state : state with { Definition = blind }, command),
        };

        var world = Run(Checked with { Decisions = decisions }, SiteStories.Database, "+0 lose-site n1 - 6000");

        Assert.Contains("no site serves", world.Violation, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(SiteStories.Plain)]
    [InlineData(SiteStories.Database)]
    public void LinkIsBroken_TheWitnessLeadsAndNothingMoves(string shape)
    {
        var world = Holds(shape, "+0 try-link n1 - 8000");

        Assert.Equal(new NodeId("n5"), world.Log.Leader);
        Assert.All(world.Hosts.Keys, node => Assert.Contains("site-link", CodesOf(world, node.Value)));
        Assert.EndsWith("not visible from this site", Health.Summary(StatusOf(world, "n2")), StringComparison.Ordinal);
        Assert.All(world.Hosts.Keys, node =>
            Assert.Equal(Health.Summary(StatusOf(world, "n5")), Health.Summary(Shared(node.Value)))
        );
        Assert.Contains(
            "n2 does not hear n1, n3, so it shows what the leader n5 knows; check the network between them.",
            Health.Of(Shared("n2")).Sentences
        );
        Assert.Equal(StatusOf(world, "n2").Nodes.Select(n => n.HeardMs), Shared("n2").Nodes.Select(n => n.HeardMs));

        ClusterStatus Shared(string node) => world.Statements!.Shared(StatusOf(world, node));
    }

    [Fact]
    public void LinkIsBroken_AnswerIsOldOrOfAFormerLeader_NodeShowsItsOwnStatus()
    {
        var world = Holds(SiteStories.Plain, "+0 try-link n1 - 8000");
        var (own, told) = (StatusOf(world, "n2"), StatusOf(world, "n5"));
        ClusterLine[] stale =
        [
            told.Cluster with
            {
                Applied = own.Cluster.Applied - 1,
            },
            told.Cluster with
            {
                HasQuorum = false,
            },
            told.Cluster with
            {
                Leader = "n1",
            },
        ];

        Assert.Equal("n5", SharedStatus.Of(own, told).ToldBy);
        Assert.All(stale, line => Assert.Same(own, SharedStatus.Of(own, told with { Cluster = line })));
    }

    [Fact]
    public void PrimaryIsLost_OneNodeDoesNotHearItsNeighbour_TheNeighbourMayTakeOver()
    {
        var story = ClusterStory.Parse(
            """
            cluster seed=30153 nodes=5 snapshots=0 sites-database
            +2000 cut n2 n3 600000
            +10000 check-causes n2 - 2000
            +0 try-loss n1 n1 1
            """
        );

        Assert.Equal("", new ClusterRun(story, Checked).Run(mustSettle: false).Violation);
    }

    [Fact]
    public void LinkWorksAgain_TheWitnessResigns()
    {
        var world = Holds(SiteStories.Database, "+0 cut-sites n1 - 6000", "+30000 wait n1 - 1");

        Assert.Equal(new NodeId("n5"), world.Log.Leader);
        Assert.True(world.RunUntil(() => world.Log.Leader is null, TimeSpan.FromSeconds(8)), world.Story);
    }

    [Fact]
    public void LinkIsBroken_LeaderDoesNotYield_IsCaught()
    {
        var world = Run(Checked with { YieldsLeadership = false }, SiteStories.Plain, "+0 try-link n1 - 8000");

        Assert.Contains("only the link between the sites is broken", world.Violation, StringComparison.Ordinal);
    }

    /// <summary>The witness cannot see when the link works again, so it resigns after a while.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LinkPassesOnlyKeepAlives_NothingStopsIfTheLeaderYields(bool yields)
    {
        var world = Run(WorldRules.All with { YieldsLeadership = yields }, SiteStories.Plain);
        var (before, witness) = (world.Truth.Slots, new NodeId("n5"));
        while (world.Log.Leader == witness)
        {
            world.Log.LoseLeader();
            Assert.True(world.RunUntil(() => world.Log.Leader is not null, TimeSpan.FromSeconds(3)), world.Story);
        }
        world.Log.IsCutBetweenSites = true;

        world.Log.Ask(new SetStandby(witness));
        world.RunFor(TimeSpan.FromSeconds(8));

        Assert.True(yields == world.Truth.Slots.Values.All(s => s.Token == before[s.Id].Token), world.Story);
        Assert.True(yields == (world.Log.Leader == witness), world.Story);
        Assert.True(!yields || world.RunUntil(() => world.Log.Leader is null, TimeSpan.FromSeconds(30)), world.Story);
        Assert.Equal("", world.Violation);
    }

    [Fact]
    public void LinkIsBroken_AHostFailsToo_ItsNeighbourIsDeclaredDownOnce()
    {
        var world = Holds(
            SiteStories.Plain,
            $"+0 cut-sites n1 - {Lasting}",
            $"+5000 power-off n4 - {Lasting}",
            "+7000 a-site-serves n1 - 1"
        );
        var round = world.Truth.Nodes[new("n2")].Round;

        world.RunFor(TimeSpan.FromSeconds(5));

        Assert.Equal(round, world.Truth.Nodes[new("n2")].DownAt);
    }

    [Fact]
    public void LinkIsBroken_NoVoterHearsAll_TheLeaderAppendsAnEntry()
    {
        var world = Holds(SiteStories.Plain, $"+0 cut n1 n2 {Lasting}", $"+0 cut n3 n4,n5 {Lasting}");

        Assert.True(
            world.RunUntil(
                () => world.Story.Contains("no voter hears all nodes", StringComparison.Ordinal),
                TimeSpan.FromSeconds(4)
            ),
            world.Story
        );
    }

    [Theory]
    [InlineData(SiteStories.Plain, "power-off")]
    [InlineData(SiteStories.Plain, "standby")]
    [InlineData(SiteStories.Database, "standby")]
    public void OwnerLeaves_ItsNeighbourComesFirst(string shape, string verb)
    {
        var world = Holds(shape, $"+0 {verb} n1 - {Lasting}", "+5000 a-site-serves n1 - 1");

        var address = world.Truth.Slots.Values.First(s =>
            s.Id.Resource.Kind == ResourceKind.Ip && s.Id.Home.Value == "n1"
        );
        Assert.Equal(new NodeId("n3"), address.Owner);
    }

    [Fact]
    public void SyncIsSites_NoOtherSiteAnswers_CommitsWaitUntilOneDoes()
    {
        var world = Holds(SiteStories.Database, "+0 site-off n2 - 10000", "+4000 a-site-serves n1 - 1");
        var row = world.InForce.Resources.OfType<DatabaseDefinition>().Single();
        world.Log.Configure(
            world.InForce with
            {
                Resources = world.InForce.Resources.Replace(row, row with { Sync = SyncMode.Sites }),
            }
        );
        world.RunFor(TimeSpan.FromSeconds(2));
        var rows = world.Database!.Rows.Count;

        world.RunFor(TimeSpan.FromSeconds(3));

        Assert.Equal(rows, world.Database.Rows.Count);
        Assert.Contains("not-running", CodesOf(world, "n1"));
        Assert.True(world.RunUntil(() => world.Database.Rows.Count > rows, TimeSpan.FromSeconds(15)), world.Story);
    }

    private static ClusterStatus StatusOf(World world, string node) =>
        world.Statements!.StatusOf(world.Hosts[new(node)]);

    private static IEnumerable<string> CodesOf(World world, string node) =>
        Health.Of(StatusOf(world, node)).Findings.Select(finding => finding.Code);

    private static World Holds(string shape, params string[] steps)
    {
        var world = Run(Checked, shape, steps);
        Assert.True(world.Violation.Length == 0, world.Story);
        return world;
    }

    private static World Run(WorldRules rules, string shape, params string[] steps)
    {
        var world = new World(15, new ClusterStory(15, 5, 0, [], shape).Definition, rules);
        world.RunFor(TimeSpan.FromSeconds(7));
        foreach (var step in steps.Select(FaultStep.Parse))
        {
            world.RunFor(step.After);
            FaultVerbs.Do(world, step);
        }
        return world;
    }
}
