using System.Net.Sockets;
using Drcm.Consensus.Transport;

namespace Drcm.Consensus.Tests.Transport;

public sealed class SocketSetupTests
{
    private const int TcpMaxSegmentOption = 2;

    [Theory]
    [InlineData("192.0.2.1", true)]
    [InlineData("127.0.0.1", false)]
    public async Task LimitSegments_PeerIsAnotherHost_BothEndsSendSmallPackets(string peer, bool isLimited)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

        SocketSetup.LimitSegments(client, IPAddress.Parse(peer));
        await client.ConnectAsync(listener.LocalEndpoint, TestContext.Current.CancellationToken);
        using var server = await listener.AcceptSocketAsync(TestContext.Current.CancellationToken);

        Assert.Equal((isLimited, isLimited), (SegmentBytes(client) <= 1220, SegmentBytes(server) <= 1220));
    }

    private static int SegmentBytes(Socket socket)
    {
        Span<byte> value = stackalloc byte[sizeof(int)];
        _ = socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpMaxSegmentOption, value);
        return BitConverter.ToInt32(value);
    }
}
