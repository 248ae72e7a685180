using System.Collections.Concurrent;
using System.Net.Sockets;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Announcements;
using Drcm.Node.Resources.Probes;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Addresses;

/// <summary>Adds floating addresses to their interfaces and removes them, in place of <c>ipv4addr.sh</c>. Each check
/// and the changes that follow from it are one turn of <see cref="AddressTurns"/>, so that renewing a lifetime cannot
/// restore an address that a stop has removed. Thread-safe.</summary>
internal sealed class AddressHolder
{
    private const string EndedBefore = "ended before it was put there";

    private readonly ConcurrentDictionary<PlacedAddress, (Task<byte[]?> Answer, TimeSpan At)> _asked = new();

    /// <summary>Rows without an interface, as they were placed, until their stop. A network manager may remove the
    /// host's own address for a moment, together with the floating one.</summary>
    private readonly ConcurrentDictionary<ResourceId, IpAddressDefinition> _found = new();

    private readonly Lock _lock = new();
    private readonly AddressTurns _turns;
    private readonly OwnRemovals _own = new();
    private long _leaseEndTicks;

    public NeighbourProbe Probe { get; }

    /// <summary>Some address may have a lifetime. True at first, because an earlier daemon may have set one.</summary>
    private volatile bool _hasLifetimes = true;

    /// <param name="routes">Null: routes are kept only in memory.</param>
    public AddressHolder(NeighbourProbe probe, RouteKeeper? routes = null)
    {
        (Probe, Routes) = (probe, routes ?? new RouteKeeper());
        _turns = new AddressTurns(_lock, ip => LinksOf(ip), Routes);
    }

    public RouteKeeper Routes { get; }

    /// <summary>Greatest age of an early probe of the neighbours that a start still uses.</summary>
    internal TimeSpan EarlyMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The interface indexes that are recorded for a row: <see cref="InterfaceRecord.Of"/>.</summary>
    public Func<IpAddressDefinition, ImmutableArray<uint>> LinksOf { get; init; } = _ => [];

    /// <summary>Receives the interface that was found for a row without one, before the address is added.</summary>
    public Action<IpAddressDefinition, uint> Found { get; init; } = (_, _) => { };

    /// <summary>End of the lease by <see cref="MonotonicClock"/>; null: no address is added.</summary>
    public TimeSpan? LeaseEnd
    {
        get => Interlocked.Read(ref _leaseEndTicks) is > 0 and var ticks ? new TimeSpan(ticks) : null;
        set => Interlocked.Exchange(ref _leaseEndTicks, value?.Ticks ?? 0);
    }

    /// <summary>Whether the kernel gate covers an address, which then needs no lifetime. Each renewal of a lifetime
    /// would wake every program that watches addresses.</summary>
    public Func<ScopedAddress, bool> IsGated { get; set; } = _ => false;

    /// <inheritdoc cref="AddressTurns.RoutesLost"/>
    public Action<IPAddress, string>? RoutesLost
    {
        get => _turns.RoutesLost;
        set => _turns.RoutesLost = value;
    }

    /// <summary>Asks the neighbours now, so that a start soon after does not have to wait for their answer.</summary>
    /// <returns>Ends with the answer.</returns>
    public async Task PrepareAsync(IpAddressDefinition ip)
    {
        try
        {
            var (place, answer, _) = await _turns.TakeAsync(turn => Plan(turn, ip, CancellationToken.None));
            if (place is not { } there)
                return;
            _asked[there] = (answer, MonotonicClock.Now);
            await answer;
        }
        catch (IOException)
        {
            // The start asks again, and reports it.
        }
    }

    /// <summary>Asks the neighbours for the address, or reuses the answer if they were asked for this start
    /// already.</summary>
    private Task<byte[]?> AnswerAsync(LinkState link, PlacedAddress place, CancellationToken cancellationToken) =>
        _asked.TryRemove(place, out var asked) && MonotonicClock.Now - asked.At < EarlyMax
            ? asked.Answer
            : Probe.AskAsync(link.Name, place.Address, cancellationToken);

