namespace Drcm.Consensus.Transport;

/// <summary>The first bytes of every connection between members, after the TLS handshake. The client sends: magic 4,
/// supported versions (oldest 1, newest 1), kind of the connection 1, length of its name 1, name. The server answers:
/// magic 4, its oldest and newest version, the chosen version (0: none fits, the kind is unknown, or it uses another
/// generation) 1, length of its name 1, name. The engine's connections of a later generation have a kind of their own;
/// their name is followed by the length 1 and the name of the generation.</summary>
internal sealed record Preamble(byte Oldest, byte Newest, byte Kind, string Name)
{
    private const byte RaftOfLater = (byte)'G';

    public const byte Raft = (byte)'R';
    public const byte Peer = (byte)'P';
    public const byte Request = (byte)'Q';

    /// <summary>Protocol versions of this release.</summary>
    public const byte OldestVersion = 1;
    public const byte NewestVersion = 1;
    public const int NameBytesMax = 255;
    private const int HeadBytes = 8;
    private static readonly byte[] Magic = "DRC2"u8.ToArray();

    /// <summary>The newest version that both sides support; null if there is none.</summary>
    public byte? CommonVersion =>
        Math.Min(Newest, NewestVersion) is var common && common >= Math.Max(Oldest, OldestVersion) ? common : null;

    /// <summary>Generation of the log, only for <see cref="Raft"/>; empty for the first one.</summary>
    public string Generation { get; private init; } = "";

    public static Preamble Of(byte kind, string name, string generation = "") =>
        new(OldestVersion, NewestVersion, kind, name) { Generation = generation };

    public byte[] ToBytes()
    {
        var name = Encoding.UTF8.GetBytes(Name);
        if (name.Length > NameBytesMax)
        {
            throw new InvalidOperationException($"a node's name has at most {NameBytesMax} bytes");
        }

        if (Generation.Length == 0)
        {
            return [.. Magic, Oldest, Newest, Kind, (byte)name.Length, .. name];
        }

        var generation = Encoding.UTF8.GetBytes(Generation);
        return
        [
            .. Magic,
            Oldest,
            Newest,
            RaftOfLater,
            (byte)name.Length,
            .. name,
            checked((byte)generation.Length),
            .. generation,
        ];
    }

    /// <summary>Null if the bytes are not a valid preamble.</summary>
    /// <exception cref="EndOfStreamException">The other side closed the connection before the preamble was
    /// complete.</exception>
    public static async ValueTask<Preamble?> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        var head = new byte[HeadBytes];
        await stream.ReadExactlyAsync(head, cancellationToken);
        if (!head.AsSpan(0, Magic.Length).SequenceEqual(Magic))
        {
            return null;
        }

        var name = new byte[head[7]];
        await stream.ReadExactlyAsync(name, cancellationToken);
        if (head[6] != RaftOfLater)
        {
            return new(head[4], head[5], head[6], Encoding.UTF8.GetString(name));
        }

        var length = new byte[1];
        await stream.ReadExactlyAsync(length, cancellationToken);
        var generation = new byte[length[0]];
        await stream.ReadExactlyAsync(generation, cancellationToken);
        return new(head[4], head[5], Raft, Encoding.UTF8.GetString(name))
        {
            Generation = Encoding.UTF8.GetString(generation),
        };
    }
}
