using System.Net.Sockets;

namespace Drcm.Consensus.Transport;

/// <summary>Lets hosts without the key use the log's port. The transport only tells their connections from those of
/// members, and sends nothing on them. Thread-safe.</summary>
/// <param name="mark">The first byte of a guest. No record of TLS begins with it.</param>
public sealed class GuestDoor(byte mark)
{
    /// <summary>Guests at the same time. They must not use up the connections that the members need.</summary>
    private const int GuestsMax = 4;

    private int _guests;

    /// <summary>Reads a connection from its first byte on, and returns whether it has answered. Must not throw.
    /// </summary>
    public Func<Socket, CancellationToken, Task<bool>>? Serve { get; set; }

    /// <summary>Looks at the first byte, and leaves it in the socket.</summary>
    internal async ValueTask<bool> IsGuestAsync(Socket socket, CancellationToken cancellationToken)
    {
        try
        {
            var first = new byte[1];
            return await socket.ReceiveAsync(first, SocketFlags.Peek, cancellationToken) == 1 && first[0] == mark;
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException)
        {
            // The handshake of the members finds the same, and counts it.
            return false;
        }
    }

    /// <summary>Closes the connection in the end.</summary>
    /// <returns>Whether the guest got an answer.</returns>
    internal async Task<bool> TryServeAsync(Socket socket, CancellationToken cancellationToken)
    {
        try
        {
            return Interlocked.Increment(ref _guests) <= GuestsMax
                && Serve is { } serve
                && await serve(socket, cancellationToken);
        }
        finally
        {
            Interlocked.Decrement(ref _guests);
            socket.Dispose();
        }
    }
}
