using System.Buffers.Binary;
using Drcm.Node.Host.Network;

namespace Drcm.Node.Protection.Gate;

/// <summary>Renews the lease of the kernel gate with messages of its own (linux/netfilter/nf_tables.h). Before each
/// command, libnftables reads the kernel's ruleset, so that the renewal would take three times as long. One thread
/// only.</summary>
internal sealed class LeaseRenewal(string table) : IDisposable
{
    internal const int NetlinkNetfilter = 12;
    internal const ushort Tables = 10;
    internal const ushort BatchBegin = 0x10;
    internal const ushort BatchEnd = 0x11;
    private const ushort AddElements = (Tables << 8) | 12;
    private const ushort DeleteElements = (Tables << 8) | 14;
    private const ushort ListTable = 1;
    private const ushort ListSet = 2;
    private const ushort ListElements = 3;
    private const ushort ListElement = 1;
    private const ushort ElementKey = 1;
    private const ushort ElementTimeout = 4;
    private const ushort DataValue = 1;
    internal const byte Inet = 1;
    private const byte Arp = 3;

    private const ushort IpV4Packets = 0x0800;
    private const ushort IpV6Packets = 0x86dd;
    private const ushort ArpPackets = 0x0806;

    private NetlinkSocket? _socket;

    /// <summary>Whether the last renewal has found the tables of the gate.</summary>
    public bool HasTables { get; private set; }

    /// <summary>Restarts the timeout of all elements of the sets <c>lease</c>, in one transaction.</summary>
    /// <param name="time">Less than a millisecond closes the gate.</param>
    /// <returns>False: nothing was changed, for example because somebody has flushed the ruleset.</returns>
    public bool TryRenew(TimeSpan time)
    {
        try
        {
            _socket ??= NetlinkSocket.Open(protocol: NetlinkNetfilter);
            List<byte[]> changes = [Change(DeleteElements, Inet), Change(DeleteElements, Arp)];
            // An element with a timeout of 0 would stay for good.
            if (time.TotalMilliseconds >= 1)
            {
                changes.Add(Change(AddElements, Inet, Element(IpV4Packets, time), Element(IpV6Packets, time)));
                changes.Add(Change(AddElements, Arp, Element(ArpPackets, time)));
            }
            var first = _socket.Send(
                Joined([
                    Message(BatchBegin, NetlinkRequest.Request, 0),
                    .. changes,
                    Message(BatchEnd, NetlinkRequest.Request, 0),
                ])
            );
            return HasTables = AreDone(first, changes.Count);
        }
        catch (IOException)
        {
            Dispose();
            return false;
        }
    }

    public void Dispose()
    {
        _socket?.Dispose();
        _socket = null;
    }

    /// <summary>The kernel confirms each change after the transaction. It reports an error also for the batch
    /// itself.</summary>
    private bool AreDone(uint first, int changes)
    {
        while (changes > 0)
        {
            var rest = _socket!.Receive();
            while (NetlinkSocket.Next(ref rest, out var message))
            {
                // Answers to an earlier batch that has failed have smaller numbers.
                if (message.Sequence - first > int.MaxValue)
                    continue;
                if (message.Errno != 0)
                    return false;
                changes--;
            }
        }
        return true;
    }

    private byte[] Change(ushort type, byte family, params byte[][] elements) =>
        Message(
            type,
            NetlinkRequest.Request | NetlinkRequest.Acknowledge,
            family,
            [
                Attribute(ListTable, Text(table)),
                Attribute(ListSet, Text("lease")),
                .. elements.Length > 0 ? [Attribute(ListElements, elements)] : Array.Empty<byte[]>(),
            ]
        );

    private static byte[] Element(ushort packets, TimeSpan time)
    {
        var (key, timeout) = (new byte[sizeof(ushort)], new byte[sizeof(long)]);
        BinaryPrimitives.WriteUInt16BigEndian(key, packets);
        BinaryPrimitives.WriteInt64BigEndian(timeout, (long)time.TotalMilliseconds);
        return Attribute(
            ListElement,
            Attribute(ElementKey, Attribute(DataValue, key)),
            Attribute(ElementTimeout, timeout)
        );
    }

    internal static byte[] Message(ushort type, ushort flags, byte family, params byte[][] attributes)
    {
        ReadOnlySpan<byte> about = [family, 0, 0, (byte)Tables];
        var content = Joined(attributes);
        var request = new NetlinkRequest(
            new byte[NetlinkSocket.HeaderBytes + about.Length + content.Length],
            type,
            flags,
            about
        );
        request.Append(content);
        return request.Finish().ToArray();
    }

    internal static byte[] Attribute(ushort type, params byte[][] content)
    {
        var length = 4 + content.Sum(c => c.Length);
        return
        [
            .. BitConverter.GetBytes((ushort)length),
            .. BitConverter.GetBytes(type),
            .. Joined(content),
            .. new byte[NetlinkSocket.Align(length) - length],
        ];
    }

    internal static byte[] Text(string text) => [.. Encoding.ASCII.GetBytes(text), 0];

    internal static byte[] Joined(byte[][] parts)
    {
        var joined = new List<byte>();
        foreach (var part in parts)
            joined.AddRange(part);
        return [.. joined];
    }
}
