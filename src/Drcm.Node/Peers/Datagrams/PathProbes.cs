using System.Collections.Concurrent;
using Drcm.StateMachine;

namespace Drcm.Node.Peers.Datagrams;

/// <summary>Datagrams with which another node tests its way to the UDP port of this one. That node first announces a
/// random token over TLS, so everything else still counts as a datagram of a stranger. Any thread.</summary>
internal sealed class PathProbes
{
    private const int TokenBytes = 16;

    private static ReadOnlySpan<byte> Mark => "DRCMPATH"u8;

    /// <summary>Size of the smallest probe.</summary>
    public static int BytesMin => Mark.Length + TokenBytes;

    private readonly ConcurrentDictionary<string, Expected> _expected = new(StringComparer.Ordinal);

    public static byte[] Datagram(Guid token, int bytes) =>
        [.. Mark, .. token.ToByteArray(), .. new byte[Math.Max(0, bytes - BytesMin)]];

    /// <summary>Replaces the token of a node.</summary>
    public void Expect(string node, Guid token)
    {
        if (_expected.Count >= Limits.NodesMax)
            _expected.Clear();
        _expected[node] = new Expected(token);
    }

    /// <summary>Size of the largest probe with that token; 0: none has arrived; null: the token is not
    /// expected.</summary>
    public int? Largest(string node, Guid token) =>
        _expected.TryGetValue(node, out var known) && known.Token == token ? known.Largest : null;

    /// <returns>False: the datagram is no expected probe.</returns>
    public bool Take(ReadOnlySpan<byte> datagram)
    {
        if (datagram.Length < BytesMin || !datagram.StartsWith(Mark))
            return false;
        var token = new Guid(datagram.Slice(Mark.Length, TokenBytes));
        foreach (var (_, known) in _expected)
        {
            if (known.Token != token)
                continue;
            known.Largest = Math.Max(known.Largest, datagram.Length);
            return true;
        }
        return false;
    }

    private sealed record Expected(Guid Token)
    {
        public int Largest
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        }
    }
}
