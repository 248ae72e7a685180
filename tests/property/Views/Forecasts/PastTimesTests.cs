using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Forecasts;
using Xunit;

namespace Drcm.Property.Tests.Views.Forecasts;

public sealed class PastTimesTests
{
    private static readonly SlotId Ip = new(new ResourceId(ResourceKind.Ip, "web"), new NodeId("n1"));
    private static readonly SlotId Service = new(new ResourceId(ResourceKind.Service, "web"), new NodeId("n1"));

    [Fact]
    public void Result_MemberThatWaitedForTheOneBefore_CountsFromThere()
    {
        var times = After(
            ("slot.assigned", Ip, 0),
            ("slot.assigned", Service, 0),
            ("resource.started", Ip, 200),
            ("resource.started", Service, 1200),
            ("slot.revoked", Ip, 10_000),
            ("slot.revoked", Service, 10_000),
            ("resource.stopped", Service, 13_000),
            ("resource.stopped", Ip, 13_100)
        );

        Assert.Equal(TimeSpan.FromSeconds(1), times.Of(Service.Resource, StepKind.Start));
        Assert.Equal(TimeSpan.FromMilliseconds(100), times.Of(Ip.Resource, StepKind.Stop));
        Assert.Null(times.Of(new ResourceId(ResourceKind.Cron, "web"), StepKind.Start));
    }

    [Fact]
    public void Result_FirstStartOfADatabase_DoesNotCount()
    {
        var database = new SlotId(new ResourceId(ResourceKind.Postgres, "shop"), new NodeId("n1"));

        var times = After(
            ("slot.assigned", database, 0),
            ("resource.started", database, 1900),
            ("slot.assigned", database, 10_000),
            ("resource.started", database, 10_200)
        );

        Assert.Equal(TimeSpan.FromMilliseconds(200), times.Of(database.Resource, StepKind.Start));
    }

    [Fact]
    public void Result_StopAndStartOfAllServers_DoNotCount()
    {
        var database = new SlotId(new ResourceId(ResourceKind.Postgres, "shop"), new NodeId("n1"));

        var times = After(
            ("resource.started", database, 0),
            ("slot.revoked", database, 10_000),
            ("resource.stopped", database, 14_000),
            ("database.started", database, 20_000),
            ("slot.assigned", database, 20_000),
            ("resource.started", database, 26_000)
        );

        Assert.Null(times.Of(database.Resource, StepKind.Stop));
        Assert.Null(times.Of(database.Resource, StepKind.Start));
    }

    [Fact]
    public void Result_AddressThatOutlastedItsDatabase_CountsFromThere()
    {
        var database = new SlotId(new ResourceId(ResourceKind.Postgres, "shop"), new NodeId("n1"));
        var address = new SlotId(new ResourceId(ResourceKind.Ip, "shop"), new NodeId("n1"));

        var times = After(
            ("slot.revoked", database, 0),
            ("slot.revoked", address, 0),
            ("resource.stopped", database, 10_300),
            ("resource.stopped", address, 10_320)
        );

        Assert.Equal(TimeSpan.FromMilliseconds(10_300), times.Of(database.Resource, StepKind.Stop));
        Assert.Equal(TimeSpan.FromMilliseconds(20), times.Of(address.Resource, StepKind.Stop));
    }

    /// <summary>A stop that hung until somebody killed the program says nothing about the next one.</summary>
    [Fact]
    public void Result_StepThatFailedFirst_DoesNotCount()
    {
        var times = After(
            ("slot.assigned", Service, 0),
            ("resource.failed", Service, 300),
            ("resource.started", Service, 9_000),
            ("slot.revoked", Service, 10_000),
            ("resource.unknown", Service, 40_000),
            ("resource.stopped", Service, 73_000)
        );

        Assert.Null(times.Of(Service.Resource, StepKind.Start));
        Assert.Null(times.Of(Service.Resource, StepKind.Stop));
    }

    private static RunTimes After(params (string Name, SlotId Slot, int At)[] events)
    {
        var past = new PastTimes(
            Topology.Of(
                CmConfigReader
                    .Read(
                        """
                        [CM_SERVER]
                        [CM_IPADDRS]
                        web, 192.0.2.50, 24, eth0, /x/ip.sh
                        shop, 192.0.2.51, 24, eth0, /x/ip.sh
                        [CM_SERVICES]
                        web, nginx, /x/service.sh
                        pool, pgbouncer, /x/service.sh
                        [CM_POSTGRES]
                        shop, 17/main
                        [CM_GROUPS]
                        web, ip:web, service:web
                        shop, postgres:shop, service:pool, ip:shop
                        [CM_NODE]
                        nodename = n1
                        hostname = a
                        keep_alive_ip = 192.0.2.1
                        node_groups = web, shop
                        """
                    )
                    .Definition!
            )
        );
        foreach (var (name, slot, at) in events)
        {
            if (name.StartsWith("database.", StringComparison.Ordinal))
                past.Add(name, slot.Resource);
            else
                past.Add(name, slot, DateTimeOffset.UnixEpoch.AddMilliseconds(at));
        }
        return past.Result();
    }
}
