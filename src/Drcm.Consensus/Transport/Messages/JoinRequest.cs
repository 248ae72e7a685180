using System.Buffers.Binary;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Transport.Messages;

/// <summary>The leader's request to a node to become a voter (sizes in bytes): floor 8, future member list. When the
/// node can receive entries, it answers with the last index of its log (8). The leader repeats the request while the
/// node receives the missing entries.</summary>
internal sealed record JoinRequest(long Floor, MemberList Members)
{
    public byte[] ToBytes()
    {
        var list = Members.ToBytes();
        var bytes = new byte[sizeof(long) + list.Length];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Floor);
        list.CopyTo(bytes.AsSpan(sizeof(long)));
        return bytes;
    }

    /// <returns>Null: the bytes are not a valid request.</returns>
    public static JoinRequest? Read(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= sizeof(long)
        && BinaryPrimitives.ReadInt64LittleEndian(bytes) is >= 0 and var floor
        && MemberList.Read(bytes[sizeof(long)..]) is { } list
            ? new(floor, list)
            : null;

    public static byte[] WriteAnswer(long lastIndex)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, lastIndex);
        return bytes;
    }

    public static long ReadAnswer(ReadOnlySpan<byte> bytes) =>
        bytes.Length == sizeof(long)
            ? BinaryPrimitives.ReadInt64LittleEndian(bytes)
            : throw new IOException("the answer to a join request is not whole");
}
