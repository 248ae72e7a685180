using System.Net.Sockets;

namespace Drcm.Integration.Tests.Releases.Upgrades;

/// <summary>Simulates a host with the DataReel Cluster Manager: it sends keep-alives, and acknowledges every datagram
/// in the original's format. It is written from the layout of the datagrams alone.</summary>
internal sealed class OriginalHost : IDisposable
{
    private const int Bytes = 56;
    private const int CommandAt = 12;
    private const byte Acknowledged = 1;
    private const byte KeepAlive = 3;

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly Thread _answering;

    /// <param name="own">Address of the host, and the port of the cluster.</param>
    public OriginalHost(IPEndPoint own)
    {
        _socket.Bind(own);
        _answering = new Thread(Answer) { IsBackground = true };
        _answering.Start();
    }

    /// <summary>Sends a keep-alive from another port, as the original does. The original takes any answer as a sign of
    /// life.</summary>
    /// <param name="hash">SHA-1 of the auth key in hex.</param>
    public void Send(IPEndPoint to, string hash)
    {
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        client.Bind(new IPEndPoint(((IPEndPoint)_socket.LocalEndPoint!).Address, 0));
        client.SendTo(
            [
                0xfe,
                0xfe,
                0x10,
                0x10,
                0,
                0,
                0,
                0,
                0xdc,
                0x05,
                0,
                0,
                KeepAlive,
                0,
                0,
                0,
                .. Encoding.ASCII.GetBytes(hash),
            ],
            to
        );
    }

    public void Dispose()
    {
        _socket.Dispose();
        _answering.Join();
    }

    private void Answer()
    {
        var buffer = new byte[2048];
        EndPoint from = new IPEndPoint(IPAddress.Any, 0);
        try
        {
            while (true)
            {
                var count = _socket.ReceiveFrom(buffer, ref from);
                if (count != Bytes || buffer[0] != 0xfe)
                    continue;
                buffer[CommandAt] = Acknowledged;
                _socket.SendTo(buffer.AsSpan(0, count), from);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The socket was disposed.
        }
    }
}
