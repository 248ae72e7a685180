using System.Net.Sockets;

namespace Drcm.Consensus.Tests.Support;

/// <summary>An address that does not answer connection attempts, like a host that is gone. It is a listener whose queue
/// is full and is never emptied.</summary>
internal sealed class BlackHole : IDisposable
{
    private const int Fillers = 4;
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly List<Socket> _fillers = [];

    public BlackHole(IPEndPoint endPoint)
    {
        _listener.Bind(endPoint);
        _listener.Listen(0);
        for (var i = 0; i < Fillers; i++)
        {
            var filler = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
            {
                Blocking = false,
            };
            try
            {
                filler.Connect(endPoint);
            }
            catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
            {
                // The connection is entering the queue, or it stays without an answer because the queue is full.
            }

            _fillers.Add(filler);
        }
    }

    public void Dispose()
    {
        _fillers.ForEach(f => f.Dispose());
        _listener.Dispose();
    }
}
