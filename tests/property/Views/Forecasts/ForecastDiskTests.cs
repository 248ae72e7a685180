using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Forecasts;
using Xunit;

namespace Drcm.Property.Tests.Views.Forecasts;

/// <summary>A DRBD resource moves as soon as its owner counts as dead, but only to a copy that has every
/// write.</summary>
public sealed class ForecastDiskTests
{
    private const string Pair = """
        [CM_SERVER]
        [CM_FILESYSTEMS]
        data, drbd:r0, /srv/data, /nfs.sh --type ext4
        [CM_SERVICES]
        db, postgresql, /service.sh
        [CM_OPTIONS]
        service:db, with=filesystem:data, exclusive=yes
        [CM_NODE]
        nodename = n1
        hostname = a
        keep_alive_ip = 192.0.2.1
        node_filesystems = data
        node_services = db
        [CM_NODE]
        nodename = n2
        hostname = b
        keep_alive_ip = 192.0.2.2
        node_backup_filesystems = n1:data
        node_backup_services = n1:db

        """;

    private const string Witnesses = """
        [CM_NODE]
        nodename = n3
        hostname = c
        keep_alive_ip = 192.0.2.3
        witness = 1
        [CM_NODE]
        nodename = n4
        hostname = d
        keep_alive_ip = 192.0.2.4
        witness = 1
        [CM_NODE]
        nodename = n5
        hostname = e
        keep_alive_ip = 192.0.2.5
        witness = 1
        """;

    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");

    private static readonly string[] TakeOver = ["start filesystem:data n2", "start service:db n2"];

    [Fact]
    public void After_LossOfTheOwner_TheOtherCopyTakesOverWithoutFencing()
    {
        var cluster = Begin();
        var result = cluster.After(new WhatIf.NodeLost(N1));

        Assert.Equal(TakeOver, ForecastBench.Steps(result));
        Assert.Equal(cluster.State.Definition!.Timing.DeadAfter, result.Steps[0].At);
        Assert.All(result.Outages, o => Assert.NotNull(o.Ends));
    }

    [Fact]
    public void After_ReturnOfTheOwner_ItGoesHomeWhenItsCopyIsComplete()
    {
        var cluster = Begin();
        cluster.After(new WhatIf.NodeLost(N1));

        Assert.Equal(
            ["stop service:db n2", "stop filesystem:data n2", "start filesystem:data n1", "start service:db n1"],
            ForecastBench.Steps(cluster.After(new WhatIf.NodeBack(N1)))
        );
    }

    [Fact]
    public void After_LossOfThePeerAndThenOfTheOwner_TheOlderCopyStaysUnused()
    {
        var cluster = Begin();
        cluster.After(new WhatIf.NodeLost(N2));
        cluster.After(new WhatIf.NodeLost(N1));
        var result = cluster.After(new WhatIf.NodeBack(N2));

        Assert.Empty(result.Steps);
        Assert.Equal(
            SlotPhase.Unknown,
            cluster.State.Slots.Values.Single(s => s.Id.Resource.Kind == ResourceKind.Filesystem).Phase
        );
    }

    [Fact]
    public void After_StandbyOfTheOwnerWhileTheOtherCopyIsOutdated_NothingMoves()
    {
        var state = PredictedView.AfterStart(Read());
        state = state with
        {
            Disks = state.Disks.SetItem(
                "r0",
                state.Disks["r0"] with
                {
                    Outdated = state.Disks["r0"].Outdated.Add(N2, state.Version),
                }
            ),
        };

        var result = new Forecast(state, PredictedView.Of(state, DateTimeOffset.UnixEpoch), RunTimes.None).After(
            new WhatIf.Commanded(new SetStandby(N1))
        );

        Assert.Empty(result.Steps);
    }

    [Fact]
    public void After_AcceptedLossOfACopyThatDrbdHasMarked_ThatCopyTakesOver()
    {
        var state = PredictedView.AfterStart(Read());
        var marked = state.Nodes[N2] with
        {
            Unfit = Unfitness.None.Add("drbd:r0", new Unfitness(DiskReport.Marked("r0"), default)),
        };
        state = state with { Nodes = state.Nodes.SetItem(N2, marked) };
        var cluster = new Forecast(state, PredictedView.Of(state, DateTimeOffset.UnixEpoch), RunTimes.None);

        Assert.Empty(cluster.After(new WhatIf.NodeLost(N1)).Steps);
        Assert.Equal(TakeOver, ForecastBench.Steps(cluster.After(new WhatIf.Commanded(new AcceptLoss("r0", N2)))));
    }

    /// <summary>DRBD there has no handler, so the log does not know which copy is current.</summary>
    [Fact]
    public void After_LossOfAnOwnerThatDoesNotAskTheLog_WaitsForFencing()
    {
        var state = PredictedView.AfterStart(Read());
        state = state with { Disks = state.Disks.Clear() };

        var result = new Forecast(state, PredictedView.Of(state, DateTimeOffset.UnixEpoch), RunTimes.None).After(
            new WhatIf.NodeLost(N1)
        );

        Assert.Empty(result.Steps);
        Assert.All(result.Outages, o => Assert.Null(o.Ends));
    }

    private static Forecast Begin()
    {
        var state = PredictedView.AfterStart(Read());
        return new Forecast(state, PredictedView.Of(state, DateTimeOffset.UnixEpoch), RunTimes.None);
    }

    private static ClusterDefinition Read() => CmConfigReader.Read(Pair + Witnesses).Definition!;
}
