using Drcm.Node.Host.Network;

namespace Drcm.Node.Protection.Gate;

/// <summary>Lists the tables of nftables by netlink. For <c>list tables</c>, libnftables reads their contents too.
/// </summary>
internal static class TableList
{
    private const ushort NewTable = LeaseRenewal.Tables << 8;
    private const ushort GetTable = NewTable | 1;

    /// <summary>The name is the first attribute, after the header of netfilter and its own.</summary>
    private const int NamePlace = 8;

    private readonly record struct Table(string Name);

    /// <returns>The names in all families; none if the kernel does not answer.</returns>
    public static IEnumerable<string> Read()
    {
        try
        {
            using var socket = NetlinkSocket.Open(protocol: LeaseRenewal.NetlinkNetfilter);
            var request = LeaseRenewal.Message(GetTable, NetlinkRequest.Request | NetlinkRequest.Dump, 0);
            return socket.Dump<Table>(request, NewTable, Parse).Select(table => table.Name);
        }
        catch (IOException)
        {
            return [];
        }
    }

    private static Table? Parse(ReadOnlySpan<byte> message) =>
        message[NamePlace..].IndexOf((byte)0) is > 0 and var length
            ? new Table(Encoding.UTF8.GetString(message.Slice(NamePlace, length)))
            : null;
}
