using System.Buffers.Binary;

namespace Drcm.Consensus.Transport.Messages;

/// <summary>A learner's request for the entries after an index (sizes in bytes): after 8, snapshot index 8, offset
/// 8.</summary>
/// <param name="After">Index of the last entry that the learner has; <see cref="NothingYet"/> asks only for the present
/// position.</param>
/// <param name="SnapshotIndex">Index of a snapshot of which the learner already has a part; 0 if there is none.</param>
/// <param name="Offset">Offset at which the next part of that snapshot begins.</param>
internal readonly record struct FollowRequest(long After, long SnapshotIndex, long Offset)
{
    public const long NothingYet = long.MaxValue;
    private const int Bytes = 3 * sizeof(long);

    public byte[] ToBytes()
    {
        var bytes = new byte[Bytes];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, After);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(8), SnapshotIndex);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(16), Offset);
        return bytes;
    }

    /// <returns>Null: the bytes are not a valid request.</returns>
    public static FollowRequest? Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Bytes)
        {
            return null;
        }

        FollowRequest request = new(
            BinaryPrimitives.ReadInt64LittleEndian(bytes),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[16..])
        );
        return request is { After: >= 0, SnapshotIndex: >= 0, Offset: >= 0 } ? request : null;
    }
}
