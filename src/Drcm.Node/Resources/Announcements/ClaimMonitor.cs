using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Network;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Resources.Announcements;

/// <summary>Watches for hosts that claim an address which this node holds under a lease (ARP, and neighbour
/// advertisements for IPv6), and then announces the address again: neighbours believe the newest announcement. Runs on
/// its own thread, which sleeps while no address is held.</summary>
internal sealed partial class ClaimMonitor : IDisposable
{
    /// <summary>Time between two announcements of one address: at most three in a second, however often it is
    /// claimed.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(330);

    /// <summary>Time between two log lines about the same other host.</summary>
    internal static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    internal static readonly TimeSpan NoticeInterval = TimeSpan.FromSeconds(10);

    private readonly Action<ScopedAddress> _announce;
    private readonly ILogger _logger;
    private readonly Thread _thread;
    private readonly WakeUp _changed = new();
    private readonly Dictionary<ScopedAddress, Claim> _claims = [];
    private readonly byte[] _frame = new byte[PacketSocket.FrameBytesMax];
    private volatile HashSet<ScopedAddress> _held = [];

    /// <summary>Held addresses that count only on certain interfaces.</summary>
    private volatile HashSet<IPAddress> _limited = [];
    private long _leaseEndTicks;
    private string? _lastProblem;
    private volatile bool _isEnding;

    /// <param name="announce">Sends one round of announcements; called on the monitor's thread.</param>
    public ClaimMonitor(Action<ScopedAddress> announce, ILogger<ClaimMonitor> logger)
    {
        (_announce, _logger) = (announce, logger);
        _thread = new Thread(Run) { IsBackground = true, Name = "claim watch" };
    }

    /// <summary>Receives an address that another host keeps claiming, and the hardware address of that host; at most
    /// every <see cref="NoticeInterval"/> for each address.</summary>
    public Action<ScopedAddress, string>? Claimed { get; set; }

    public void Start() => _thread.Start();

    /// <summary>Sets the addresses to defend from now on.</summary>
    public void Hold(IEnumerable<ScopedAddress> addresses)
    {
        _held = [.. addresses];
        _limited = [.. _held.Where(a => a.Zone.Length > 0).Select(a => a.Address)];
        _changed.Ring();
    }

    /// <summary>Sets the end of the lease by <see cref="MonotonicClock"/>; null or past: nothing is
    /// announced.</summary>
    public void LeaseMoved(TimeSpan? leaseEnd) => Interlocked.Exchange(ref _leaseEndTicks, leaseEnd?.Ticks ?? 0);

    /// <summary>Does not wait for the end of the thread.</summary>
    public void End()
    {
        _isEnding = true;
        _changed.Ring();
    }

    public void Dispose()
    {
        End();
        if (_thread.IsAlive)
            _thread.Join();
        _changed.Dispose();
    }

    private void Run()
    {
        while (!_isEnding)
        {
            if (_held.Count == 0)
            {
                _changed.Wait(null);
                continue;
            }
            try
            {
                Watch();
            }
            catch (IOException e)
            {
                if (e.Message != _lastProblem)
                    LogNotWatched(_lastProblem = e.Message);
                // Tries again when the held addresses change.
                _changed.Wait(null);
            }
        }
    }

    private void Watch()
    {
        using var arp = PacketSocket.Hear(PacketProtocol.Arp);
        using var advertisements = PacketSocket.Hear(PacketProtocol.IpV6);
        HashSet<ScopedAddress>? filtered = null;
        while (!_isEnding && _held is { Count: > 0 } wanted)
        {
            if (wanted != filtered)
                arp.Filter(FrameFilter.Claims((filtered = wanted).Select(a => a.Address)));
            _changed.Wait(NextDue() - MonotonicClock.Now, arp.Handle, advertisements.Handle);
            var held = _held;
            Take(arp, held);
            Take(advertisements, held);
            foreach (var (address, claim) in _claims)
            {
                if (!held.Contains(address))
                    _claims.Remove(address);
                else if (claim.IsOpen && MonotonicClock.Now >= claim.Due)
                    Answer(address, claim);
            }
        }
        _claims.Clear();
    }

    /// <summary>When the next announcement is due; null: none is.</summary>
    private TimeSpan? NextDue()
    {
        TimeSpan? next = null;
        foreach (var claim in _claims.Values)
        {
            if (claim.IsOpen && !(claim.Due >= next))
                next = claim.Due;
        }
        return next;
    }

    /// <summary>Reads one frame, if there is one.</summary>
    private void Take(PacketSocket socket, HashSet<ScopedAddress> held)
    {
        var count = socket.Receive(_frame, TimeSpan.Zero, out var link);
        if (AnnouncementFrames.Claimed(_frame.AsSpan(0, count), out var mac) is not { } claimed)
            return;
        ScopedAddress address = claimed;
        if (_limited.Contains(claimed))
            address = new ScopedAddress(claimed, NetlinkAddresses.NameOfLink(link));
        if (!held.Contains(address))
            return;
        if (!_claims.TryGetValue(address, out var claim))
            _claims[address] = claim = new Claim();
        claim.Count++;
        if (claim.IsOpen || NeighbourProbe.IsOwn(mac))
            return;
        (claim.IsOpen, claim.Mac) = (true, mac.ToArray());
    }

    private void Answer(ScopedAddress address, Claim claim)
    {
        claim.IsOpen = false;
        var now = MonotonicClock.Now;
        claim.Due = now + Interval;
        if (now.Ticks >= Interlocked.Read(ref _leaseEndTicks))
            return;
        _announce(address);
        Notice(address, claim, now);
        if (now < claim.NextLine && claim.Mac.AsSpan().SequenceEqual(claim.LoggedMac))
            return;
        LogClaimed(address, NeighbourProbe.Text(claim.Mac), claim.Count);
        (claim.NextLine, claim.LoggedMac, claim.Count) = (now + LogInterval, claim.Mac, 0);
    }

    /// <summary>Reports only repeated claims. A single frame may be an old one, of the node that had the address
    /// before.</summary>
    private void Notice(ScopedAddress address, Claim claim, TimeSpan now)
    {
        var isRepeated = now - claim.AnsweredAt < NoticeInterval;
        claim.AnsweredAt = now;
        if (!isRepeated || now < claim.NextNotice)
            return;
        claim.NextNotice = now + NoticeInterval;
        Claimed?.Invoke(address, NeighbourProbe.Text(claim.Mac));
    }

    [LoggerMessage(
        2320,
        LogLevel.Warning,
        "{Address} is also claimed by {Mac} ({Count} frames since the last such message): announced again, "
            + "because this node holds it under a lease"
    )]
    private partial void LogClaimed(ScopedAddress address, string mac, int count);

    [LoggerMessage(2321, LogLevel.Warning, "other hosts that claim a floating address are not noticed here: {Problem}")]
    private partial void LogNotWatched(string problem);
}