    /// <summary>Adds the address. Asks the neighbours first whether another host uses it, unless this host has it
    /// already.</summary>
    public async Task<WorkStep> StartAsync(IpAddressDefinition ip, CancellationToken cancellationToken)
    {
        try
        {
            var (place, answer, problem) = await _turns.TakeAsync(turn => Plan(turn, ip, cancellationToken));
            if (place is not { } there)
                return new WorkStep(problem);
            if (await answer is { } holder)
                return new WorkStep($"{there.Address} is in use by another host ({NeighbourProbe.Text(holder)})")
                {
                    IsConflict = true,
                };
            return new WorkStep(await _turns.TakeAsync(turn => Put(turn, ip, there, cancellationToken)));
        }
        catch (IOException e)
        {
            var place = ip.IsAuto ? "its interface" : ip.Interface;
            return new WorkStep($"{ip.Address} could not be put on {place}: {e.Message}");
        }
        catch (OperationCanceledException)
        {
            return new WorkStep(EndedBefore);
        }
    }

    /// <summary>Removes the address from the interfaces of its row, also if they were renamed. An equal address on
    /// another interface belongs to the host.</summary>
    /// <returns>Null: the address is on none of them. Otherwise the reason why it still is.</returns>
    public async Task<string?> StopAsync(IpAddressDefinition ip)
    {
        _found.TryRemove(ip.Id, out _);
        try
        {
            return await _turns.TakeAsync<string?>(turn =>
            {
                string? problem = null;
                foreach (var held in turn.Of(ip))
                {
                    Remove(turn, held, result =>
                    {
                        if (!result.IsDone && !result.WasGone)
                            problem = $"{held.Address} could not be taken from {held.Interface}: {result}";
                    });
                }
                return () => problem;
            });
        }
        catch (IOException e)
        {
            return $"{ip.Address} could not be taken away: {e.Message}";
        }
    }

    /// <summary>Checks whether the address is on this host.</summary>
    public async Task<ProbeResult> ProbeAsync(IpAddressDefinition ip)
    {
        try
        {
            return await _turns.TakeAsync<ProbeResult>(turn =>
            {
                var seen = ProbeIn(turn, ip);
                // An earlier daemon may have placed it.
                if (ip.IsAuto && seen.State == ProbeState.Active && !_found.ContainsKey(ip.Id))
                    Remember(turn, ip);
                return () => seen;
            });
        }
        catch (IOException e)
        {
            return new ProbeResult(ProbeState.Unknown, $"the addresses of this host could not be read: {e.Message}");
        }
    }

    /// <summary>Checks for the address within a turn. An address whose interface was renamed still works there. If
    /// another interface has the name now, the address has to move to that one.</summary>
    private static ProbeResult ProbeIn(AddressTurn turn, IpAddressDefinition ip)
    {
        InterfaceAddress[] places = [.. turn.Of(ip)];
        if (ip.HasSeveral && ip.In(turn.All.Select(a => a.Network)) is { } taken)
        {
            var wanted = IPAddress.Parse(taken.Address);
            if (Array.FindAll(places, a => !a.Address.Equals(wanted)) is [var other, ..])
                return new ProbeResult(
                    ProbeState.Unknown,
                    $"{other.Address} is on {other.Interface}, but the address for this host is {wanted}"
                );
        }
        InterfaceAddress[] named = Array.FindAll(places, a => turn.IsNamed(ip, a));
        return named.Length == 0 && places.Length > 0 && ip.Devices.Any(d => turn.Link(d) is not null)
            ? new ProbeResult(
                ProbeState.Unknown,
                $"{ip.Address} is on {places[0].Interface}, which was renamed, and not on {ip.BareInterface}"
            )
            : IpAddressProbe.Of(ip, named.Length > 0 ? named : places);
    }

    /// <summary>The row for the stop of a custom script, with the present name of an interface that was renamed.
    /// Saves the routes that would leave with the address.</summary>
    public async Task<IpAddressDefinition> AsNamedNowAsync(IpAddressDefinition ip)
    {
        try
        {
            return await _turns.TakeAsync<IpAddressDefinition>(turn =>
            {
                Routes.Save([ip]);
                InterfaceAddress[] renamed = [.. turn.Of(ip).Where(a => !turn.IsNamed(ip, a))];
                return () => renamed.Length > 0 ? ip with { Interface = renamed[0].Interface } : ip;
            });
        }
        catch (IOException)
        {
            // The check after the stop reports it.
            return ip;
        }
    }

