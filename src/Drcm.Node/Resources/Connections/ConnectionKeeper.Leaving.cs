using System.Collections.Concurrent;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.Node.Protection.Gate;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Connections;

/// <content>In a planned move, the old owner refuses new connections and resets the others. After the stop it sends a
/// last list, so that the new owner reaches every client that has missed its reset.</content>
internal sealed partial class ConnectionKeeper
{
    private const string NotRefused = "new connections are not refused before a move, so the new owner ends them";
    private const string NotReset = "connections are not reset before a move, so the new owner ends them";

    private readonly ConcurrentQueue<Departure> _asked = new();
    private readonly List<Departure> _departures = [];

    /// <summary>Addresses of databases that are refused after their removal too, until <see cref="_leftUntil"/>. Their
    /// clients are trying again and again, so each would otherwise lose a SYN in the gap, and wait a second.</summary>
    private readonly HashSet<InterfaceAddress> _left = [];
    private TimeSpan _leftUntil = TimeSpan.MaxValue;

    /// <summary>The time within which the next owner usually has announced an address.</summary>
    internal TimeSpan GapMax { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Longest delay of a planned stop. The kernel resets 10,000 connections in about half of it.</summary>
    internal TimeSpan StopDelayMax { get; init; } = TimeSpan.FromMilliseconds(200);

    private TimeSpan LeaseRest => (leaseEnd() ?? TimeSpan.Zero) - MonotonicClock.Now;

    /// <summary>Runs the stop of a resource. If an address moves, this first resets its connections, for at most half
    /// of the remaining lease.</summary>
    public async Task<T> StopAsync<T>(ResourceDefinition resource, LogIndex token, Func<Task<T>> stop)
    {
        var isMove = _moves.TryRemove(resource.Id, out var revoked) && revoked == token;
        var time = TimeSpan.FromTicks(Math.Min(LeaseRest.Ticks / 2, StopDelayMax.Ticks));
        if (!isMove || time <= TimeSpan.Zero || resource is not IpAddressDefinition ip)
            return await stop();
        var departure = new Departure(ip, token);
        _asked.Enqueue(departure);
        Wake();
        try
        {
            await departure.Reset.Task.WaitAsync(time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return await stop();
        }
        finally
        {
            departure.Stopped.SetResult();
            Wake();
        }
    }

    private void BeginDepartures(SocketTable sockets, TcpRefusal refusal)
    {
        List<Departure> begun = [];
        while (_asked.TryDequeue(out var asked))
            begun.Add(asked);
        if (begun.Count == 0)
            return;
        _departures.AddRange(begun);
        Try(NotListed, () =>
        {
            var host = HostAddresses();
            begun.ForEach(d => d.Place = ConnectionRules.PlaceOf(d.Row, host, isOf) ?? FormerPlace(d.Row, host));
            Collect(sockets, begun);
        });
        var ofDatabases = begun.FindAll(d => d.Place is not null && ConnectionRules.IsOfDatabase(_state, d.Row.Id));
        if (ofDatabases.Count > 0)
        {
            _left.UnionWith(ofDatabases.Select(d => d.Place!.Value));
            _leftUntil = MonotonicClock.Now + GapMax;
        }
        var places = WithClients(begun.Where(d => !d.Stopped.Task.IsCompleted));
        if (places.Length + ofDatabases.Count > 0)
            Refuse(refusal);
        if (places.Length > 0)
            Try(NotReset, () => sockets.Destroy(places));
        begun.ForEach(d => d.Reset.SetResult());
    }

    private void Refuse(TcpRefusal refusal) => Try(NotRefused, () => refusal.Set(WithClients(_departures), [.. _left]));

    /// <summary>On a busy host, the stop may not have waited. The sockets outlive their address.</summary>
    private static InterfaceAddress? FormerPlace(IpAddressDefinition ip, ILookup<IPAddress, InterfaceAddress> host) =>
        ConnectionRules.AddressesOf(ip).ToArray() is [var address] && !host.Contains(address)
            ? new InterfaceAddress("", address, IsDuplicate: false)
            : null;

    private void EndDepartures(SocketTable sockets, TcpRefusal refusal)
    {
        if (MonotonicClock.Now >= _leftUntil)
        {
            _left.Clear();
            _leftUntil = TimeSpan.MaxValue;
            Refuse(refusal);
        }
        var ended = _departures.Where(d => d.Stopped.Task.IsCompleted).ToHashSet();
        if (_departures.RemoveAll(ended.Contains) == 0)
            return;
        var wasRefused = WithClients(ended).Length > 0;
        Try(NotListed, () => Collect(sockets, ended));
        foreach (var departure in ended)
        {
            if (departure is not { Place: { } place, Connections.Count: > 0 })
                continue;
            Connection[] connections = [.. departure.Connections.Take(ConnectionList.ConnectionsMax)];
            Send(new ConnectionList(departure.Row.Id, departure.Token, RawAddress.Of(place.Address), connections));
        }
        if (wasRefused)
            Refuse(refusal);
    }

    private static void Collect(SocketTable sockets, IEnumerable<Departure> departures)
    {
        var placed = departures.Where(d => d.Place is not null).ToList();
        if (placed.Count == 0)
            return;
        sockets.Read([.. placed.Select(d => RawAddress.Of(d.Place!.Value.Address))]);
        placed.ForEach(d => d.Connections.UnionWith(sockets.Of(d.Place!.Value).ToArray()));
    }

    private static InterfaceAddress[] WithClients(IEnumerable<Departure> departures) =>
        [.. departures.Where(d => d.Connections.Count > 0).Select(d => d.Place!.Value)];

    private sealed class Departure(IpAddressDefinition row, LogIndex token)
    {
        public IpAddressDefinition Row => row;

        public LogIndex Token => token;

        /// <summary>Null: the connections are left alone.</summary>
        public InterfaceAddress? Place { get; set; }

        public HashSet<Connection> Connections { get; } = [];

        public TaskCompletionSource Reset { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Stopped { get; } = new();
    }
}
