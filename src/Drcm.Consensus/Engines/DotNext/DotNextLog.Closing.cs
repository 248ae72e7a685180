using System.Collections.Concurrent;
using System.Net.Sockets;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>What follows when a member closes its connection. If it is the leader, and its port refuses a new one, its
/// process has ended: the election need not wait for a timeout. And this member's own connection there is probably
/// dead, which would cost a later election a whole round.</summary>
public sealed partial class DotNextLog
{
    /// <summary>The kernel closes the sockets of a process one after the other.</summary>
    private static readonly TimeSpan ClosingTime = TimeSpan.FromMilliseconds(5);

    /// <summary>A leader that is being stopped on a busy host may keep its port for a moment. It is asked again at the
    /// next looks.</summary>
    private const int ProbesMax = 3;

    /// <summary>Members that have answered this one since their last connection to it has closed.</summary>
    private readonly ConcurrentDictionary<string, bool> _warm = new(StringComparer.Ordinal);

    private ClosedLeader? _closedLeader;
    private bool _isReopened;
    private bool _mayLeaderReopen;

    /// <summary>All members are reopening their logs, and their ports stay open meanwhile. So this one asks for votes
    /// now, and once more when a leader closes its connection. The pre-vote protects a leader that lives.</summary>
    internal void ExpectElection()
    {
        Volatile.Write(ref _mayLeaderReopen, true);
        Volatile.Write(ref _isReopened, true);
        _standingChanged.Raise();
    }

    private void OnClosed(string member)
    {
        _warm.TryRemove(member, out _);
        if (_engine?.Leader is not { IsRemote: true } leader || NameOf(leader) != member)
            return;
        Volatile.Write(ref _closedLeader, new ClosedLeader((IPEndPoint)leader.EndPoint, ProbesMax));
        _standingChanged.Raise();
    }

    private Task WarmAsync(Engine engine) =>
        Task.WhenAll(
            engine
                .Members.Where(m => m.IsRemote)
                .Select(async member =>
                {
                    if (NameOf(member) is not { } name || _warm.ContainsKey(name))
                        return;
                    // The first request finds out that an old connection is dead.
                    if (await Engine.WarmAsync(member, _stop.Token) || await Engine.WarmAsync(member, _stop.Token))
                        _warm[name] = true;
                })
        );

    private async Task<bool> HasLeaderEndedAsync()
    {
        if (Interlocked.Exchange(ref _isReopened, false) && !IsOnlyMember && _engine!.Leader is null)
            return true;
        if (Interlocked.Exchange(ref _closedLeader, null) is not { } closed)
            return false;
        await Task.Delay(ClosingTime, _stop.Token);
        var hasEnded = Interlocked.Exchange(ref _mayLeaderReopen, false) || await IsRefusedAsync(closed.EndPoint);
        if (!closed.EndPoint.Equals(_engine!.Leader?.EndPoint))
            return false;
        if (!hasEnded && closed.ProbesLeft > 1)
            Interlocked.CompareExchange(ref _closedLeader, closed with { ProbesLeft = closed.ProbesLeft - 1 }, null);
        return hasEnded;
    }

    private async Task<bool> IsRefusedAsync(IPEndPoint member)
    {
        try
        {
            await using var connection = await _transport.Outgoing.ConnectAsync(member, _stop.Token);
            return false;
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return e is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
        }
    }

    /// <summary>The member whose connection to this one has closed while it was the leader.</summary>
    private sealed record ClosedLeader(IPEndPoint EndPoint, int ProbesLeft);
}