    /// <inheritdoc cref="RouteKeeper.Restore"/>
    /// <exception cref="IOException">The task fails with it if the kernel did not answer.</exception>
    public Task RestoreRoutesAsync() =>
        _turns.TakeAsync<bool>(_ =>
        {
            Routes.Restore();
            return () => true;
        });

    /// <summary>The address that a row has, or has just lost, on this host.</summary>
    public string AddressOf(IpAddressDefinition ip) => _found.GetValueOrDefault(ip.Id, ip).Address;

    /// <summary>Whether an address of this host is the floating one of the row. Otherwise it belongs to the
    /// host.</summary>
    public bool IsOf(IpAddressDefinition ip, InterfaceAddress address) =>
        address.IsOn(ip) || (address.Link != 0 && LinksOf(ip).Contains(address.Link));

    /// <summary>Whether at least one of these addresses has a lifetime that must be renewed or removed, or needs
    /// one.</summary>
    public bool IsToRefresh(IReadOnlyCollection<ScopedAddress> addresses) =>
        _hasLifetimes || addresses.Any(a => !IsGated(a));

    /// <summary>Renews the lifetimes of the addresses on this host, until a little after the end of the lease. Does not
    /// add missing ones.</summary>
    /// <exception cref="IOException">The task fails with it if the kernel did not answer.</exception>
    public Task RefreshAsync(IReadOnlyCollection<IpAddressDefinition> rows) =>
        _turns.TakeAsync<bool>(turn =>
        {
            if (IsLeaseOver(out var rest))
                return () => false;
            _hasLifetimes = false;
            foreach (var held in rows.SelectMany(turn.Of))
            {
                var lifetime = LifetimeOf(held.Scoped, rest);
                if (lifetime is not null || held.Expires)
                    turn.Change(AddressChange.Refresh(WithoutSharedRoute(held.Placed, turn.All), lifetime), _ => { });
            }
            return () => true;
        });

    /// <summary>Removes and adds again the floating addresses that precede the host's own one, because outgoing
    /// connections use the first IPv4 address of a network.</summary>
    /// <param name="held">Rows whose addresses drcm adds itself.</param>
    /// <exception cref="IOException">The task fails with it if the kernel did not answer.</exception>
    public Task PutBehindAsync(InterfaceAddress own, IEnumerable<IpAddressDefinition> held) =>
        _turns.TakeAsync<bool>(turn =>
        {
            var rows = held.SelectMany(ip => turn.Of(ip).Select(a => (Row: ip, Held: a))).ToLookup(p => p.Held);
            var network = turn.All.FindAll(a => a.Link == own.Link && a.Placed.Network == own.Placed.Network);
            // A stop in the same batch must not be undone.
            var first = network.TakeWhile(rows.Contains).ExceptBy(turn.Removed, a => a.Address).ToArray();
            if (first.Length == 0 || network.TrueForAll(rows.Contains))
                return () => false;
            if (IsLeaseOver(out var rest) || !Secondaries.Keep(own.Interface, own.Address))
                return () => false;
            foreach (var address in first)
            {
                var row = rows[address].First().Row.In([own.Network]);
                if (row is null || AddressPlace.Of(turn.Link, row, out _, out _) is not { } place)
                    continue;
                if (place.Link != address.Link || !place.Address.Equals(address.Address))
                    continue;
                Remove(turn, address, _ => { });
                turn.Change(AddressChange.Add(place, LifetimeOf(place.Scoped, rest)), _ => { });
            }
            return () => true;
        });

    /// <returns>The place for the address, and the answer of the neighbours. They are not asked for an address on
    /// loopback or one that is already here.</returns>
    private Func<(PlacedAddress? Place, Task<byte[]?> Answer, string? Problem)> Plan(
        AddressTurn turn,
        IpAddressDefinition ip,
        CancellationToken cancellationToken
    )
    {
        var networks = ip.IsAuto ? turn.All.Select(a => a.Network) : [];
        var row = ip.In(networks) ?? _found.GetValueOrDefault(ip.Id, ip);
        if (ip.IsAuto && row.FaultIn(networks) is var (what, remedy))
            return () => (null, Task.FromResult<byte[]?>(null), $"{what}; {remedy}");
        var place = AddressPlace.Of(turn.Link, row, out var link, out var problem);
        if (place is { } found)
            Secondaries.Keep(link!.Name, found.Address);
        var isAsked =
            place is { } there
            && link is { IsLoopback: false }
            && !ip.SkipsArpProbe
            && !turn.Of(ip).Any(a => a.Link == there.Link && a.Address.Equals(there.Address));
        var answer = isAsked ? AnswerAsync(link!, place!.Value, cancellationToken) : Task.FromResult<byte[]?>(null);
        return () => (place, answer, problem);
    }

