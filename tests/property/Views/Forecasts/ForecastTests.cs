using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;
using Xunit;

namespace Drcm.Property.Tests.Views.Forecasts;

public sealed class ForecastTests
{
    private const string Web = """
        [CM_SERVER]
        [CM_IPADDRS]
        web, 192.0.2.50, 24, eth0, /etc/drcm/resources/ipv4addr.sh
        [CM_SERVICES]
        web, nginx, /etc/drcm/resources/service.sh
        [CM_GROUPS]
        web, ip:web, service:web
        [CM_NODE]
        nodename = n1
        hostname = a
        keep_alive_ip = 192.0.2.1
        node_groups = web
        [CM_NODE]
        nodename = n2
        hostname = b
        keep_alive_ip = 192.0.2.2
        node_backup_groups = n1:web
        [CM_NODE]
        nodename = n3
        hostname = c
        keep_alive_ip = 192.0.2.3
        witness = 1
        """;

    private static readonly string WithDrbd = Web.Replace(
            "[CM_SERVICES]",
            "[CM_FILESYSTEMS]\ndata, drbd:r0, /srv/data, /etc/drcm/resources/nfs.sh\n[CM_SERVICES]",
            StringComparison.Ordinal
        )
        .Replace("web, ip:web", "web, filesystem:data, ip:web", StringComparison.Ordinal);

    private static readonly string WithPostgres = Web.Replace(
            "[CM_SERVICES]",
            "[CM_POSTGRES]\nshop, 17/main\n[CM_SERVICES]",
            StringComparison.Ordinal
        )
        .Replace("web, ip:web", "web, postgres:shop, ip:web", StringComparison.Ordinal);

    private static readonly NodeId N1 = new("n1");

    [Fact]
    public void After_Standby_MovesTheGroupInOrder()
    {
        var result = new ForecastBench(Web).Begin().After(new WhatIf.Commanded(new SetStandby(N1)));

        Assert.Equal(
            ["stop service:web n1", "stop ip:web n1", "start ip:web n2", "start service:web n2"],
            ForecastBench.Steps(result)
        );
        Assert.True(result.IsSettled);
        Assert.All(result.Outages, o => Assert.NotNull(o.Ends));
    }

    [Fact]
    public void After_NewHomeIsOnStandby_StaysDown()
    {
        var forecast = new ForecastBench(Web).Begin();
        forecast.After(new WhatIf.Commanded(new SetStandby(new NodeId("n2"))));
        var moved = Web.Replace("node_groups = web", "", StringComparison.Ordinal)
            .Replace("node_backup_groups = n1:web", "node_groups = web", StringComparison.Ordinal);

        var result = forecast.After(
            new WhatIf.Commanded(new Configure(CanonicalText.Render(CmConfigReader.Read(moved).Definition!)))
        );

        Assert.Equal(
            ["ip:web@n2", "service:web@n2"],
            result.Outages.Where(o => o.Ends is null).Select(o => $"{o.Slot}")
        );
    }

    [Fact]
    public void After_StepThatTookNoTimeInTheHistory_HasTheStepsAfterIt()
    {
        var instant = RunTimes.None.Stops.Add(new ResourceId(ResourceKind.Service, "web"), TimeSpan.Zero);
        var bench = new ForecastBench(Web) { Times = RunTimes.None with { Stops = instant } };

        var result = bench.Begin().After(new WhatIf.Commanded(new SetStandby(N1)));

        Assert.Equal(
            ["stop service:web n1", "stop ip:web n1", "start ip:web n2", "start service:web n2"],
            ForecastBench.Steps(result)
        );
    }

    [Fact]
    public void After_HistoryHasAllStarts_TheOutageOfADatabaseIsStillALowerBound()
    {
        var state = PredictedView.AfterStart(CmConfigReader.Read(WithPostgres).Definition!);
        var starts = state.Definition!.Resources.Select(r => KeyValuePair.Create(r.Id, TimeSpan.FromSeconds(1)));
        var times = RunTimes.None with { Starts = RunTimes.None.Starts.AddRange(starts) };

        var outages = new Forecast(state, PredictedView.Of(state, DateTimeOffset.UnixEpoch), times)
            .After(new WhatIf.NodeLost(N1))
            .Outages;

        Assert.False(Assert.Single(outages, o => o.Slot.Resource.Kind == ResourceKind.Postgres).IsExact);
    }

