using System.Collections.Concurrent;
using System.Net.Sockets;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Protection.Gate;
using Drcm.Node.Resources.Announcements;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Resources.Addresses;

/// <summary>Binds this node's floating addresses to its lease: gate, lifetimes, announcements and the kernel's
/// notifications. Receives each renewal of the lease, the running resources and the configuration, and uses the newest
/// of each. Thread-safe.</summary>
internal sealed class FloatingAddresses : IDisposable
{
    /// <summary>The loopback interface, which has no neighbours. A cluster on one machine uses it.</summary>
    private const string Loopback = "lo";

    /// <summary>Least time until a gate counts as stuck. With a fast timing, a normal write may outlast D.</summary>
    private static readonly TimeSpan GateStallMin = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly NodeId _self;
    private readonly AddressHolder _holder;
    private readonly InterfaceRecord _interfaces;
    private readonly KernelGate _gate;
    private readonly AddressMonitor _monitor;
    private readonly AddressAnnouncer _announcer;
    private readonly ClaimMonitor _claims;
    private readonly CancellationTokenSource _ending = new();
    private readonly ConcurrentDictionary<ResourceId, string> _removedFrom = new();
    private TimeSpan? _leaseEnd;
    private TimeSpan? _deadline;
    private (TimeSpan? LeaseEnd, TimeSpan? Deadline) _ordered;
    private TimeSpan _deadAfter;
    private bool _isGateStuck;
    private Rows _held = Rows.None;

    /// <summary>The addresses that the log has assigned to this node. Others may be left from an earlier run: until
    /// they are removed, they are neither announced nor let through.</summary>
    private Rows _assigned = Rows.None;
    private Rows _listed = Rows.None;

    /// <summary>Listed addresses that the host has on an interface outside of their row, and that interface.</summary>
    private Dictionary<IPAddress, string> _ownOfHost = [];
    private ImmutableArray<ScopedAddress> _open = [];
    private ImmutableArray<ScopedAddress> _gated = [];
    private bool _isRemoved;

    public FloatingAddresses(
        NodeId self,
        AddressHolder holder,
        InterfaceRecord interfaces,
        KernelGate gate,
        AddressAnnouncer announcer,
        ClaimMonitor claims,
        Func<Action<InterfaceAddress>, AddressMonitor> monitor
    )
    {
        (_self, _holder, _interfaces, _gate, _announcer, _claims) = (self, holder, interfaces, gate, announcer, claims);
        _monitor = monitor(Removed);
        Coverage = new GateCoverage(gate);
        holder.IsGated = gate.Covers;
        holder.RoutesLost = RoutesLost;
        _monitor.Added = Added;
        _monitor.Listed = Listed;
        _monitor.Listed += CorrectOrder;
        _monitor.Relinked = AnnounceAgain;
        claims.Claimed = Claimed;
    }

    /// <summary>Reports that another program has removed an address that this node owns. May be called on any
    /// thread.</summary>
    public Action<ResourceId>? Disturbed { get; set; }

    /// <summary>Receives a problem that somebody outside of drcm causes with a floating address, as a clause with cause
    /// and remedy; on any thread.</summary>
    public Action<ResourceId, AddressTrouble, string>? Noticed { get; set; }

    /// <summary>Receives all floating addresses that this host has as its own, whenever they have changed; on any
    /// thread.</summary>
    public Action<ImmutableArray<AddressReport>>? OwnAddressesSeen { get; set; }

    /// <summary>Receives whether the gate is stuck: it has not opened for D under a lease. On any thread.</summary>
    public Action<bool>? GateChanged { get; set; }

    public GateCoverage Coverage { get; }

    /// <summary>Whether this node has an address to gate.</summary>
    public bool NeedsGate
    {
        get
        {
            lock (_lock)
                return !_gated.IsEmpty;
        }
    }

    /// <summary>Why the kernel gate does not cover the addresses; null: it does.</summary>
    public string? GateProblem => _gate.Problem;

