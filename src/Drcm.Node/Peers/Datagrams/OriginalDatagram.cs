using System.Buffers.Binary;

namespace Drcm.Node.Peers.Datagrams;

/// <summary>What a datagram of the DataReel Cluster Manager asks or answers.</summary>
internal enum OriginalCommand : uint
{
    Refused = 0,

    /// <summary>The answer to every request.</summary>
    Acknowledged = 1,

    /// <summary>Sent by the client of the original, and by drcmd.</summary>
    Ping = 2,

    /// <summary>Sent only by the daemon of the original.</summary>
    KeepAlive = 3,

    Statistics = 4,
}

/// <summary>The datagrams of the DataReel Cluster Manager up to 1.41, which uses the same port as drcmd. Each has 56
/// bytes: four little-endian words (a mark, an unused one, the size of what may follow, the command), then the SHA-1 of
/// the auth key as 40 hexadecimal digits in clear text.</summary>
internal static class OriginalDatagram
{
    public const int Bytes = 56;

    private const uint Mark = 0x1010FEFE;
    private const int SizeAt = 8;
    private const int CommandAt = 12;
    private const int HashAt = 16;

    /// <summary>Size field of every datagram without additional data.</summary>
    private const uint Size = 1500;

    /// <param name="hash">The hash of the auth key in the datagram.</param>
    /// <returns>False: it is another kind of datagram.</returns>
    public static bool TryRead(ReadOnlySpan<byte> datagram, out OriginalCommand command, out string hash)
    {
        (command, hash) = (OriginalCommand.Refused, "");
        if (datagram.Length != Bytes || BinaryPrimitives.ReadUInt32LittleEndian(datagram) != Mark)
            return false;
        command = (OriginalCommand)BinaryPrimitives.ReadUInt32LittleEndian(datagram[CommandAt..]);
        hash = Encoding.Latin1.GetString(datagram[HashAt..]);
        return true;
    }

    /// <param name="hash">SHA-1 of the auth key in hex.</param>
    public static byte[] Of(OriginalCommand command, string hash)
    {
        var datagram = new byte[Bytes];
        BinaryPrimitives.WriteUInt32LittleEndian(datagram, Mark);
        BinaryPrimitives.WriteUInt32LittleEndian(datagram.AsSpan(SizeAt), Size);
        BinaryPrimitives.WriteUInt32LittleEndian(datagram.AsSpan(CommandAt), (uint)command);
        Encoding.Latin1.GetBytes(hash, datagram.AsSpan(HashAt));
        return datagram;
    }

    /// <summary>Whether only the daemon of the original sends this command, not its client and not drcmd.</summary>
    public static bool IsOfDaemon(OriginalCommand command) =>
        command is OriginalCommand.KeepAlive or OriginalCommand.Acknowledged;
}
