using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Network;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine.Configuration.Model;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Resources.Addresses;

/// <summary>A thread that renews the lifetimes of the addresses that this node holds, and learns from the kernel when
/// an address is removed or an interface renamed (rtnetlink(7), RTMGRP_LINK, RTMGRP_IPV4_IFADDR and
/// RTMGRP_IPV6_IFADDR). It also keeps the <see cref="RouteKeeper"/> up to date.</summary>
internal sealed partial class AddressMonitor : IDisposable
{
    /// <summary>Time between two renewals. Lifetimes are whole seconds, with a reserve as long as this
    /// interval.</summary>
    internal static readonly TimeSpan RefreshInterval = TimeSpan.FromMilliseconds(500);

    private const uint Groups = 0x1 | 0x10 | 0x100;

    /// <summary>RTMGRP_IPV4_ROUTE.</summary>
    private const uint RouteGroup = 0x40;
    private const ushort ChangedLink = 16;
    private const int LinkIndexAt = 4;

    private readonly AddressHolder _holder;
    private readonly Action<InterfaceAddress> _removed;
    private readonly ILogger _logger;
    private readonly Thread _thread;
    private readonly Lock _reading = new();
    private readonly WakeUp _end = new();
    private readonly Dictionary<uint, string> _names = [];
    private readonly HashSet<uint> _changedLinks = [];
    private NetlinkSocket? _watch;
    private NetlinkSocket? _routeWatch;
    private volatile IReadOnlyList<IpAddressDefinition> _refreshed = [];
    private (
        IReadOnlyList<IpAddressDefinition>? Held,
        IpAddressDefinition[] Rows,
        HashSet<ScopedAddress> Addresses
    ) _refreshing = (null, [], []);
    private volatile bool _isToList = true;
    private volatile bool _isEnding;

    /// <param name="removed">Called for each address that left an interface and was not removed by
    /// <paramref name="holder"/>. If the kernel dropped reports, called for each held address that is missing on this
    /// host, without an interface, because its start may still be running. On the monitor's thread, or that of
    /// <see cref="CatchUp"/>.</param>
    public AddressMonitor(AddressHolder holder, Action<InterfaceAddress> removed, ILogger<AddressMonitor> logger)
    {
        (_holder, _removed, _logger) = (holder, removed, logger);
        _thread = new Thread(Run)
        {
            IsBackground = true,
            Name = "address monitor",
            Priority = ThreadPriority.AboveNormal,
        };
    }

    /// <summary>Receives each address that is added to an interface or refreshed there; on the same threads as
    /// removals.</summary>
    public Action<InterfaceAddress>? Added { get; set; }

    /// <summary>Receives all addresses of the host at the start, and within <see cref="RefreshInterval"/> after
    /// <see cref="ListAgain"/>; on the monitor's thread.</summary>
    public Action<List<InterfaceAddress>>? Listed { get; set; }

    /// <summary>Receives the addresses of an interface that has changed, for example its MAC address; on the
    /// monitor's thread.</summary>
    public Action<InterfaceAddress>? Relinked { get; set; }

    public void ListAgain() => _isToList = true;

    /// <summary>Only the first call has an effect. One caller at a time.</summary>
    public void Start()
    {
        if (_thread.ThreadState.HasFlag(ThreadState.Unstarted))
            _thread.Start();
    }

    /// <summary>Sets the addresses whose lifetimes are renewed from now on. Addresses that a custom script adds are
    /// left out.</summary>
    public void Refresh(IReadOnlyList<IpAddressDefinition> held) => _refreshed = held;

    /// <summary>Handles all notifications that the kernel has sent so far. The kernel sends a removal before the
    /// address is visibly gone.</summary>
    public void CatchUp()
    {
        try
        {
            lock (_reading)
            {
                while (_watch?.Wait(TimeSpan.Zero) == true)
                    Read(_watch);
            }
        }
        catch (IOException e)
        {
            Lost(e);
        }
    }

    public void Dispose()
    {
        _isEnding = true;
        _end.Ring();
        if (_thread.IsAlive)
            _thread.Join();
        _end.Dispose();
    }

