using System.Collections.Concurrent;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Protection.Gate;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Resources.Connections;

/// <summary>The part that ends the clients' connections when a floating address moves
/// (docs/internals/connections.md). One thread does all of its work. No start and no release at the end of a lease
/// waits for that thread. Thread-safe.</summary>
/// <param name="table">Name of the table for <see cref="TcpRefusal"/>.</param>
/// <param name="isOf">Whether an address of the host is on an interface of the row.</param>
/// <param name="leaseEnd">End of this node's lease by <see cref="MonotonicClock"/>; null: it has none.</param>
internal sealed partial class ConnectionKeeper(
    NodeId self,
    string table,
    IPeerRequests peers,
    Func<IpAddressDefinition, InterfaceAddress, bool> isOf,
    Func<TimeSpan?> leaseEnd,
    ILogger<ConnectionKeeper> logger
)
{
    private readonly object _lock = new();
    private readonly ReceivedLists _received = new();
    private readonly HashSet<string> _warned = new(StringComparer.Ordinal);

    /// <summary>The token under which each address was last revoked for a move.</summary>
    private readonly ConcurrentDictionary<ResourceId, LogIndex> _moves = new();
    private volatile ClusterState _state = ClusterState.Empty;
    private bool _isWoken;

    /// <summary>Receives each new state, before the reconciler acts on it.</summary>
    public void Follow(ClusterState state, ImmutableArray<AppliedEvent> events)
    {
        _state = state;
        foreach (var applied in events)
        {
            if (applied is not { IsEffective: true, Event: { Event: SlotRevoked revoked, Cause: { } cause } })
                continue;
            var id = revoked.Slot.Resource;
            if (cause.Owner != self || ConnectionRules.RowOf(state, id) is null)
                continue;
            var hasBackup = ConnectionRules.Backups(state, id, self).Any(node => node.Standby == StandbyKind.None);
            if (ConnectionRules.IsMove(cause, hasBackup))
                _moves[id] = revoked.Token;
        }
    }

    /// <summary>Starts the thread, in the network namespace of the caller.</summary>
    public Task RunAsync(CancellationToken cancellationToken)
    {
        peers.Serve(PeerKind.Connections, (request, _) =>
        {
            var lists = ConnectionList.Decode(request.Body);
            if (lists is null)
                throw new InvalidDataException($"the connections of {request.From} cannot be read");
            lists.ForEach(_received.Put);
            return ValueTask.FromResult(ReadOnlyMemory<byte>.Empty);
        });
        return Task.Factory.StartNew(
            () => Run(cancellationToken),
            cancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
    }

    private void Run(CancellationToken cancellationToken)
    {
        using var sockets = new SocketTable();
        using var refusal = new TcpRefusal(table);
        using var ending = cancellationToken.Register(Wake);
        while (!cancellationToken.IsCancellationRequested)
        {
            BeginDepartures(sockets, refusal);
            EndDepartures(sockets, refusal);
            Try("clients of a moved address are not told that their connections have ended", () => Tickle(sockets));
            if (MonotonicClock.Now >= _listAt)
                ListOwn(sockets);
            lock (_lock)
            {
                var next = _rounds.TryPeek(out _, out var due) && due < _listAt ? due : _listAt;
                var rest = (next < _leftUntil ? next : _leftUntil) - MonotonicClock.Now;
                if (!_isWoken && rest > TimeSpan.Zero)
                    Monitor.Wait(_lock, rest + TimeSpan.FromMilliseconds(1));
                _isWoken = false;
            }
        }
    }

    private void Wake()
    {
        lock (_lock)
        {
            _isWoken = true;
            Monitor.Pulse(_lock);
        }
    }

    private static ILookup<IPAddress, InterfaceAddress> HostAddresses() =>
        NetlinkAddresses.List().ToLookup(a => a.Address);

    /// <param name="loss">What it means if the work fails.</param>
    private void Try(string loss, Action work) => _ = BestEffort.Do(work, why => WarnOnce(loss, why));

    private void WarnOnce(string loss, string why)
    {
        if (_warned.Add(loss))
            LogLoss(loss, why);
    }

    [LoggerMessage(2360, LogLevel.Warning, "{Loss} ({Why}); see \"Open connections\" in docs/faults.md")]
    private partial void LogLoss(string loss, string why);
}
