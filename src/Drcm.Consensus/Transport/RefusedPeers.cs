using System.Diagnostics;

namespace Drcm.Consensus.Transport;

/// <summary>Peers that this node refused or that refused it, with the reason, for the log and for people. Bounded: the
/// oldest is dropped.</summary>
public sealed class RefusedPeers
{
    internal const string OtherKey =
        "the auth keys differ; if a node has missed a rotation, copy .auth/authkey to it, and restart drcm there";

    /// <summary>Number of peers that are remembered.</summary>
    public const int PeersMax = 64;

    /// <summary>The same refusal is reported again only after this time.</summary>
    private static readonly TimeSpan ReportAgain = TimeSpan.FromMinutes(1);
    private readonly Lock _sync = new();
    private readonly List<Refusal> _peers = [];

    /// <summary>Called for a refusal that is new, or was not reported for a minute; on a transport thread, must not
    /// block.</summary>
    public Action<IPAddress, string>? Reported { get; set; }

    /// <summary>Newest report last.</summary>
    public IReadOnlyList<(IPAddress Address, string Reason)> Newest
    {
        get
        {
            lock (_sync)
            {
                return [.. _peers.Select(p => (p.Address, p.Reason))];
            }
        }
    }

    /// <summary>Peers that were refused within <paramref name="window"/>, newest last. A peer that keeps trying stays
    /// in the list. A peer with a known name leaves it as soon as it is <see cref="Accepted"/>, any other at the end of
    /// the window.</summary>
    public IReadOnlyList<(IPAddress Address, string Reason, TimeSpan Ago)> Within(TimeSpan window)
    {
        lock (_sync)
        {
            return
            [
                .. _peers
                    .Where(p => !p.IsOver)
                    .Select(p => (p.Address, p.Reason, Ago: Stopwatch.GetElapsedTime(p.NewestAt)))
                    .Where(p => p.Ago <= window)
                    .OrderByDescending(p => p.Ago),
            ];
        }
    }

    /// <summary>The logs of both nodes are connected, so they agree on key, protocol and generation.</summary>
    internal void Accepted(string name)
    {
        lock (_sync)
        {
            for (var i = 0; i < _peers.Count; i++)
            {
                if (_peers[i].Name == name)
                {
                    _peers[i] = _peers[i] with { IsOver = true };
                }
            }
        }
    }

    /// <param name="name">Null if the peer has not told its name.</param>
    internal void Note(IPAddress address, string reason, string? name = null)
    {
        lock (_sync)
        {
            var known = _peers.FindIndex(p => p.Address.Equals(address) && p.Reason == reason);
            var now = Stopwatch.GetTimestamp();
            if (known >= 0 && Stopwatch.GetElapsedTime(_peers[known].ReportedAt, now) < ReportAgain)
            {
                _peers[known] = _peers[known] with { NewestAt = now, IsOver = false };
                return;
            }

            if (known >= 0 || _peers.Count == PeersMax)
            {
                _peers.RemoveAt(Math.Max(known, 0));
            }

            _peers.Add(new(address, reason, name, now, now));
        }

        Reported?.Invoke(address, reason);
    }

    private sealed record Refusal(
        IPAddress Address,
        string Reason,
        string? Name,
        long ReportedAt,
        long NewestAt,
        bool IsOver = false
    );
}
