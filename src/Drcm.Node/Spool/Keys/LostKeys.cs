using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.Node.Spool.Keys;

/// <summary>Keep-alive keys known to the hosts that a recovered cluster continued without. With them, a node can still
/// refuse such a host after the auth key was rotated. They are accepted for nothing else. The file has one line for
/// each key, <c>RECOVERY KEY</c>, of the newest <see cref="RecoveriesMax"/> recoveries. Only <see cref="Codec"/> is
/// thread-safe.</summary>
internal sealed class LostKeys
{
    /// <summary>Older keys are not needed: a host that was lost so many recoveries ago has other disks by
    /// now.</summary>
    private const int RecoveriesMax = 4;

    private readonly string _path;
    private readonly List<(string Recovery, string Key)> _lines = [];
    private volatile MessageCodec? _codec;

    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read the file.</exception>
    public LostKeys(string configFile)
    {
        _path = AuthKeyRules.LostPathOf(configFile);
        if (!File.Exists(_path))
            return;
        // Damaged lines, and lines of a later release, are ignored.
        _lines.AddRange(
            File.ReadLines(_path)
                .Select(l => l.Split(' '))
                .Where(w => w.Length == 2 && IsKey(w[1]))
                .Select(w => (w[0], w[1]))
        );
        Use();
    }

    /// <summary>Reads the messages of those hosts and signs the answers; null: there are no such keys.</summary>
    public MessageCodec? Codec => _codec;

    public bool Has(Generation recovery) => _lines.Any(l => l.Recovery == NameOf(recovery));

    /// <summary>Keeps the keys that are in use when a cluster is recovered.</summary>
    /// <exception cref="IOException">Not stored.</exception>
    public void Keep(Generation recovery, IEnumerable<byte[]> keepAliveKeys)
    {
        if (Has(recovery))
            return;
        var kept = _lines.Select(l => l.Recovery).Distinct().TakeLast(RecoveriesMax - 1).ToHashSet();
        (string, string)[] lines =
        [
            .. _lines.Where(l => kept.Contains(l.Recovery)),
            .. keepAliveKeys.Select(k => (NameOf(recovery), Convert.ToBase64String(k))),
        ];
        DurableFile.Replace(_path, Encoding.ASCII.GetBytes(string.Concat(lines.Select(l => $"{l.Item1} {l.Item2}\n"))));
        _lines.Clear();
        _lines.AddRange(lines);
        Use();
    }

    private void Use()
    {
        byte[][] keys = [.. _lines.Select(l => l.Key).Distinct().Select(Convert.FromBase64String)];
        _codec = keys.Length == 0 ? null : new MessageCodec(keys);
    }

    private static string NameOf(Generation recovery) => $"{recovery.Number}-{recovery.Owner}-{recovery.By}";

    private static bool IsKey(string text) =>
        Convert.TryFromBase64String(text, new byte[text.Length], out var bytes) && bytes > 0;
}
