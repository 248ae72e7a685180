using System.Buffers.Binary;
using System.Text.Unicode;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Membership;

internal enum HelloState : byte
{
    /// <summary>The node has an empty spool and waits for the start of a cluster.</summary>
    Empty = 0,

    /// <summary>The node belongs to a cluster, as a voter or as a learner that follows one.</summary>
    Cluster = 1,

    /// <summary>In a request: start the new cluster now, because a majority has an empty spool.</summary>
    Begin = 2,

    /// <summary>In a request: is there an entry in this node's log? In the answer to that: no, and no leader is known
    /// either.</summary>
    Unused = 3,
}

/// <summary>Status that nodes exchange independently of the log, even before it exists. Request and answer have the
/// same form (sizes in bytes): format 1, state 1, has met the asker 1, index of the list 8, digest length 1, digest
/// (UTF-8), list.</summary>
/// <param name="HasMet">Whether the answering member has exchanged data with the asker through the engine.</param>
/// <param name="ListIndex">Log index of the newest committed member list; 0 for the initial list.</param>
/// <param name="Digest">Digest of the data with which a new cluster would start. It has to be equal on all nodes that
/// start it.</param>
internal sealed record Hello(HelloState State, bool HasMet, long ListIndex, string Digest, MemberList List)
{
    private const byte Format = 1;
    private const int HeadBytes = 4 + sizeof(long);

    public byte[] ToBytes()
    {
        var digest = Encoding.UTF8.GetBytes(Digest);
        Span<byte> index = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(index, ListIndex);
        return
        [
            Format,
            (byte)State,
            (byte)(HasMet ? 1 : 0),
            .. index,
            checked((byte)digest.Length),
            .. digest,
            .. List.ToBytes(),
        ];
    }

    /// <returns>Null: the bytes are not a valid status.</returns>
    public static Hello? Read(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= HeadBytes
        && bytes[0] == Format
        && bytes[1] <= (byte)HelloState.Unused
        && bytes[2] <= 1
        && bytes.Length >= HeadBytes + bytes[HeadBytes - 1]
        && Utf8.IsValid(bytes.Slice(HeadBytes, bytes[HeadBytes - 1]))
        && MemberList.Read(bytes[(HeadBytes + bytes[HeadBytes - 1])..]) is { } list
            ? new(
                (HelloState)bytes[1],
                bytes[2] == 1,
                BinaryPrimitives.ReadInt64LittleEndian(bytes[3..]),
                Encoding.UTF8.GetString(bytes.Slice(HeadBytes, bytes[HeadBytes - 1])),
                list
            )
            : null;
}
