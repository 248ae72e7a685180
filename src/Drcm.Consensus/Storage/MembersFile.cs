using System.Buffers.Binary;

namespace Drcm.Consensus.Storage;

/// <summary>The members that count until the log contains a member list. The file <c>members</c> is written once,
/// before the rest of the store. Sizes in bytes: magic 8, floor 8, length 4, CRC-32C of all other bytes 4,
/// list.</summary>
/// <param name="Initial">The members of a new cluster; empty for a node that will be added to a running one.</param>
/// <param name="Floor">This member ignores lists in the log up to this index: they may contain an earlier node with the
/// same name.</param>
internal sealed record MembersFile(MemberList Initial, long Floor)
{
    public const string Name = "members";
    private const int HeadBytes = 24;
    private const int CrcAt = 20;
    private static ReadOnlySpan<byte> Magic => "DRCMMEMB"u8;

    /// <returns>Null if the file does not exist.</returns>
    /// <exception cref="LogDamagedException">The file is damaged.</exception>
    public static MembersFile? Read(IStoreFiles files, string directory)
    {
        var path = Path.Combine(directory, Name);
        if (!files.Exists(path))
        {
            return null;
        }

        using var file = files.Open(path);
        var bytes = new byte[file.Length];
        return Read(bytes.AsSpan(0, file.Read(bytes, 0)))
            ?? throw new LogDamagedException($"{path}: is damaged; {Remedies.CopyFromOthers}");
    }

    /// <summary>The file is flushed when this method returns.</summary>
    public void Write(IStoreFiles files, string directory) => files.Replace(Path.Combine(directory, Name), ToBytes());

    public byte[] ToBytes()
    {
        var list = Initial.ToBytes();
        var bytes = new byte[HeadBytes + list.Length];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(8), Floor);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(16), list.Length);
        list.CopyTo(bytes.AsSpan(HeadBytes));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(CrcAt), CrcOf(bytes));
        return bytes;
    }

    /// <returns>Null: the bytes are not a whole file.</returns>
    public static MembersFile? Read(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= HeadBytes
        && bytes[..8].SequenceEqual(Magic)
        && BinaryPrimitives.ReadInt32LittleEndian(bytes[16..]) == bytes.Length - HeadBytes
        && BinaryPrimitives.ReadUInt32LittleEndian(bytes[CrcAt..]) == CrcOf(bytes)
        && MemberList.Read(bytes[HeadBytes..]) is { } list
        && BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]) is >= 0 and var floor
            ? new(list, floor)
            : null;

    private static uint CrcOf(ReadOnlySpan<byte> bytes) => Record.Crc(bytes[..CrcAt]) ^ Record.Crc(bytes[HeadBytes..]);
}
