using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Drcm.Node.Host.Network;

/// <summary>A connection from a new host to the node that has invited it: <see cref="Mark"/>, the handshake of TLS,
/// one request and its answer. Each of these two is JSON after its length in four bytes. Both programs compile this
/// file.</summary>
internal static class GuestWire
{
    public const byte Mark = (byte)'J';

    /// <summary>A request has a secret and three names.</summary>
    public const int RequestBytesMax = 4096;

    /// <summary>The largest cm.cfg, key and travelling files, as JSON writes them.</summary>
    public const int AnswerBytesMax = 64 * 1024 * 1024;

    /// <summary>Only root can send from a port up to this one. Other users may have read the token in <c>ps</c>.
    /// </summary>
    public const int RootPortMax = 1023;

    /// <summary>Some network cards keep ports below this one for themselves.</summary>
    private const int RootPortMin = 665;

    /// <summary>For the handshake and a request. They take milliseconds, unless a host is overloaded.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>Connects from a port of root.</summary>
    /// <param name="open">Makes a socket for one attempt.</param>
    /// <exception cref="SocketException">There is no connection.</exception>
    public static async Task<Socket> ConnectAsync(Func<Socket> open, IPEndPoint to, CancellationToken cancellationToken)
    {
        var any = to.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;
        for (var port = RootPortMax; ; port--)
        {
            var socket = open();
            try
            {
                socket.Bind(new IPEndPoint(any, port));
                await socket.ConnectAsync(to, cancellationToken);
                return socket;
            }
            catch (Exception e)
            {
                socket.Dispose();
                var error = (e as SocketException)?.SocketErrorCode;
                var isTaken = error is SocketError.AddressAlreadyInUse or SocketError.AddressNotAvailable;
                if (!isTaken || port == RootPortMin)
                    throw;
            }
        }
    }

    public static async Task WriteAsync<T>(
        Stream stream,
        T message,
        JsonTypeInfo<T> type,
        CancellationToken cancellationToken
    )
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(message, type);
        byte[] frame = [0, 0, 0, 0, .. json];
        BinaryPrimitives.WriteInt32BigEndian(frame, json.Length);
        await stream.WriteAsync(frame, cancellationToken);
    }

    /// <exception cref="IOException">The connection has ended, or the message cannot be read.</exception>
    public static async Task<T> ReadAsync<T>(
        Stream stream,
        JsonTypeInfo<T> type,
        int bytesMax,
        CancellationToken cancellationToken
    )
    {
        var head = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(head, cancellationToken);
        var length = BinaryPrimitives.ReadUInt32BigEndian(head);
        if (length > bytesMax)
            throw new IOException($"its message has more than {bytesMax} bytes");
        var json = new byte[length];
        await stream.ReadExactlyAsync(json, cancellationToken);
        try
        {
            return JsonSerializer.Deserialize(json, type) ?? throw new JsonException();
        }
        catch (JsonException e)
        {
            throw new IOException("this release cannot read its message", e);
        }
    }
}
