using System.Net.Sockets;

namespace Drcm.Consensus.Transport;

/// <summary>Lets sockets use an address that is not on this host yet, because a network card or its driver starts late.
/// They work as soon as the host has the address.</summary>
public static class LateAddress
{
    private const int Ip = 0;
    private const int IpFreeBind = 15;
    private const int IpV6 = 41;
    private const int IpV6FreeBind = 78;

    /// <summary>Has to be called before the socket is bound (IP_FREEBIND of ip(7)).</summary>
    public static void Allow(Socket socket)
    {
        if (!OperatingSystem.IsLinux())
            return;
        var isV6 = socket.AddressFamily == AddressFamily.InterNetworkV6;
        try
        {
            socket.SetRawSocketOption(isV6 ? IpV6 : Ip, isV6 ? IpV6FreeBind : IpFreeBind, BitConverter.GetBytes(1));
        }
        catch (SocketException)
        {
            // The kernel is too old for this option, so the host must have the address when the socket is bound.
        }
    }
}
