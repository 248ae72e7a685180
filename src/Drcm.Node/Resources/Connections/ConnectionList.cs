using System.Runtime.InteropServices;
using Drcm.StateMachine;

namespace Drcm.Node.Resources.Connections;

/// <summary>All connections of one floating address, as its owner sends them to the backup nodes.</summary>
/// <param name="Token">The assignment under which the owner has the address.</param>
internal sealed record ConnectionList(ResourceId Row, LogIndex Token, RawAddress Address, Connection[] Connections)
{
    /// <summary>Most connections that a node lists. They fit into one request between nodes.</summary>
    public const int ConnectionsMax = 50_000;

    /// <summary>Room for token, address and the two lengths.</summary>
    private const int HeadBytesMax = 40;

    public int BytesMax =>
        HeadBytesMax + Encoding.UTF8.GetByteCount(Row.Nickname) + (Connections.Length * Connection.Bytes);

    public static ReadOnlyMemory<byte> Encode(IReadOnlyCollection<ConnectionList> lists)
    {
        using var stream = new MemoryStream(lists.Sum(list => list.BytesMax));
        using var writer = new BinaryWriter(stream);
        foreach (var list in lists)
        {
            writer.Write(list.Row.Nickname);
            writer.Write(list.Token.Value);
            writer.Write(list.Address.First);
            writer.Write(list.Address.Second);
            writer.Write(list.Connections.Length);
            writer.Write(MemoryMarshal.AsBytes(list.Connections.AsSpan()));
        }
        return stream.GetBuffer().AsMemory(0, (int)stream.Length);
    }

    /// <returns>Null: the bytes are not valid.</returns>
    public static List<ConnectionList>? Decode(ReadOnlyMemory<byte> bytes)
    {
        using var stream = new MemoryStream(bytes.ToArray());
        using var reader = new BinaryReader(stream);
        var lists = new List<ConnectionList>();
        try
        {
            while (stream.Position < stream.Length)
            {
                var row = new ResourceId(ResourceKind.Ip, reader.ReadString());
                var token = new LogIndex(reader.ReadInt64());
                var address = new RawAddress(reader.ReadUInt64(), reader.ReadUInt64());
                var count = reader.ReadInt32();
                if (count is < 0 or > ConnectionsMax)
                    return null;
                var connections = new Connection[count];
                stream.ReadExactly(MemoryMarshal.AsBytes(connections.AsSpan()));
                lists.Add(new ConnectionList(row, token, address, connections));
            }
            return lists;
        }
        catch (Exception e) when (e is IOException or FormatException)
        {
            return null;
        }
    }
}
