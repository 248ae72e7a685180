using System.Net.Sockets;

namespace Drcm.Consensus.Transport;

/// <summary>How every socket between members is set up.</summary>
internal static class SocketSetup
{
    /// <summary>TCP_USER_TIMEOUT of Linux: data that stays unacknowledged for this long means that the peer's host is
    /// gone.</summary>
    private const int TcpUserTimeoutOption = 18;

    /// <summary>The shortest user timeout, which lets TCP resend a lost packet once.</summary>
    private const int UserTimeoutLeastMs = 400;

    /// <summary>TCP_MAXSEG of Linux. If it is set before connecting, it applies to both directions.</summary>
    private const int TcpMaxSegmentOption = 2;

    /// <summary>Fits into a packet of 1,280 bytes, which every link with IPv6 has to carry.</summary>
    private const int SegmentBytesMax = 1220;

    private const int KeepAliveIdleSeconds = 1;
    private const int KeepAliveIntervalSeconds = 1;
    private const int KeepAliveProbes = 2;

    public static void Apply(Socket socket, TimeSpan userTimeout)
    {
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveIdleSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveIntervalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveProbes);
        if (OperatingSystem.IsLinux())
        {
            Span<byte> milliseconds = stackalloc byte[sizeof(int)];
            BitConverter.TryWriteBytes(milliseconds, Math.Max(UserTimeoutLeastMs, (int)userTimeout.TotalMilliseconds));
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpUserTimeoutOption, milliseconds);
        }
    }

    /// <summary>Keeps packets small, because a tunnel between sites may drop large ones silently. Keep-alives would
    /// still pass, so the leader would stay, and the nodes behind the tunnel would lose their leases by O7.</summary>
    public static void LimitSegments(Socket socket, IPAddress remote)
    {
        if (OperatingSystem.IsLinux() && !IPAddress.IsLoopback(remote))
        {
            var bytes = BitConverter.GetBytes(SegmentBytesMax);
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpMaxSegmentOption, bytes);
        }
    }

    /// <summary>Binds the socket to the address. If the host does not have the address now, the system chooses another
    /// one.</summary>
    private static void BindIfThere(Socket socket, IPAddress localAddress)
    {
        try
        {
            socket.Bind(new IPEndPoint(localAddress, 0));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressNotAvailable) { }
    }

    /// <summary>Connects from <paramref name="localAddress"/>. If that is null, the system chooses the local
    /// address.</summary>
    public static async ValueTask<Socket> ConnectAsync(
        IPEndPoint remote,
        IPAddress? localAddress,
        TimeSpan userTimeout,
        CancellationToken cancellationToken
    )
    {
        var socket = new Socket(remote.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            Apply(socket, userTimeout);
            LimitSegments(socket, remote.Address);
            if (localAddress is not null && localAddress.AddressFamily == remote.AddressFamily)
            {
                BindIfThere(socket, localAddress);
            }

            await socket.ConnectAsync(remote, cancellationToken);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
