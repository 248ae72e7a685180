using Drcm.Node.Host.Clock;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Connections;

/// <content>The new owner tickles the clients of the former one.</content>
internal sealed partial class ConnectionKeeper
{
    /// <summary>The pause before each round, in milliseconds. The first round follows the second announcement, so that
    /// the answers come here. Linux answers one tickle in 500 ms. The last round is for routed networks.</summary>
    private static readonly ImmutableArray<int> RoundPauses = [60, 140, 600, 1200, 6000];

    private readonly PriorityQueue<Round, TimeSpan> _rounds = new();

    /// <summary>Call after a resource has started. Returns at once.</summary>
    public void Started(ResourceDefinition resource, LogIndex token)
    {
        if (resource is not IpAddressDefinition ip || ConnectionRules.RowOf(_state, ip.Id) is null)
            return;
        lock (_lock)
            Schedule(new Round(ip, token, 0));
        Wake();
    }

    private void Schedule(Round round) =>
        _rounds.Enqueue(round, MonotonicClock.Now + TimeSpan.FromMilliseconds(RoundPauses[round.Number]));

    /// <summary>Each round takes the newest list, because the last one of a planned move may arrive late.</summary>
    private void Tickle(SocketTable sockets)
    {
        List<(Round Round, ConnectionList List)> due = [];
        lock (_lock)
        {
            while (_rounds.TryPeek(out var next, out var at) && at <= MonotonicClock.Now)
            {
                _rounds.Dequeue();
                if (!next.IsLast)
                    Schedule(next with { Number = next.Number + 1 });
                // A list with a later token is from the node to which the address has moved on.
                if (_received.Of(next.Row.Id) is { } received && received.Token <= next.Token)
                    due.Add((next, received));
            }
        }
        if (due.Count == 0)
            return;
        var used = due.Where(d => d.Round.IsLast).Select(d => d.List).ToHashSet();
        _received.ForgetAll(used.Contains);
        if (LeaseRest <= TimeSpan.Zero)
            return;
        var host = HostAddresses();
        sockets.Read([.. due.Select(d => d.List.Address)]);
        foreach (var (round, list) in due)
        {
            if (ConnectionRules.PlaceOf(round.Row, host, isOf) is { } at && RawAddress.Of(at.Address) == list.Address)
                Tickles.Send(at, list.Connections.Except(sockets.Of(at).ToArray()));
        }
    }

    private sealed record Round(IpAddressDefinition Row, LogIndex Token, int Number)
    {
        public bool IsLast => Number == RoundPauses.Length - 1;
    }
}
