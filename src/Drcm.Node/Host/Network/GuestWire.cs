using System.Buffers.Binary;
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

    /// <summary>For the handshake and a request. They take milliseconds, unless a host is overloaded.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    public static async Task WriteAsync<T>(
        Stream stream, T message, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(message, type);
        byte[] frame = [0, 0, 0, 0, .. json];
        BinaryPrimitives.WriteInt32BigEndian(frame, json.Length);
        await stream.WriteAsync(frame, cancellationToken);
    }

    /// <exception cref="IOException">The connection has ended, or the message cannot be read.</exception>
    public static async Task<T> ReadAsync<T>(
        Stream stream, JsonTypeInfo<T> type, int bytesMax, CancellationToken cancellationToken)
    {
        var head = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(head, cancellationToken);
        var length = BinaryPrimitives.ReadUInt32BigEndian(head);
        if (length > bytesMax) throw new IOException($"its message has more than {bytesMax} bytes");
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
