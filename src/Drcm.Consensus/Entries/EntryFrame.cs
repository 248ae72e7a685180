using System.Buffers;
using System.Buffers.Binary;

namespace Drcm.Consensus.Entries;

/// <summary>The fields in front of an entry's payload.</summary>
/// <param name="IsBarrier">Whether a new leader wrote the entry to prove its term by committing it. Such an entry has
/// no payload and no effect.</param>
internal readonly record struct EntryHeader(bool IsBarrier, long ExpectedVersion, Guid ProposalId);

/// <summary>The stored form of an entry. It begins with a format byte. Format 1 continues with the expected version (8
/// bytes, little endian), the id of the proposal (16 bytes) and the payload; format 2 (barrier) with the id only. New
/// formats may be added, but existing ones never change.</summary>
internal static class EntryFrame
{
    public const int HeaderBytes = 1 + sizeof(long) + IdBytes;
    private const byte EntryFormat = 1;
    private const byte BarrierFormat = 2;
    private const int IdBytes = 16;
    private const int BarrierBytes = 1 + IdBytes;

    public static byte[] Write(long expectedVersion, Guid proposalId, ReadOnlySpan<byte> payload)
    {
        var frame = new byte[HeaderBytes + payload.Length];
        frame[0] = EntryFormat;
        BinaryPrimitives.WriteInt64LittleEndian(frame.AsSpan(1), expectedVersion);
        proposalId.TryWriteBytes(frame.AsSpan(1 + sizeof(long)));
        payload.CopyTo(frame.AsSpan(HeaderBytes));
        return frame;
    }

    public static byte[] WriteBarrier(Guid proposalId)
    {
        var frame = new byte[BarrierBytes];
        frame[0] = BarrierFormat;
        proposalId.TryWriteBytes(frame.AsSpan(1));
        return frame;
    }

    /// <summary>False if the format is unknown to this release, or the frame is incomplete. The caller must then stop,
    /// not skip the entry.</summary>
    public static bool TryRead(in ReadOnlySequence<byte> frame, out EntryHeader header)
    {
        Span<byte> bytes = stackalloc byte[HeaderBytes];
        var length = (int)Math.Min(HeaderBytes, frame.Length);
        frame.Slice(0, length).CopyTo(bytes);
        header = default;
        if (length == 0)
        {
            return false;
        }

        switch (bytes[0])
        {
            case EntryFormat when length == HeaderBytes:
                header = new(
                    false,
                    BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]),
                    new(bytes[(1 + sizeof(long))..])
                );
                return true;
            case BarrierFormat when frame.Length == BarrierBytes:
                header = new(true, 0, new(bytes[1..BarrierBytes]));
                return true;
            default:
                return false;
        }
    }
}
