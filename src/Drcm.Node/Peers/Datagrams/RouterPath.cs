using System.Net.Sockets;
using Drcm.Node.Host.Network;

namespace Drcm.Node.Peers.Datagrams;

/// <summary>A further path between two nodes that do not reach each other directly: through the router that both use as
/// an arbitrator. If the router forwards the frames, both nodes learn that the other is running, and neither takes the
/// other's resources over. Used only on the loop's thread.</summary>
/// <param name="ways">Returns the arbitrators on segments of this host.</param>
internal sealed class RouterPath(Func<ImmutableArray<RouterWay>> ways) : IDisposable
{
    private readonly Dictionary<uint, PacketSocket> _sockets = [];

    /// <summary>Sends a datagram once to each address of the peer that is on the segment of a router. A datagram that
    /// cannot be sent is lost.</summary>
    public void Send(IReadOnlyList<IPEndPoint> peer, ReadOnlySpan<byte> datagram)
    {
        if (datagram.Length > RouterFrame.DatagramBytesMax)
            return;
        foreach (var way in ways())
        {
            foreach (var endPoint in peer)
            {
                if (
                    endPoint.AddressFamily == AddressFamily.InterNetwork
                    && FoundRoute.Of(endPoint.Address) is { IsOnLink: true } route
                    && route.Link == way.Link
                )
                    Send(way, RouterFrame.Of(way, endPoint, SourcePort(endPoint.Port), datagram));
            }
        }
    }

    /// <summary>Differs from the port of the sockets. By this, the receiver recognises the path.</summary>
    public static int SourcePort(int udpPort) => udpPort ^ 1;

    public void Dispose()
    {
        foreach (var socket in _sockets.Values)
            socket.Dispose();
        _sockets.Clear();
    }

    private void Send(RouterWay way, byte[] frame)
    {
        try
        {
            if (!_sockets.TryGetValue(way.Link, out var socket))
                _sockets[way.Link] = socket = PacketSocket.Open(NetlinkAddresses.NameOfLink(way.Link));
            socket.Send(frame);
        }
        catch (IOException)
        {
            // The link is down, or the interface has been replaced.
            if (_sockets.Remove(way.Link, out var gone))
                gone.Dispose();
        }
    }
}
