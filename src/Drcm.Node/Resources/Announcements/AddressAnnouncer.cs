using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Announcements;

/// <summary>Announces to the neighbours that a floating address is on this host now. Otherwise they would send to the
/// dead node until their caches expire. Each address is announced several times, because the first frames can be lost
/// while a switch learns. One thread sends all announcements, in bursts with pauses, because neighbours drop frames
/// when too many arrive at once. Thread-safe.</summary>
internal sealed class AddressAnnouncer
{
    /// <summary>Times of the announcements after the call. The first one is sent at once.</summary>
    internal static readonly ImmutableArray<TimeSpan> Schedule =
    [
        TimeSpan.Zero,
        TimeSpan.FromMilliseconds(50),
        TimeSpan.FromMilliseconds(200),
        TimeSpan.FromSeconds(1),
    ];

    /// <summary>Addresses in one burst. Hosts and switches queue some hundred frames and drop the rest.</summary>
    internal const int BurstMax = 50;

    /// <summary>Pause after a burst. A thousand addresses take a fifth of a second.</summary>
    internal static readonly TimeSpan BurstPause = TimeSpan.FromMilliseconds(10);

    private readonly object _lock = new();
    private readonly PriorityQueue<Announcement, TimeSpan> _due = new();
    private bool _isAtWork;

    /// <summary>Sends the whole schedule. Do not wait for it before reporting the address as started. Before each
    /// round, this checks whether the address is still here, and ends silently if not, because an address that was
    /// released must not be announced. A failure is a warning in the result, never an exception: the address works
    /// anyway, only later.</summary>
    public Task<AnnouncementResult> AnnounceAsync(IpAddressDefinition resource, CancellationToken cancellationToken)
    {
        if (!IPAddress.TryParse(resource.Address, out var address))
            return Task.FromResult(new AnnouncementResult(0, $"{resource.Address} is not an IP address"));
        var announcement = new Announcement(
            address,
            ScopedAddress.OnEach(address, resource),
            Schedule,
            cancellationToken
        );
        Add(announcement);
        return announcement.Result.Task;
    }

    /// <summary>Repeats the announcement once, for hosts that missed the earlier ones. Does nothing if the address is
    /// not on this host.</summary>
    public void AnnounceOnce(ScopedAddress address) =>
        Add(new Announcement(address.Address, [address], [TimeSpan.Zero], CancellationToken.None));

    private void Add(Announcement announcement)
    {
        lock (_lock)
        {
            _due.Enqueue(announcement, announcement.Due);
            Monitor.Pulse(_lock);
            if (_isAtWork)
                return;
            _isAtWork = true;
        }
        new Thread(Run) { IsBackground = true, Name = "announcements" }.Start();
    }

    private void Run()
    {
        while (Next() is { } burst)
        {
            if (burst.Count == 0)
                continue;
            SendBurst(burst);
            lock (_lock)
            {
                foreach (var left in burst.Where(a => !a.Result.Task.IsCompleted))
                    _due.Enqueue(left, left.Due);
            }
            if (burst.Count == BurstMax)
                Thread.Sleep(BurstPause);
        }
    }

    /// <returns>The announcements that are due; empty: none yet; null: none are left.</returns>
    private List<Announcement>? Next()
    {
        var burst = new List<Announcement>();
        lock (_lock)
        {
            _isAtWork = _due.Count > 0;
            if (!_isAtWork)
                return null;
            var now = MonotonicClock.Now;
            while (burst.Count < BurstMax && _due.TryPeek(out var next, out var due) && due <= now)
            {
                _due.Dequeue();
                burst.Add(next);
            }
            if (burst.Count == 0 && _due.TryPeek(out _, out var first))
                Monitor.Wait(_lock, first - now + TimeSpan.FromMilliseconds(1));
        }
        return burst;
    }

    /// <summary>Reads the addresses of the host once and opens one socket for each interface.</summary>
    private static void SendBurst(List<Announcement> burst)
    {
        var sockets = new Dictionary<string, PacketSocket>(StringComparer.Ordinal);
        try
        {
            // A loopback cluster has no neighbours.
            var all = NetlinkAddresses
                .List()
                .Where(a => a.Interface != "lo")
                .ToLookup(a => a.Address, a => a.Interface);
            foreach (var announcement in burst)
                announcement.Send(all[announcement.Address].FirstOrDefault(announcement.IsFor), sockets);
        }
        catch (IOException e)
        {
            // For example, the list changes faster than it can be read, because many addresses are being added.
            foreach (var announcement in burst)
                announcement.Skip(e);
        }
        finally
        {
            foreach (var socket in sockets.Values)
                socket.Dispose();
        }
    }

    /// <param name="places">The interfaces for which the announcement is meant.</param>
    private sealed class Announcement(
        IPAddress address,
        ImmutableArray<ScopedAddress> places,
        ImmutableArray<TimeSpan> schedule,
        CancellationToken cancellationToken
    )
    {
        private readonly TimeSpan _begun = MonotonicClock.Now;
        private int _next;
        private int _sent;

        public IPAddress Address => address;

        public TaskCompletionSource<AnnouncementResult> Result { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TimeSpan Due => _begun + schedule[_next];

        /// <summary>An equal address on another interface belongs to the host.</summary>
        public bool IsFor(string device) => places.Any(p => p.Zone.Length == 0 || p.Zone == device);

        /// <param name="device">Interface that has the address; null: no interface with neighbours has it.</param>
        public void Send(string? device, Dictionary<string, PacketSocket> sockets)
        {
            if (device is null || cancellationToken.IsCancellationRequested)
            {
                End(warning: null);
                return;
            }
            try
            {
                if (!sockets.TryGetValue(device, out var socket))
                    sockets[device] = socket = PacketSocket.Open(device);
                foreach (var frame in AnnouncementFrames.For(address, socket.Mac))
                    socket.Send(frame);
                _sent++;
                if (++_next == schedule.Length)
                    End(warning: null);
            }
            catch (IOException e)
            {
                Fail(e);
            }
        }

        /// <summary>Leaves this round out; the next one follows at its time.</summary>
        public void Skip(IOException why)
        {
            if (++_next == schedule.Length)
                Fail(why);
        }

        private void Fail(IOException why) =>
            End(
                $"{address} was not announced to the neighbours ({why.Message}); clients on its link may take "
                    + "longer to find it"
            );

        private void End(string? warning) => Result.TrySetResult(new AnnouncementResult(_sent, warning));
    }
}

/// <summary>Result of an announcement.</summary>
/// <param name="Rounds">How many rounds went out, at most four.</param>
/// <param name="Warning">Why some rounds were not sent, for the log; null: no problem.</param>
internal readonly record struct AnnouncementResult(int Rounds, string? Warning);
