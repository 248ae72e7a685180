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

    /// <summary>Members that have answered this one since their last connection to it has closed.</summary>
    private readonly ConcurrentDictionary<string, bool> _warm = new(StringComparer.Ordinal);

    /// <summary>The member whose connection to this one has closed while it was the leader.</summary>
    private IPEndPoint? _closedLeader;

    private void OnClosed(string member)
    {
        _warm.TryRemove(member, out _);
        if (_engine?.Leader is not { IsRemote: true } leader || NameOf(leader) != member) return;
        Volatile.Write(ref _closedLeader, (IPEndPoint)leader.EndPoint);
        _standingChanged.Raise();
    }

    private Task WarmAsync(Engine engine) => Task.WhenAll(engine.Members.Where(m => m.IsRemote).Select(async member =>
    {
        if (NameOf(member) is not { } name || _warm.ContainsKey(name)) return;
        // The first request finds out that an old connection is dead.
        if (await Engine.WarmAsync(member, _stop.Token) || await Engine.WarmAsync(member, _stop.Token)) _warm[name] = true;
    }));

    private async Task<bool> HasLeaderEndedAsync()
    {
        if (Interlocked.Exchange(ref _closedLeader, null) is not { } leader) return false;
        await Task.Delay(ClosingTime, _stop.Token);
        try
        {
            await using var connection = await _transport.Outgoing.ConnectAsync(leader, _stop.Token);
            return false;
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return e is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
                && leader.Equals(_engine!.Leader?.EndPoint);
        }
    }
}
