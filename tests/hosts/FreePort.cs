using System.Net.Sockets;

namespace Drcm.TestHosts;

/// <summary>Finds a port for a server that needs a fixed one, on whatever address. The kernel uses higher ports for
/// outgoing connections: another test could open such a port before the server listens.</summary>
public static class FreePort
{
    private const int First = 20_000;
    private const int Count = 10_000;

    private static int _next = Random.Shared.Next(Count);

    public static int Next()
    {
        while (true)
        {
            var port = First + (int)((uint)Interlocked.Increment(ref _next) % Count);
            try
            {
                // The socket does not listen: a program that another test starts now has a copy of it until it runs,
                // and only a listening copy would keep the port in use.
                using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                probe.Bind(new IPEndPoint(IPAddress.Any, port));
                return port;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // The port is in use. The next one is tried.
            }
        }
    }
}
