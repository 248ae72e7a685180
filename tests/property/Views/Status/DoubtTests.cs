using Drcm.Cli.Watching.Status;
using Drcm.Simulation.Cluster;
using Drcm.Simulation.Cluster.Drbd;
using Drcm.Simulation.Cluster.Postgres;
using Drcm.Simulation.Cluster.Statements;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Building;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <summary>What people read while the log says that all is well, and the keep-alives do not.</summary>
public sealed class DoubtTests
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");

    [Fact]
    public void Status_OwnerOffBesideAFullDisk_IsCriticalWithTheCause()
    {
        var world = After(DatabaseCluster.Of(3, hasWitness: true));
        Do(world, "full-disk n3 - 600000");
        Assert.Equal(new VoterMargin(3, 3, 2, 0), StatusOf(world, N2).Judged().Margin);

        Do(world, "power-off n1 - 600000");

        var status = StatusOf(world, N2);
        Assert.Equal("CRITICAL: 2 of 3 nodes up, 0 of 2 resources running, 2 unconfirmed", Health.Summary(status));
        Assert.Matches(
            @"^n1 has been silent for \d s, but is not declared down: that needs the vote of n3, whose disk",
            Health.Of(status).Sentences[0]
        );
        Assert.Matches(@"(?s)rely on 1: no other one may fail now.* silent .* unconfirmed ", StatusPage.Plain(status));
    }

    [Fact]
    public void Status_PrimaryBehindABrokenLink_PromisesNothingAndRaisesNoAlert()
    {
        var status = StatusOf(After(DatabaseCluster.Of(3, hasWitness: true), "cut n1 n2 600000"), N2);

        var line = Assert.Single(status.Databases);
        Assert.Empty(line.Successors);
        Assert.All(line.Copies, copy => Assert.Null(copy.Behind));
        Assert.InRange(line.Copies[0].SilentMs ?? 0, 3900, 4500);
        Assert.DoesNotContain("no acknowledged row", DatabaseFindings.Takeover(line), StringComparison.Ordinal);
        Assert.Empty(Health.Of(status).Findings.Single(f => f.Code == "node-silent").Incidents);
    }

    [Fact]
    public void Status_StoppedByHandAndTheOwnerFallsSilent_NeverRunsAgain()
    {
        var world = After(DatabaseCluster.Of(3, hasWitness: true), "maintain n1 - 600000", "stop-by-hand n1 - 600000");
        world.RunFor(TimeSpan.FromSeconds(8));
        Assert.Contains(StatusOf(world, N2).Slots, slot => slot.Halted is not null);

        FaultVerbs.Do(world, FaultStep.Parse("+0 freeze-both n1 - 600000"));
        world.RunFor(world.InForce.Timing.DeadAfter * 0.6);

        Assert.Contains(StatusOf(world, N2).Slots, slot => slot.IsUnconfirmed);
    }

    [Theory]
    [InlineData("full-run-dir n1 - 600000", true)]
    [InlineData("maintenance n1 - 1;full-run-dir n1 - 600000", false)]
    public void Status_OwnTrouble_NamesOtherNodesOnlyIfTheyRunItsResources(string faults, bool isReplaced)
    {
        var status = StatusOf(After(DiskCluster.Of(3), faults.Split(';')), N1);

        var remedy = Health.Of(status).Findings.Single(f => f.Code == "node-trouble").Remedy;
        Assert.Equal(isReplaced, remedy.Contains("Other nodes run", StringComparison.Ordinal));
    }

    [Fact]
    public void Status_DiskWorksAgainAndFailsAgain_EveryNodeSaysWhatIsSoNow()
    {
        var world = After(DiskCluster.Of(3));
        world.Hosts[N1].Trouble = "no space left";
        world.RunFor(TimeSpan.FromSeconds(4));

        world.Hosts[N1].Trouble = "";
        world.RunFor(World.TroubleMemory / 4);
        Assert.All(Findings(), text => Assert.Matches("its disk works again.*ends by itself", text));
        Assert.DoesNotMatch(@"no\s+space|free\s+space", StatusPage.Plain(StatusOf(world, N1)));

        world.Hosts[N1].Trouble = "read-only";
        world.RunFor(World.TroubleMemory / 4);
        Assert.All(Findings(), text => Assert.Matches("read-only; (free space|run drcm status)", text));

        IEnumerable<string> Findings() =>
            from node in world.Hosts.Keys
            let finding = Health.Of(StatusOf(world, node)).Findings.Single(f => f.Code == "node-trouble")
            select $"{finding.Sentence}; {finding.Remedy}";
    }

    [Fact]
    public void Status_NodeIsDownBecauseOfItsDisk_DoesNotBlameTheNetwork()
    {
        var world = After(DiskCluster.Of(3), "full-disk n1 - 600000");
        world.RunFor(TimeSpan.FromSeconds(8));

        Assert.Matches("^node n1 is down: .* did not acknowledge .*no space left", StatusOf(world, N2).Nodes[0].Reason);
    }

    [Theory]
    [InlineData(false, true, "healthy")]
    [InlineData(true, true, "two-primaries")]
    [InlineData(false, false, "disk-unguarded")]
    public void Status_ReportsOfDrbd_DecideTheHealth(bool areBothPrimary, bool isGuarded, string code)
    {
        var world = After(DiskCluster.Of(3));
        var seen = world.Hosts[N1].Core!.SnapshotAt(world.Hosts[N1].Clock);
        var reports = seen.View.Reports.ToImmutableSortedDictionary(
            r => r.Key,
            r =>
                r.Value with
                {
                    Report = r.Value.Report with
                    {
                        Disks =
                        [
                            .. r.Value.Report.Disks.Select(disk =>
                                disk with
                                {
                                    IsPrimary = disk.IsPrimary || areBothPrimary,
                                    IsGuarded = isGuarded,
                                }
                            ),
                        ],
                    },
                }
        );
        var state = isGuarded ? seen.State : seen.State with { Disks = seen.State.Disks.Clear() };

        var status = StatusBuilder.Of(
            FactsOf(world, N1),
            seen with
            {
                State = state,
                View = seen.View with { Reports = reports },
            }
        );

        Assert.Equal(code, Health.Of(status).Findings[0].Code);
    }

    [Theory]
    [InlineData(5, 1, true)]
    [InlineData(5, 2, false)]
    [InlineData(3, 1, false)]
    public void Survival_MoreLossesThanConfirmingReplicas_ExcludesTheDatabase(int nodes, int copies, bool isExcluded)
    {
        var summary = ConfigSummary.Of(DatabaseCluster.Of(nodes, hasWitness: true, $"sync_copies={copies}"));

        Assert.Equal(
            isExcluded,
            Survival
                .Of(summary)
                .StopsFor.Any(clause => clause.Contains("primary of postgres:shop together", StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData(false, "If n1 fails now, n2 takes over")]
    [InlineData(true, "If n1 fails now, no node takes over")]
    public void Status_OfAPair_PromisesATakeoverOnlyWithAGateway(bool lacksRouter, string promise)
    {
        var world = After(WorldCluster.WithArbitrator(DatabaseCluster.Of(2, hasWitness: false)));
        var seen = world.Hosts[N2].Core!.SnapshotAt(world.Hosts[N2].Clock);

        var status = StatusBuilder.Of(FactsOf(world, N2) with { LacksRouter = lacksRouter }, seen);

        Assert.StartsWith(promise, DatabaseFindings.Takeover(status.Databases[0]), StringComparison.Ordinal);
        Assert.Equal(lacksRouter ? ["n2 has no default gateway to ask"] : [], ForecastDoubts.OfLoss(status).ToArray());
        var forecast = new Forecast(seen.State, seen.View, RunTimes.None) { LacksGateway = lacksRouter };
        Assert.Equal(!lacksRouter, forecast.After(new WhatIf.NodeLost(N1)).HasQuorum);
    }

    private static World After(ClusterDefinition definition, params string[] faults)
    {
        var world = new World(1, definition, WorldRules.All with { Statements = StatementRules.All });
        world.RunFor(TimeSpan.FromSeconds(6));
        foreach (var fault in faults)
            Do(world, fault);
        return world;
    }

    private static void Do(World world, string fault)
    {
        FaultVerbs.Do(world, FaultStep.Parse($"+0 {fault}"));
        world.RunFor(TimeSpan.FromSeconds(4));
        Assert.Equal("", world.Violation);
    }

    /// <summary>The node counts as the leader: a real one may keep its office beside a full disk.</summary>
    private static DaemonFacts FactsOf(World world, NodeId node) =>
        new(node, world.InForce, DateTimeOffset.UnixEpoch + world.Now, node.Value);

    private static ClusterStatus StatusOf(World world, NodeId node) =>
        StatusBuilder.Of(FactsOf(world, node), world.Hosts[node].Core!.SnapshotAt(world.Hosts[node].Clock));
}
