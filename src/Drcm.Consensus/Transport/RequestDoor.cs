using System.Buffers.Binary;

namespace Drcm.Consensus.Transport;

/// <summary>The check that every request passes before its handler sees it. The auth key has opened the connection;
/// the owner of the log decides here what the sender may ask. Set both functions before the start.</summary>
public sealed class RequestDoor
{
    /// <summary>Receives the kind and the request; null admits it. On any thread; must not block.</summary>
    public Func<byte, PeerRequest, RequestRefusal?> Check { get; set; } = (_, _) => null;

    /// <summary>Receives each refusal of a request of this node. On any thread.</summary>
    public Action<RequestRefusal> Refused { get; set; } = _ => { };
}

/// <summary>The answer to a request that was not admitted (sizes in bytes): generation 8, index 8, reason.</summary>
/// <param name="Reason">A sentence for people, with the remedy.</param>
/// <param name="Generation">Number of the generation to which <paramref name="RemovedAt"/> belongs.</param>
/// <param name="RemovedAt">An index at which the sender is no part of the cluster; 0: the refusal has another cause.
/// </param>
public sealed record RequestRefusal(string Reason, long Generation = 0, long RemovedAt = 0)
{
    private const int HeadBytes = 2 * sizeof(long);

    internal byte[] ToBytes()
    {
        var head = new byte[HeadBytes];
        BinaryPrimitives.WriteInt64LittleEndian(head, Generation);
        BinaryPrimitives.WriteInt64LittleEndian(head.AsSpan(sizeof(long)), RemovedAt);
        return [.. head, .. Encoding.UTF8.GetBytes(Reason)];
    }

    internal static RequestRefusal Read(ReadOnlySpan<byte> bytes) =>
        bytes.Length < HeadBytes
            ? new("its reason cannot be read")
            : new(
                Encoding.UTF8.GetString(bytes[HeadBytes..]),
                BinaryPrimitives.ReadInt64LittleEndian(bytes),
                BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(long)..])
            );
}
