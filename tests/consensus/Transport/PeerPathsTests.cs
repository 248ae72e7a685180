using System.Net.Sockets;
using Drcm.Consensus.Transport;
using Xunit;

namespace Drcm.Consensus.Tests.Transport;

public sealed class PeerPathsTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private static Socket Listen(string address)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Parse(address), 0));
        socket.Listen();
        return socket;
    }

    [Fact]
    public async Task ConnectAsync_MainAddressRefuses_TheOtherOneIsReached()
    {
        using var other = Listen("127.0.0.3");
        var at = (IPEndPoint)other.LocalEndPoint!;
        var main = new IPEndPoint(IPAddress.Parse("127.0.0.2"), at.Port);
        var paths = new PeerPaths();
        await Assert.ThrowsAsync<SocketException>(async () => await paths.ConnectAsync(main, null, Timeout, Test));
        paths.Set([new(main, [at])]);
        using var socket = await paths.ConnectAsync(main, IPAddress.Parse("127.0.0.1"), Timeout, Test);
        Assert.Equal(at, socket.RemoteEndPoint);

        // The main address works again, but the address that was used last is still tried first.
        using var back = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        back.Bind(main);
        back.Listen();
        using var again = await paths.ConnectAsync(main, null, Timeout, Test);
        Assert.Equal(at, again.RemoteEndPoint);
    }

    [Fact]
    public async Task ConnectAsync_NobodyThere_SaysWhatTheMainAddressSaid()
    {
        var main = new IPEndPoint(IPAddress.Parse("127.0.0.2"), 1);
        var paths = new PeerPaths();
        paths.Set([new(main, [new IPEndPoint(IPAddress.Parse("127.0.0.3"), 1)])]);
        var refused = await Assert.ThrowsAsync<SocketException>(async () =>
            await paths.ConnectAsync(main, null, Timeout, Test)
        );
        Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);
    }
}