    /// <param name="adopted">The resources that the previous incarnation left running, under
    /// <paramref name="leaseEnd"/>.</param>
    /// <param name="announceInterval">Zero: an address is announced only when it starts here.</param>
    public void Start(
        ClusterDefinition definition,
        RunTable adopted,
        TimeSpan? leaseEnd,
        TimeSpan? deadline,
        TimeSpan announceInterval
    )
    {
        _gate.Start();
        _claims.Start();
        _leaseEnd = leaseEnd;
        if (leaseEnd is { } end)
            _deadline = ReleaseSchedule.InheritedDeadline(end, definition.Timing.StopBudget, deadline);
        _holder.LeaseEnd = leaseEnd;
        _claims.LeaseMoved(leaseEnd);
        Follow(definition);
        Follow(adopted);
        _monitor.ListAgain();
        if (announceInterval > TimeSpan.Zero)
            _ = PeriodicAnnouncements.RunAsync(announceInterval, Leased, _announcer.AnnounceOnce, _ending.Token);
    }

    /// <summary>Announces each address that this node holds under a lease. Does not wait.</summary>
    public void AnnounceAll()
    {
        foreach (var address in Leased())
            _announcer.AnnounceOnce(address);
    }

    public void LeaseMoved(TimeSpan? leaseEnd, TimeSpan stopBudget)
    {
        _holder.LeaseEnd = leaseEnd;
        _claims.LeaseMoved(leaseEnd);
        lock (_lock)
        {
            _leaseEnd = leaseEnd;
            _deadline = leaseEnd is { } end ? ReleaseSchedule.Deadline(end, stopBudget) : null;
            if (!IsGateOpenFor(leaseEnd))
                Order();
        }
    }

    public void Follow(RunTable table)
    {
        lock (_lock)
        {
            IpAddressDefinition[] held = [.. table.Entries.Select(e => e.Definition).OfType<IpAddressDefinition>()];
            _held = new Rows(held);
            _assigned = new Rows(
                table
                    .Entries.Where(e => e.Token != LogIndex.None)
                    .Select(e => e.Definition)
                    .OfType<IpAddressDefinition>()
            );
            _monitor.Refresh(held);
            // Addresses on lo have lifetimes, because no gate covers them.
            if (held.Length > 0)
                _monitor.Start();
            if (!_removedFrom.IsEmpty)
            {
                foreach (var gone in _removedFrom.Keys.Except(held.Select(ip => ip.Id)))
                    _removedFrom.TryRemove(gone, out _);
            }
            Arrange();
        }
    }

    public void Follow(ClusterDefinition definition)
    {
        var node = definition.Nodes.FirstOrDefault(n => n.Id == _self);
        var mine = node is null ? [] : node.HomeResources.Concat(node.Backups.Select(b => b.Resource)).ToHashSet();
        lock (_lock)
        {
            _deadAfter = definition.Timing.DeadAfter;
            _holder.Probe.Follow(definition.Timing.KeepAliveInterval);
            _listed = new Rows(definition.Resources.OfType<IpAddressDefinition>().Where(ip => mine.Contains(ip.Id)));
            _interfaces.Record(_listed.All.Select(ip => ip.Row));
            _monitor.ListAgain();
            Arrange();
        }
    }

    /// <summary>Applies a change of the held addresses, the listed ones, or the host's own. A node that can never have
    /// an address, such as a witness, needs no monitor.</summary>
    private void Arrange()
    {
        // A running address stays where it is when its row loses the interface.
        _interfaces.Record(
            from ip in _listed.All.Concat(_held.All).Where(ip => ip.Row.IsAuto)
            from named in _listed.Of(ip.Address).Concat(_held.Of(ip.Address)).Where(row => !row.IsAuto)
            from link in _interfaces.Of(named)
            select (ip.Row, link)
        );
        _open = [.. _assigned.All.SelectMany(ip => PlacesOf(ip))];
        _gated = [.. _listed.All.SelectMany(ip => PlacesOf(ip)).Union(_open)];
        if (!_gated.IsEmpty)
            _monitor.Start();
        Coverage.Follow(_listed.Given.Concat(_held.Given), _gated);
        _claims.Hold(_open);
        Order();
    }

    /// <summary>Where an address is gated and announced: only on the interfaces of its row if it is link-local, or if
    /// the host has an equal address as its own; otherwise everywhere.</summary>
    private ImmutableArray<ScopedAddress> PlacesOf((IPAddress Address, IpAddressDefinition Row) ip) =>
        ip.Address.IsIPv6LinkLocal || _ownOfHost.ContainsKey(ip.Address)
            ? ScopedAddress.OnEach(ip.Address, ip.Row, _interfaces.Of(ip.Row))
            : [ip.Address];

    /// <summary>The interface from which somebody has removed the address since the last call; null: none. A refresh
    /// may have added it again meanwhile, but it was missing.</summary>
    public string? TakeRemoval(IpAddressDefinition ip)
    {
        _monitor.CatchUp();
        return _removedFrom.TryRemove(ip.Id, out var device) ? device : null;
    }

