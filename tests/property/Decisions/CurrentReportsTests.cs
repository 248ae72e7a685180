using Drcm.Property.Tests.Views.Forecasts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Decisions;

public sealed class CurrentReportsTests
{
    private const string Web = """
        [CM_SERVER]
        [CM_SERVICES]
        web, nginx, /etc/drcm/resources/service.sh
        [CM_NODE]
        nodename = n1
        hostname = a
        keep_alive_ip = 192.0.2.1
        node_services = web
        """;

    /// <summary>In the log, a slot stays started while its owner restarts it, for example because its row has
    /// changed. It does not serve anybody while it stops, nor while it starts.</summary>
    [Theory]
    [InlineData(RunPhase.Started, false)]
    [InlineData(RunPhase.Stopping, true)]
    [InlineData(RunPhase.Starting, true)]
    public void OfSlots_StartedSlot_ListsItWhileItsOwnerRestartsIt(RunPhase phase, bool isListed)
    {
        var cluster = new ForecastBench(Web).Cluster;
        var (id, heard) = Assert.Single(cluster.View().Reports);
        var report = heard.Report with { Slots = [.. heard.Report.Slots.Select(s => s with { Phase = phase })] };

        var listed = CurrentReports.OfSlots(
            cluster.State,
            ImmutableSortedDictionary<NodeId, HeardReport>.Empty.Add(id, heard with { Report = report })
        );

        Assert.Equal(SlotPhase.Started, Assert.Single(cluster.State.Slots.Values).Phase);
        Assert.Equal(isListed, listed.Count == 1);
    }
}