    [Fact]
    public void After_LossOfThePrimary_OnlyItsAddressStartsDuringThePromotion()
    {
        var state = PredictedView.AfterStart(CmConfigReader.Read(WithPostgres).Definition!);
        var promotion = RunTimes.None.Starts.Add(
            new ResourceId(ResourceKind.Postgres, "shop"),
            TimeSpan.FromSeconds(1)
        );
        var times = RunTimes.None with { Starts = promotion };

        var steps = new Forecast(state, PredictedView.Of(state, DateTimeOffset.UnixEpoch), times)
            .After(new WhatIf.NodeLost(N1))
            .Steps;

        Assert.Equal(
            ["ip:web after 0 s", "postgres:shop after 0 s", "service:web after 1 s"],
            steps.Select(s => $"{s.Slot.Resource} after {(s.At - steps[0].At).Seconds} s").Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public void After_StandbyWhileTheDatabaseIsWrittenTo_MovesItAlthoughItsTargetHasReportedLess()
    {
        var state = PredictedView.AfterStart(CmConfigReader.Read(WithPostgres).Definition!);
        var view = PredictedView.Of(state, DateTimeOffset.UnixEpoch);
        var primary = view.Reports[N1].Report;
        var ahead = primary with { Databases = [primary.Databases[0] with { End = new WalEnd(2, 4096) }] };
        view = view with { Reports = view.Reports.SetItem(N1, new HeardReport(ahead, IsFresh: true)) };

        var result = new Forecast(state, view, RunTimes.None).After(new WhatIf.Commanded(new SetStandby(N1)));

        Assert.All(result.Owners, owner => Assert.Equal("n2", owner.After?.Value));
    }

    [Fact]
    public void After_TargetOfAPlannedMoveDoesNotAnswer_TheFormerPrimaryContinuesWhenItsTimeIsOver()
    {
        var state = PredictedView.AfterStart(CmConfigReader.Read(WithPostgres).Definition!);
        var (database, n2) = (state.Databases["shop"], new NodeId("n2"));
        var move = new Switchover(state.Version, n2, database.Successors.Copies.First(c => ReplicaName.IsOn(n2, c)));
        state = state with
        {
            Databases = state.Databases.SetItem("shop", database with { Move = move, TakeoverAt = state.Version }),
        };
        var view = PredictedView.Of(state, DateTimeOffset.UnixEpoch);
        view = view with
        {
            Reports = view.Reports.SetItem(
                n2,
                new HeardReport(view.Reports[n2].Report with { Databases = [] }, IsFresh: true)
            ),
        };
        var forecast = new Forecast(state, view, RunTimes.None);

        var result = forecast.After(new WhatIf.Commanded(new Activate(N1)));

        Assert.Equal(
            (false, N1),
            (forecast.State.Databases["shop"].AwaitsPrimary, forecast.State.Databases["shop"].Last.Node)
        );
        Assert.Contains(result.Steps, s => s is { Kind: StepKind.Start, At.TotalSeconds: >= 5 } && s.Node == N1);
    }

    [Fact]
    public void After_StandbyThatEndsByItself_ShowsTheWayThereAndBack()
    {
        var lasts = TimeSpan.FromDays(2);
        var standby = new SetStandby(N1) { End = new WishEnd(DateTimeOffset.UnixEpoch, lasts) };

        var result = new ForecastBench(Web).Begin().After(new WhatIf.Commanded(standby));

        Assert.True(result.IsSettled);
        Assert.Equal(
            ["stop service:web n2", "stop ip:web n2", "start ip:web n1", "start service:web n1"],
            ForecastBench.Steps(result)[^4..]
        );
        Assert.Equal(lasts, result.Steps[^4].At);
    }

    [Fact]
    public void After_ResourceBroken_TriesAgainAndThenMovesItsGroup()
    {
        var result = new ForecastBench(Web)
            .Begin()
            .After(new WhatIf.ResourceBroken(new ResourceId(ResourceKind.Service, "web")));

        Assert.Equal(["start ip:web n2", "start service:web n2"], ForecastBench.Steps(result)[^2..]);
        Assert.Equal(2, result.Steps.Count(s => s.Fails));
        Assert.All(result.Outages, o => Assert.NotNull(o.Ends));
    }

    /// <summary>It has no <c>ensure_script</c>, and no <c>restart</c>.</summary>
    [Fact]
    public void After_ApplicationEnds_SaysThatNothingStartsItAgain()
    {
        var shop = Web.Replace(
                "[CM_GROUPS]",
                "[CM_APPLICATIONS]\nshop, root:root, start, stop\n[CM_GROUPS]",
                StringComparison.Ordinal
            )
            .Replace("node_groups = web", "node_groups = web\nnode_applications = shop", StringComparison.Ordinal);

        var result = new ForecastBench(shop)
            .Begin()
            .After(new WhatIf.ResourceBroken(new ResourceId(ResourceKind.Application, "shop")));

        Assert.Empty(result.Steps);
        Assert.Equal(
            "nothing starts application:shop@n1 again (restart in [CM_OPTIONS])",
            Assert.Single(result.Outages).Why
        );
    }

    /// <summary>The file no longer says how to stop it, and its node still has to.</summary>
    [Fact]
    public void After_ResourceLeavesTheFile_ShowsItsStop()
    {
        var file = Web.Replace(
                "[CM_GROUPS]",
                "shop, shop, /etc/drcm/resources/service.sh\n[CM_GROUPS]",
                StringComparison.Ordinal
            )
            .Replace("node_groups = web", "node_groups = web\nnode_services = shop", StringComparison.Ordinal);
        var bench = new ForecastBench(file);

        var result = bench.Begin().After(Applied(Web));

        Assert.Equal(["stop service:shop n1"], ForecastBench.Steps(result));
    }

    [Fact]
    public void After_AddressChanges_StopsTheOldOneAndStartsTheNewOne()
    {
        var result = new ForecastBench(Web)
            .Begin()
            .After(Applied(Web.Replace("192.0.2.50", "192.0.2.51", StringComparison.Ordinal)));

        Assert.True(result.IsSettled);
        Assert.Equal(
            ["stop service:web n1", "stop ip:web n1", "start ip:web n1", "start service:web n1"],
            ForecastBench.Steps(result)
        );
        Assert.Equal([true, false, false, true], result.Steps.Select(s => s.IsInPlace));
        Assert.All(result.Outages, o => Assert.NotNull(o.Ends));
    }

    [Fact]
    public void After_UnitOfAServiceChanges_StopsTheOldOneAndStartsTheNewOne()
    {
        var result = new ForecastBench(Web)
            .Begin()
            .After(Applied(Web.Replace("web, nginx,", "web, apache2,", StringComparison.Ordinal)));

        Assert.True(result.IsSettled);
        Assert.Equal(["stop service:web n1", "start service:web n1"], ForecastBench.Steps(result));
        Assert.All(result.Steps, s =>
            Assert.Equal((true, "its row in cm.cfg stands for another resource now"), (s.IsInPlace, s.Reason))
        );
    }

    [Theory]
    [InlineData(false, "start service:web n1")]
    [InlineData(true)]
    public void After_EndOfAMaintenance_StartsWhatSomebodyHadStopped(bool isStillOn, params string[] steps)
    {
        var bench = new ForecastBench(Web);
        bench.Cluster.Ask(new SwitchPartMaintenance(["group:web"], IsOn: true));
        bench.Cluster.Settle();
        var view = bench.Cluster.View();
        var heard = view.Reports[N1];
        var stopped = heard.Report.Slots.Select(s =>
            s.Slot.Resource.Kind != ResourceKind.Service
                ? s
                : s with
                {
                    Phase = RunPhase.Starting,
                    Halt = new Halt(HaltCause.ByHand, ""),
                }
        );
        view = view with
        {
            Reports = view.Reports.SetItem(N1, heard with { Report = heard.Report with { Slots = [.. stopped] } }),
        };

        var result = new Forecast(bench.Cluster.State, view, RunTimes.None).After(
            new WhatIf.Commanded(isStillOn ? new SetStandby(N1) : new SwitchPartMaintenance(["group:web"], IsOn: false))
        );

        Assert.Empty(result.Refusals);
        Assert.True(result.IsSettled);
        Assert.Equal(steps, ForecastBench.Steps(result));
    }

    private static WhatIf.Commanded Applied(string file) =>
        new(new Configure(CanonicalText.Render(CmConfigReader.Read(file).Definition!)));

    [Fact]
    public void After_LossOfTwoVotersOfThree_SaysThatNobodyDecides()
    {
        var forecast = new ForecastBench(Web).Begin();
        forecast.After(new WhatIf.NodeLost(new NodeId("n3")));
        var result = forecast.After(new WhatIf.NodeLost(new NodeId("n2")));

        Assert.False(result.HasQuorum);
        Assert.Equal(["stop ip:web n1"], ForecastBench.Steps(result));
        var outage = Assert.Single(result.Outages);
        Assert.Equal((null, "no majority of the voters is left"), (outage.Ends, outage.Why));
    }

    /// <summary>Somebody else's standby ends in two days. That is no consequence of a stop.</summary>
    [Fact]
    public void After_CommandBesideAWishThatEnds_ShowsOnlyWhatTheCommandDoes()
    {
        var bench = new ForecastBench(Web);
        bench.Cluster.Ask(new SetStandby(N1) { End = new WishEnd(DateTimeOffset.UnixEpoch, TimeSpan.FromDays(2)) });
        bench.Cluster.Settle();
        var stop = new SwitchSlot(new SlotId(new ResourceId(ResourceKind.Service, "web"), N1), SwitchKind.Stop);

        Assert.Equal(["stop service:web n2"], ForecastBench.Steps(bench.Begin().After(new WhatIf.Commanded(stop))));
        Assert.Contains(
            "start ip:web n1",
            ForecastBench.Steps(bench.Begin().After(new WhatIf.NodeLost(new NodeId("n3"))))
        );
    }

    [Fact]
    public void AfterStart_OfAFile_RunsEverythingAtHome()
    {
        var state = PredictedView.AfterStart(CmConfigReader.Read(Web).Definition!);

        Assert.All(state.Slots.Values, s => Assert.Equal((SlotPhase.Started, s.Id.Home), (s.Phase, s.Owner)));
    }

    [Fact]
    public void After_LossOfThePrimary_AStandbyTakesOverWithItsAddress()
    {
        var state = PredictedView.AfterStart(CmConfigReader.Read(WithPostgres).Definition!);

        Assert.All(state.Slots.Values, s => Assert.Equal((SlotPhase.Started, N1), (s.Phase, s.Owner)));
        Assert.Equal(["start postgres:shop n2", "start ip:web n2", "start service:web n2"], StepsWithoutN1(state));
    }

    /// <summary>The state of a running cluster names its copies, but has no reports about them.</summary>
    [Theory]
    [InlineData("n2_5e0c91aa", true)]
    [InlineData("n22_5e0c91aa", false)]
    public void After_LossOfThePrimaryOfARunningCluster_TakesOverWithACopyThatMayReplaceIt(
        string successor,
        bool takesOver
    )
    {
        var state = PredictedView.AfterStart(CmConfigReader.Read(WithPostgres).Definition!);
        var list = SyncList.Of([successor], 1);
        state = state with
        {
            Databases = state.Databases.SetItem(
                "shop",
                state.Databases["shop"] with
                {
                    List = list,
                    Successors = list,
                }
            ),
        };

        Assert.Equal(takesOver, StepsWithoutN1(state).Contains("start postgres:shop n2"));
    }

    /// <summary>No fence device is needed. The lost node may own the disk again when it has all writes.</summary>
    [Fact]
    public void After_OwnerOfADrbdDiskIsLostTwice_TheOtherNodeTakesOverTwice()
    {
        var state = PredictedView.AfterStart(CmConfigReader.Read(WithDrbd).Definition!);
        var forecast = new Forecast(state, PredictedView.Of(state, DateTimeOffset.UnixEpoch), RunTimes.None);

        string[] takeover = ["start filesystem:data n2", "start ip:web n2", "start service:web n2"];
        Assert.Equal(takeover, ForecastBench.Steps(forecast.After(new WhatIf.NodeLost(N1))));
        Assert.Equal("start service:web n1", ForecastBench.Steps(forecast.After(new WhatIf.NodeBack(N1)))[^1]);
        Assert.Equal(takeover, ForecastBench.Steps(forecast.After(new WhatIf.NodeLost(N1))));
    }

    [Fact]
    public void After_RestartOfADiskWhoseOnlyCurrentCopyIsNotConnected_StartsItAgain()
    {
        var state = PredictedView.AfterStart(CmConfigReader.Read(WithDrbd).Definition!);
        var disk = state.Disks.Values.Single();
        disk = disk with { Outdated = disk.Outdated.SetItem(new NodeId("n2"), state.Version) };
        state = state with { Disks = state.Disks.SetItem(disk.Name, disk) };
        var view = PredictedView.Of(state, DateTimeOffset.UnixEpoch);
        var alone = view.Reports[N1].Report with
        {
            Disks = [new DiskReport(disk.Name, "UpToDate", "StandAlone")],
            Unfit = [new UnfitReport(DiskSource.NameOf(disk.Name), "it is StandAlone")],
        };
        view = view with { Reports = view.Reports.SetItem(N1, new HeardReport(alone, IsFresh: true)) };
        var slot = Topology.Of(state.Definition!).Disks[0].Id;

        var result = new Forecast(state, view, RunTimes.None).After(
            new WhatIf.Commanded(new SwitchSlot(slot, SwitchKind.Restart))
        );

        Assert.Contains("start filesystem:data n1", ForecastBench.Steps(result));
    }

    [Fact]
    public void After_LossOfTheOnlyNodeWithAllWrites_DrbdDiskWaitsForIt()
    {
        var state = PredictedView.AfterStart(CmConfigReader.Read(WithDrbd).Definition!);
        var forecast = new Forecast(state, PredictedView.Of(state, DateTimeOffset.UnixEpoch), RunTimes.None);

        forecast.After(new WhatIf.NodeLost(new NodeId("n2")));
        forecast.After(new WhatIf.NodeLost(N1));
        var result = forecast.After(new WhatIf.NodeBack(new NodeId("n2")));

        Assert.DoesNotContain("start filesystem:data n2", ForecastBench.Steps(result));
    }

    [Fact]
    public void After_LossOfTheOwner_StartsOnTheBackupWhenTheOwnerCountsAsDead()
    {
        var bench = new ForecastBench(Web);
        var result = bench.Begin().After(new WhatIf.NodeLost(N1));

        Assert.Equal(["start ip:web n2", "start service:web n2"], ForecastBench.Steps(result));
        Assert.Equal(bench.Cluster.State.Definition!.Timing.DeadAfter, result.Steps[0].At);
    }

    [Fact]
    public void After_BackupLacksTheNetworkOfTheAddress_OnlyEarlierMembersStartThere()
    {
        var text = WithPostgres.Replace(", 24, eth0, /etc/drcm/resources/ipv4addr.sh", "", StringComparison.Ordinal);
        var state = PredictedView.AfterStart(CmConfigReader.Read(text).Definition!);
        var (view, n2) = (PredictedView.Of(state, DateTimeOffset.UnixEpoch), new NodeId("n2"));
        var routed = view.Reports[n2].Report with { Links = [new LinkReport("auto:192.0.2.50", LinkFault.Missing)] };
        view = view with { Reports = view.Reports.SetItem(n2, new HeardReport(routed, IsFresh: true)) };

        var result = new Forecast(state, view, RunTimes.None).After(new WhatIf.NodeLost(N1));

        Assert.True(result.IsSettled);
        Assert.Equal(["start postgres:shop n2"], ForecastBench.Steps(result));
        const string why =
            "n2 has no address in the network of 192.0.2.50; give n2 such an address or, at a routed site, "
            + "write one address for each network in [CM_IPADDRS]: '192.0.2.50|ADDRESS'";
        Assert.Equal([why, why], result.Outages.Where(o => o.Ends is null).Select(o => o.Why));
    }

    private static string[] StepsWithoutN1(ClusterState state) =>
        ForecastBench.Steps(
            new Forecast(state, PredictedView.Of(state, DateTimeOffset.UnixEpoch), RunTimes.None).After(
                new WhatIf.NodeLost(N1)
            )
        );
}
