using System.Buffers.Binary;

namespace Drcm.Consensus.Storage;

/// <summary>The content of a snapshot file: a head of 40 bytes (magic 8, index 8, term 8, state length 8, CRC-32C of
/// all other bytes 4, zero 4), then the state, then the member list that was in force at the index. The list is left
/// out if the initial members were still in force.</summary>
/// <param name="Index">Index of the last entry that the state includes.</param>
/// <param name="Term">Term of that entry.</param>
internal sealed record StoredSnapshot(long Index, long Term, ReadOnlyMemory<byte> State)
{
    public const int HeadBytes = 40;

    /// <summary>The last part is for the member list. A list with the most members and the longest names is
    /// smaller.</summary>
    public const int FileBytesMax = HeadBytes + LogLimits.SnapshotBytesMax + 32 * 1024;
    public const string TemporarySuffix = ".tmp";
    private const string Prefix = "snapshot-";
    private static ReadOnlySpan<byte> Magic => "DRCMSNAP"u8;

    public ReadOnlyMemory<byte> MemberList { get; init; }

    public string FileName => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{Index:D20}-{Term}");

    public static bool IsFileName(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal) && !name.EndsWith(TemporarySuffix, StringComparison.Ordinal);

    public byte[] ToBytes()
    {
        var bytes = new byte[HeadBytes + State.Length + MemberList.Length];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(8), Index);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(16), Term);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(24), State.Length);
        State.CopyTo(bytes.AsMemory(HeadBytes));
        MemberList.CopyTo(bytes.AsMemory(HeadBytes + State.Length));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(32), CrcOf(bytes));
        return bytes;
    }

    /// <returns>Null: the bytes are not a complete and undamaged snapshot.</returns>
    public static StoredSnapshot? Read(ReadOnlyMemory<byte> bytes)
    {
        var span = bytes.Span;
        return
            span.Length >= HeadBytes
            && span[..8].SequenceEqual(Magic)
            && BinaryPrimitives.ReadInt64LittleEndian(span[24..]) is >= 0 and var length
            && length <= span.Length - HeadBytes
            && BinaryPrimitives.ReadUInt32LittleEndian(span[32..]) == CrcOf(span)
            && BinaryPrimitives.ReadInt64LittleEndian(span[8..]) is > 0 and var index
            ? new(index, BinaryPrimitives.ReadInt64LittleEndian(span[16..]), bytes.Slice(HeadBytes, (int)length))
            {
                MemberList = bytes[(HeadBytes + (int)length)..],
            }
            : null;
    }

    /// <summary>Describes the damage in a file, and its offset.</summary>
    public static (long Offset, string Problem) Explain(ReadOnlySpan<byte> bytes) =>
        bytes.Length < HeadBytes ? (bytes.Length, "is shorter than the head of a snapshot")
        : !bytes[..8].SequenceEqual(Magic) ? (0, "is not a snapshot, or its head is damaged")
        : BinaryPrimitives.ReadInt64LittleEndian(bytes[24..]) is var length && length != bytes.Length - HeadBytes
            ? (
                Math.Min(bytes.Length, HeadBytes + Math.Max(length, 0)),
                $"has {bytes.Length - HeadBytes} bytes of state instead of {length}"
            )
        : (32, "the checksum does not match");

    private static uint CrcOf(ReadOnlySpan<byte> bytes) => Record.Crc(bytes[..32]) ^ Record.Crc(bytes[HeadBytes..]);
}
