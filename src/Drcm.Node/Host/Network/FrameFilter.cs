using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Network;

/// <summary>Programs of classic BPF with which the kernel drops frames, so that other traffic wakes nobody.</summary>
internal static class FrameFilter
{
    /// <summary>Old kernels give a socket 20 KiB for its filter, and need the old and the new one at once.</summary>
    internal const int SendersMax = 200;

    private const ushort LoadWord = 0x20,
        LoadByte = 0x30,
        JumpIfEqual = 0x15,
        Return = 0x06;

    private static readonly FilterStep Pass = new(Return, PacketSocket.FrameBytesMax),
        Drop = new(Return, 0);

    /// <summary>Neighbour advertisements of IPv6: next header 58, type 136.</summary>
    public static FilterStep[] Advertisements { get; } =
    [
        new(LoadByte, 20),
        new(JumpIfEqual, 58, skipUnless: 3),
        new(LoadByte, 54),
        new(JumpIfEqual, 136, skipUnless: 1),
        Pass,
        Drop,
    ];

    /// <summary>ARP frames in which the sender claims one of the addresses; all frames if there are too many.</summary>
    public static FilterStep[] Claims(IEnumerable<IPAddress> addresses)
    {
        const uint senderAt = 28;
        uint[] senders =
        [
            .. addresses
                .Where(a => a.AddressFamily == AddressFamily.InterNetwork)
                .Select(a => BinaryPrimitives.ReadUInt32BigEndian(a.GetAddressBytes())),
        ];
        if (senders.Length > SendersMax)
            return [Pass];
        var tests = senders.Select(
            (sender, i) => new FilterStep(JumpIfEqual, sender, skipIf: (byte)(senders.Length - i))
        );
        return [new(LoadWord, senderAt), .. tests, Drop, Pass];
    }
}

/// <summary>sock_filter of linux/filter.h.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly struct FilterStep(ushort code, uint value, byte skipIf = 0, byte skipUnless = 0)
{
    internal readonly ushort Code = code;
    internal readonly byte SkipIf = skipIf;
    internal readonly byte SkipUnless = skipUnless;
    internal readonly uint Value = value;
}
