using Drcm.Node.Host.Clock;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;

namespace Drcm.Node.Resources.Connections;

/// <content>The owner lists its connections for the backup nodes.</content>
internal sealed partial class ConnectionKeeper
{
    private const string NotListed = "connections are not listed, so their clients may hang after a failover";

    /// <summary>The pause after a listing, as a multiple of its processor time: half a percent of a core.</summary>
    private const int PauseShare = 200;

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(10);

    /// <summary>Least pause while no address has a connection.</summary>
    private static readonly TimeSpan IdlePause = TimeSpan.FromSeconds(1);

    private readonly Dictionary<NodeId, ListSender> _senders = [];

    /// <summary>The newest lists of this node that are not empty.</summary>
    private Dictionary<ResourceId, ConnectionList> _listed = [];
    private List<(IpAddressDefinition Row, LogIndex Token)> _owned = [];
    private HashSet<RawAddress> _ownedAddresses = [];
    private ClusterState? _ownedIn;
    private TimeSpan _listAt;
    private TimeSpan _lastCost;

    private void ListOwn(SocketTable sockets)
    {
        FollowState();
        var before = MonotonicClock.ThreadTime;
        if (_owned.Count > 0)
            Try(NotListed, () => SendChanges(sockets));
        else
            _listed.Clear();
        var cost = MonotonicClock.ThreadTime - before;
        // One costly listing, such as the first, does not lengthen the pause.
        var ticks = PauseShare * Math.Min(cost.Ticks, _lastCost.Ticks);
        var least = _listed.Count > 0 ? PauseMin : IdlePause;
        _listAt = MonotonicClock.Now + TimeSpan.FromTicks(Math.Clamp(ticks, least.Ticks, PauseMax.Ticks));
        _lastCost = cost;
    }

    private void FollowState()
    {
        var state = _state;
        if (ReferenceEquals(state, _ownedIn))
            return;
        _ownedIn = state;
        _owned = [];
        foreach (var slot in state.Slots.Values.Where(s => s.Owner == self))
        {
            if (ConnectionRules.RowOf(state, slot.Id.Resource) is { } row)
                _owned.Add((row, slot.Token));
        }
        _ownedAddresses = [.. _owned.SelectMany(o => ConnectionRules.AddressesOf(o.Row)).Select(a => RawAddress.Of(a))];
        _received.ForgetAll(list => ConnectionRules.IsOutdated(state, list, self));
        foreach (var gone in _senders.Keys.Where(node => !state.Nodes.ContainsKey(node)).ToArray())
            _senders.Remove(gone);
    }

    /// <summary>Sends nothing for an address that is leaving or gone, so the backup nodes keep its last list.</summary>
    private void SendChanges(SocketTable sockets)
    {
        sockets.Read(_ownedAddresses);
        if (sockets.Count == 0 && _listed.Count == 0)
            return;
        if (sockets.Count > sockets.Limit)
            WarnOnce($"some {NotListed}", $"this node has {sockets.Count}, and lists {sockets.Limit}");
        var (host, former) = (HostAddresses(), _listed);
        var leaving = _departures.Select(d => d.Row.Id).ToHashSet();
        _listed = [];
        foreach (var (row, token) in _owned)
        {
            if (leaving.Contains(row.Id) || ConnectionRules.PlaceOf(row, host, isOf) is not { } place)
                continue;
            var connections = sockets.Of(place);
            var list = former.GetValueOrDefault(row.Id);
            if (list is null && connections.IsEmpty)
                continue;
            if (list is null || list.Token != token || !connections.SequenceEqual(list.Connections))
                list = new ConnectionList(row.Id, token, RawAddress.Of(place.Address), connections.ToArray());
            if (!connections.IsEmpty)
                _listed[row.Id] = list;
            Send(list);
        }
    }

    private void Send(ConnectionList list)
    {
        foreach (var backup in ConnectionRules.Backups(_state, list.Row, self))
        {
            if (!_senders.TryGetValue(backup.Id, out var sender))
                _senders[backup.Id] = sender = new ListSender(backup.Id, peers);
            sender.Offer(list, backup.Incarnation);
        }
    }
}