    /// <summary>Removes the gate after the daemon has handed everything over. If addresses are left, the gate stays and
    /// closes by itself, because nothing else blocks an address that could not be removed.</summary>
    public void RemoveGate()
    {
        lock (_lock)
        {
            if (!_open.IsEmpty)
                return;
            _isRemoved = true;
            _gate.Remove();
        }
    }

    public void Dispose()
    {
        _ending.Cancel();
        _claims.End();
        _monitor.Dispose();
        _claims.Dispose();
        _gate.Dispose();
        _ending.Dispose();
    }

    /// <summary>Whether the gate's last order covers this end of the lease. The gate closes some time after the end of
    /// the lease for which it was set. Most renewals fall into that time, and need no call to the kernel.</summary>
    private bool IsGateOpenFor(TimeSpan? leaseEnd) => leaseEnd >= _ordered.LeaseEnd && leaseEnd <= _ordered.Deadline;

    private void Order()
    {
        if (_isRemoved)
            return;
        _ordered = (_leaseEnd, _deadline);
        if (_gate.Order(new GateOrder(_gated, _open, _deadline)) is not { } stalled)
            return;
        // The last renewal keeps the gate open for up to D, and it has to be closed for D after that.
        var isStuck = stalled >= 2 * _deadAfter && stalled >= GateStallMin;
        if (isStuck != _isGateStuck)
            GateChanged?.Invoke(_isGateStuck = isStuck);
    }

    private void Removed(InterfaceAddress gone)
    {
        Rows held;
        lock (_lock)
        {
            held = _held;
            if (_ownOfHost.ContainsKey(gone.Address))
                _monitor.ListAgain();
        }
        // The name of a deleted interface is no longer known. Every row with the address is then checked.
        var isUnknown = gone.Link == 0 || NetlinkAddresses.IndexOf(gone.Interface) != gone.Link;
        foreach (var row in held.Of(gone.Address).Where(ip => isUnknown || _holder.IsOf(ip, gone)))
        {
            if (gone.Link != 0)
                _removedFrom[row.Id] = gone.Interface;
            Disturbed?.Invoke(row.Id);
        }
    }

    private void Added(InterfaceAddress added)
    {
        IpAddressDefinition? row;
        Rows assigned;
        lock (_lock)
        {
            assigned = _assigned;
            if (_held.Of(added.Address).Any(ip => _holder.IsOf(ip, added)))
                return;
            row = _listed.Of(added.Address).FirstOrDefault(ip => _holder.IsOf(ip, added));
            if (row is null && _listed.Of(added.Address).Any())
                _monitor.ListAgain();
        }
        if (row is null)
            PutBehind(added, assigned);
        // drcm may have removed the address since this report.
        if (row is null || !IsStillThere(added))
            return;
        Noticed?.Invoke(
            row.Id,
            AddressTrouble.Added,
            $"{added.Address} was put on {added.Interface}, not by drcm, and is removed; delete it from the network "
                + "configuration of this host"
        );
    }

    private void PutBehind(InterfaceAddress own, Rows assigned)
    {
        if (own.Address.AddressFamily != AddressFamily.InterNetwork)
            return;
        var near = assigned.All.Where(ip => own.Placed.Network.Contains(ip.Address)).Select(ip => ip.Row);
        if (near.Where(BuiltInScript.Is).ToArray() is [_, ..] rows)
            _ = _holder.PutBehindAsync(own, rows);
    }

    /// <summary>Moves floating addresses after those of the host that were added without a notification, for example
    /// while no daemon ran.</summary>
    private void CorrectOrder(List<InterfaceAddress> all)
    {
        Rows assigned;
        lock (_lock)
            assigned = _assigned;
        bool IsFloating(InterfaceAddress address) => assigned.Of(address.Address).Any();
        foreach (var network in all.GroupBy(a => (a.Link, a.Placed.Network)).Where(n => IsFloating(n.First())))
        {
            if (network.SkipWhile(IsFloating).ToArray() is [var own, ..])
                PutBehind(own, assigned);
        }
    }

    private static bool IsStillThere(InterfaceAddress added) =>
        BestEffort.Read(
            () => NetlinkAddresses.List().Exists(a => a.Link == added.Link && a.Address.Equals(added.Address)),
            false
        );