    private void Run()
    {
        var due = MonotonicClock.Now;
        while (!_isEnding)
        {
            try
            {
                var watch = _watch ??= OpenWatch();
                var rest = due - MonotonicClock.Now;
                if (rest > TimeSpan.Zero)
                {
                    _end.Wait(rest, watch.Handle);
                    CatchUp();
                    continue;
                }
                due = MonotonicClock.Now + RefreshInterval;
                Refresh();
                SaveRoutes();
                if (!_isToList)
                    continue;
                List();
            }
            catch (IOException e)
            {
                Lost(e);
                due = MonotonicClock.Now + RefreshInterval;
                _end.Wait(RefreshInterval);
            }
        }
        lock (_reading)
        {
            _watch?.Dispose();
            _watch = null;
        }
        _routeWatch?.Dispose();
    }

    private void List()
    {
        uint[] changed;
        lock (_reading)
        {
            (_isToList, changed) = (false, [.. _changedLinks]);
            _changedLinks.Clear();
        }
        var all = NetlinkAddresses.List();
        Listed?.Invoke(all);
        foreach (var address in all.Where(a => changed.Contains(a.Link)))
            Relinked?.Invoke(address);
    }

    private void Refresh()
    {
        var held = _refreshed;
        if (held != _refreshing.Held)
        {
            // Reads each script once, however many addresses use it.
            IpAddressDefinition[] rows =
            [
                .. held.GroupBy(ip => ip.Script, StringComparer.Ordinal)
                    .Where(s => BuiltInScript.Is(s.First()))
                    .SelectMany(s => s),
            ];
            _refreshing = (held, rows, [.. rows.SelectMany(ip => ScopedAddress.Of(ip))]);
        }
        if (_refreshing.Rows.Length > 0 && _holder.IsToRefresh(_refreshing.Addresses))
            _ = _holder.RefreshAsync(_refreshing.Rows);
    }

    /// <summary>Saves the routes if any has changed. The reports are not read, because a router gets thousands: a new
    /// socket replaces the one that has them.</summary>
    private void SaveRoutes()
    {
        if (_routeWatch?.Wait(TimeSpan.Zero) == false)
            return;
        _routeWatch?.Dispose();
        _routeWatch = null;
        if (_refreshed is not [_, ..] held)
            return;
        _routeWatch = NetlinkSocket.Open(RouteGroup);
        _holder.Routes.Save(held);
    }

    private NetlinkSocket OpenWatch()
    {
        _holder.ForgetOwn();
        return NetlinkSocket.Open(Groups);
    }

    /// <summary>Checks all held addresses, because the kernel dropped some reports.</summary>
    private void Lost(IOException e)
    {
        _holder.ForgetOwn();
        _holder.Routes.Restore();
        LogLost(e.Message);
        _isToList = true;
        try
        {
            var here = NetlinkAddresses.List().Select(a => a.Scoped).ToHashSet();
            foreach (var missing in _refreshed.SelectMany(ip => ScopedAddress.Of(ip)).Where(a => !here.Contains(a)))
                _removed(new InterfaceAddress(missing.Zone, missing.Address, IsDuplicate: false));
        }
        catch (IOException)
        {
            // The next regular monitor checks them.
        }
    }

    private void Read(NetlinkSocket watch)
    {
        // An interface may have been renamed meanwhile.
        _names.Clear();
        var rest = watch.Receive();
        while (NetlinkSocket.Next(ref rest, out var message))
        {
            if (message.Type == ChangedLink)
            {
                _isToList = true;
                _changedLinks.Add(BitConverter.ToUInt32(message.Body[LinkIndexAt..]));
            }
            if (
                message.Type is not (NetlinkAddresses.NewAddress or NetlinkAddresses.DeletedAddress)
                || NetlinkAddresses.Read(message.Body, _names) is not { } changed
            )
                continue;
            if (message.Type == NetlinkAddresses.NewAddress)
                Added?.Invoke(changed);
            else if (!_holder.WasOwn(changed))
            {
                _holder.Routes.RestoreAfter(changed.Address);
                _removed(changed);
            }
        }
    }

    [LoggerMessage(
        2310,
        LogLevel.Warning,
        "the kernel's reports of address changes were lost: {Reason}; all addresses are checked"
    )]
    private partial void LogLost(string reason);
}
