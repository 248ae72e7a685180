using Drcm.StateMachine.Configuration.Model;
using Xunit;

namespace Drcm.Property.Tests.Configuration.HostChecks;

public sealed class DefaultGatewayTests
{
    private const string Head = "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n";
    private const string Local = "eth0\t000AA8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0\n";
    private const string V6 =
        "fe800000000000000000000000000000 40 00000000000000000000000000000000 00 00000000000000000000000000000000 "
        + "00000100 00000001 00000000 00000001     eth0\n"
        + "00000000000000000000000000000000 00 00000000000000000000000000000000 00 fe800000000000000000000000000001 "
        + "00000400 00000003 00000000 00000003     eth0\n"
        + "00000000000000000000000000000000 00 00000000000000000000000000000000 00 00000000000000000000000000000000 "
        + "ffffffff 00000001 00000000 00200200       lo\n";

    [Theory]
    [InlineData("", "", "")]
    [InlineData(Local, "", "")]
    [InlineData(Local + "eth0\t00000000\t010AA8C0\t0003\t0\t0\t100\t00000000\t0\t0\t0\n", V6, "192.168.10.1 on eth0")]
    [InlineData(
        "eth0\t00000000\t010AA8C0\t0003\t0\t0\t100\t00000000\t0\t0\t0\n"
            + "eth1\t00000000\t0100000A\t0003\t0\t0\t50\t00000000\t0\t0\t0\n",
        "",
        "10.0.0.1 on eth1"
    )]
    [InlineData("eth0\t00000000\t010AA8C0\t0203\t0\t0\t0\t00000000\t0\t0\t0\n", "", "")]
    [InlineData("eth0\t00000000\tgarbage\t0003\t0\t0\t0\t00000000\t0\t0\t0\nx\n\t\t\t\t\t\t\t\n", "0 00 0\n", "")]
    [InlineData("ppp0\t00000000\t00000000\t0001\t0\t0\t0\t00000000\t0\t0\t0\n", V6, "fe80::1 on eth0")]
    public void Of_TablesOfTheKernel_LeastMetricIpV4First(string v4, string v6, string expected) =>
        Assert.Equal(expected, string.Join(", ", DefaultGateway.Of(Head + v4, v6)));

    [Fact]
    public void Of_UnreadableTables_None() => Assert.Empty(DefaultGateway.Of(null, null));
}