    private void Listed(List<InterfaceAddress> all)
    {
        var reports = ImmutableArray.CreateBuilder<AddressReport>();
        lock (_lock)
        {
            _interfaces.Record(_listed.All.Select(ip => ip.Row));
            _interfaces.Record(
                from ip in _listed.All.Where(ip => ip.Row.IsAuto)
                from placed in ip.Row.ChoicesIn(all.Select(a => a.Network))
                from device in placed.Devices
                select (ip.Row, NetlinkAddresses.IndexOf(device))
            );
            var own = new Dictionary<IPAddress, string>();
            // If its row was changed, a held address may still be on its former interface.
            foreach (
                var address in all.Where(a =>
                    !a.Address.IsIPv6LinkLocal && !_held.Of(a.Address).Any(ip => _holder.IsOf(ip, a))
                )
            )
            {
                foreach (
                    var row in _listed
                        .Of(address.Address)
                        .Where(ip => !_holder.IsOf(ip, address) && own.TryAdd(address.Address, address.Interface))
                )
                    reports.Add(new AddressReport(row.Id.Nickname, AddressTrouble.OwnOfHost, OwnOfHost(row, address)));
            }
            var isSame = own.Count == _ownOfHost.Count && own.All(_ownOfHost.Contains);
            _ownOfHost = own;
            // The gate knows interfaces by their names, which may have changed.
            if (!isSame || _gated.Any(a => a.Zone.Length > 0))
                Arrange();
            if (isSame)
                return;
        }
        OwnAddressesSeen?.Invoke([.. reports.DistinctBy(report => report.Address)]);
    }

    private static string OwnOfHost(IpAddressDefinition row, InterfaceAddress own) =>
        $"this host has {own.Address} as its own on {own.Interface}, where drcm leaves it; remove it from there, "
        + $"or give {row.Id} another address";

    private void RoutesLost(IPAddress address, string routes)
    {
        Rows listed;
        lock (_lock)
            listed = _listed;
        if (listed.Of(address).FirstOrDefault() is { } row)
            Noticed?.Invoke(
                row.Id,
                AddressTrouble.TookRoutes,
                $"the kernel removed routes together with {address}, and drcm restores them with it: {routes}"
            );
    }

    private void Claimed(ScopedAddress address, string mac)
    {
        Rows assigned;
        lock (_lock)
            assigned = _assigned;
        foreach (
            var row in assigned
                .Of(address.Address)
                .Where(ip =>
                    address.Zone.Length == 0
                    || ScopedAddress.OnEach(address.Address, ip, _interfaces.Of(ip)).Contains(address)
                )
        )
            Noticed?.Invoke(
                row.Id,
                AddressTrouble.Claimed,
                $"the machine with the MAC address {mac} answers for {address.Address} as well; "
                    + "find it and give it another address"
            );
    }

    private ImmutableArray<ScopedAddress> Leased()
    {
        lock (_lock)
            return _leaseEnd is { } end && MonotonicClock.Now < end ? _open : [];
    }

    /// <summary>Announces an address again, because the neighbours may have a former MAC address of its
    /// interface.</summary>
    private void AnnounceAgain(InterfaceAddress relinked)
    {
        foreach (var address in Leased().Where(a => a.Address.Equals(relinked.Address)))
            _announcer.AnnounceOnce(address);
    }

    /// <summary>Rows by each of their addresses. Rows with <c>probe=script</c> are left out, because only their script
    /// knows what the address is.</summary>
    private sealed class Rows(IEnumerable<IpAddressDefinition> rows)
    {
        private readonly ILookup<IPAddress, IpAddressDefinition> _byAddress = rows.Where(ip =>
                ip.Probe == ProbeKind.BuiltIn && ip.BareInterface != Loopback
            )
            .SelectMany(ip => ip.HeldAddresses, (ip, text) => (Text: text, Row: ip))
            .Where(one => IPAddress.TryParse(one.Text, out _))
            .ToLookup(one => IPAddress.Parse(one.Text), one => one.Row);

        public static Rows None { get; } = new([]);

        /// <summary>The rows with those that are left out.</summary>
        public IEnumerable<IpAddressDefinition> Given { get; } = rows;

        public IEnumerable<(IPAddress Address, IpAddressDefinition Row)> All =>
            _byAddress.SelectMany(rows => rows.Select(ip => (rows.Key, ip)));

        public IEnumerable<IpAddressDefinition> Of(IPAddress address) => _byAddress[address];
    }
}
