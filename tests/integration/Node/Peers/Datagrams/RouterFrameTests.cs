using Drcm.Node.Peers.Datagrams;
using Xunit;

namespace Drcm.Integration.Tests.Node.Peers.Datagrams;

public sealed class RouterFrameTests
{
    [Fact]
    public void Of_ADatagram_GoesToTheRouterAndIsAddressedToThePeer()
    {
        var way = new RouterWay(2, IPAddress.Parse("10.88.0.11"), [2, 0, 0, 0x88, 0, 11], [2, 0, 0, 0x88, 0, 1]);
        var frame = RouterFrame.Of(way, new IPEndPoint(IPAddress.Parse("10.88.0.12"), 53897), 53896, [0xab, 0xcd]);
        Assert.Equal(
            "020000880001"
                + "02000088000B"
                + "0800"
                + "4500001E0000000008119E09"
                + "0A58000B"
                + "0A58000C"
                + "D288"
                + "D289"
                + "000A"
                + "0000"
                + "ABCD",
            Convert.ToHexString(frame)
        );
    }
}