    private Func<string?> Put(
        AddressTurn turn,
        IpAddressDefinition ip,
        PlacedAddress place,
        CancellationToken cancellationToken
    )
    {
        if (cancellationToken.IsCancellationRequested)
            return () => EndedBefore;
        if (IsLeaseOver(out var rest))
            return () => $"the lease ended before {place.Address} was put there";
        if (ip.IsAuto)
        {
            Found(ip, place.Link);
            Remember(turn, ip);
        }
        var isHere = false;
        foreach (var held in turn.Of(ip))
        {
            // An earlier run left another address of the row, or this one on another interface or with another prefix
            // length. The kernel would answer for both.
            var isSame = held.Address.Equals(place.Address) && held.PrefixLength == place.PrefixLength;
            if (!isSame || held.Link != place.Link || held.IsDuplicate)
                Remove(turn, held, _ => { });
            else
                isHere = true;
        }
        place = WithoutSharedRoute(place, turn.All);
        var lifetime = LifetimeOf(place.Scoped, rest);
        string? problem = null;
        turn.Change(isHere ? AddressChange.Refresh(place, lifetime) : AddressChange.Add(place, lifetime), result =>
        {
            if (!result.IsDone && !result.WasThere)
                problem = $"{place.Address} could not be put on its interface: {result}";
        });
        return () => problem;
    }

    private void Remember(AddressTurn turn, IpAddressDefinition ip)
    {
        if (ip.In(turn.All.Select(a => a.Network)) is { } row)
            _found[ip.Id] = row;
    }

    /// <summary>Whether the kernel reports a removal by this object. Each removal matches one report.</summary>
    public bool WasOwn(InterfaceAddress gone)
    {
        lock (_lock)
            return _own.Take(gone);
    }

    /// <summary>Forgets the removals by this object that the kernel has not reported yet. Call when notifications were
    /// lost or have just started: earlier removals will not be reported.</summary>
    public void ForgetOwn()
    {
        lock (_lock)
            _own.Clear();
    }

    private void Remove(AddressTurn turn, InterfaceAddress held, Action<RouteResult> done)
    {
        Secondaries.Keep(held.Interface, held.Address);
        turn.Change(AddressChange.Remove(held.Placed), result =>
        {
            // The monitor processes the report of this removal only after the turn.
            if (result.IsDone)
                _own.Add(held);
            done(result);
        });
    }

    private bool IsLeaseOver(out TimeSpan rest)
    {
        rest = (LeaseEnd ?? TimeSpan.Zero) - MonotonicClock.Now;
        return rest <= TimeSpan.Zero;
    }

    /// <param name="rest">Remaining time of the lease.</param>
    /// <returns>Null: no limit.</returns>
    private TimeSpan? LifetimeOf(ScopedAddress address, TimeSpan rest)
    {
        if (IsGated(address))
            return null;
        _hasLifetimes = true;
        return rest + TimingRules.LifetimeReserve;
    }

    /// <summary>Leaves out the prefix route of an IPv6 address if the interface has a permanent address in the same
    /// network. The route belongs to the permanent address, not to the floating one.</summary>
    private PlacedAddress WithoutSharedRoute(PlacedAddress place, List<InterfaceAddress> all)
    {
        if (place.Address.AddressFamily != AddressFamily.InterNetworkV6)
            return place;
        var network = place.Network;
        return place with
        {
            HasPrefixRoute = !all.Exists(a =>
                a.Link == place.Link
                && !a.Expires
                && !IsGated(a.Scoped)
                && a.PrefixLength == place.PrefixLength
                && !a.Address.Equals(place.Address)
                && network.Contains(a.Address)
            ),
        };
    }
}
