using System.Net.Sockets;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>Writes one line to the system log, where cron's own lines are. On a host without a system log, the line is
/// lost.</summary>
internal static class SystemLog
{
    private const string Address = "/dev/log";

    /// <summary>Facility cron, severity notice (RFC 5424, 6.2.1).</summary>
    private const int Priority = (9 * 8) + 5;

    public static void Write(string line)
    {
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.Blocking = false;
            socket.SendTo(
                Encoding.UTF8.GetBytes($"<{Priority}>drcmd[{Environment.ProcessId}]: {line}"),
                new UnixDomainSocketEndPoint(Address)
            );
        }
        catch (SocketException)
        {
            // No system log is running, or it does not keep up.
        }
    }
}
