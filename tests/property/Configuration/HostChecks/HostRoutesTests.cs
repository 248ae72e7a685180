using Drcm.Cli.Configuration;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Configuration.HostChecks;

/// <summary>Routes of a host to the other node of a pair, and to the arbitrator.</summary>
public sealed class HostRoutesTests
{
    /// <summary>192.0.2.0/24 on eth0 with its default gateway .1, 198.51.100.0/30 on eth1.</summary>
    private const string Routes =
        "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n"
        + "eth0\t00000000\t010200C0\t0003\t0\t0\t0\t00000000\t0\t0\t0\n"
        + "eth0\t000200C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0\n"
        + "eth1\t006433C6\t00000000\t0001\t0\t0\t0\tFCFFFFFF\t0\t0\t0\n";

    [Theory]
    [InlineData("192.0.2.9", "eth0")]
    [InlineData("198.51.100.2", "eth1")]
    [InlineData("198.51.100.5", "eth0")]
    [InlineData("2001:db8::1", "")]
    public void DeviceTo_LongestMatch(string address, string device) =>
        Assert.Equal(device, HostRoutes.DeviceTo(address, Routes));

    [Fact]
    public void Check_KeepAlivesOverACableAlone_ASecondAddressIsAdvised()
    {
        var definition = CmConfigReader.Read(Text("198.51.100.1", "198.51.100.2")).Definition!;
        var host = new FakeHost().WithText(DefaultGateway.RoutesV4Path, Routes);

        Assert.Equal(
            [
                "n1 has keep-alives by eth1 alone, and the arbitrator is reached by eth0: when eth1 is cut, "
                    + "nothing can be moved until it is back",
                "n2 has keep-alives by eth1 alone, and the arbitrator is reached by eth0: when eth1 is cut, "
                    + "nothing can be moved until it is back",
            ],
            Arbitrators.Check(definition, host).Select(d => d.What)
        );
        Assert.Empty(
            Arbitrators.Check(
                CmConfigReader.Read(Text("198.51.100.1, 192.0.2.11", "198.51.100.2, 192.0.2.12")).Definition!,
                host
            )
        );
    }

    [Fact]
    public void Summary_PairWithoutGatewayOrArbitrator_PromisesNoTakeover()
    {
        var definition = CmConfigReader.Read(Text("192.0.2.11", "192.0.2.12")).Definition!;

        var routed = SummaryReport.Of(definition, [], new FakeHost().WithText(DefaultGateway.RoutesV4Path, Routes));
        var unrouted = SummaryReport.Of(definition, [], new FakeHost().WithText(DefaultGateway.RoutesV4Path, ""));

        Assert.EndsWith("while it can reach the default gateway", routed.Survives[0], StringComparison.Ordinal);
        Assert.NotEmpty(routed.WorstLoss);
        Assert.Equal("a resource that fails on one node, but not the loss of a host", unrouted.Survives[0]);
        Assert.StartsWith("the loss of n1 or n2", unrouted.StopsFor[0], StringComparison.Ordinal);
        Assert.Empty(unrouted.WorstLoss);
    }

    private static string Text(string first, string second) =>
        $"""
            [CM_SERVER]
            [CM_SERVICES]
            web, web, service.sh
            [CM_NODE]
            nodename = n1
            hostname = h1
            keep_alive_ip = {first}
            node_services = web
            [CM_NODE]
            nodename = n2
            hostname = h2
            keep_alive_ip = {second}
            node_backup_services = n1:web
            """;
}
