using System.Collections.Frozen;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Protection.Gate;

/// <summary>The state that the gate should have.</summary>
/// <param name="Gated">Floating addresses that this node may own. They pass only while they are open. Those with a zone
/// are gated only on that interface.</param>
/// <param name="Open">Addresses that this node holds or is about to add.</param>
/// <param name="Until">When the gate closes, by <see cref="MonotonicClock"/>; null: nothing passes.</param>
internal sealed record GateOrder(
    ImmutableArray<ScopedAddress> Gated,
    ImmutableArray<ScopedAddress> Open,
    TimeSpan? Until
)
{
    /// <summary>Some addresses are gated only on one interface.</summary>
    public bool HasZones => Gated.Any(a => a.Zone.Length > 0);

    /// <summary>Whether all of these addresses are among the open ones.</summary>
    public bool Opens(ImmutableArray<ScopedAddress> addresses) =>
        addresses == Open || addresses.SequenceEqual(Open) || !addresses.Except(Open).Any();

    /// <summary>Both orders let nothing pass, and gate the same addresses.</summary>
    public bool IsAsClosedAs(GateOrder other) =>
        Open.IsEmpty && other.Open.IsEmpty && Until is null == other.Until is null && Gated.SequenceEqual(other.Gated);
}

/// <summary>The kernel gate (O18): floating addresses pass only while an element in a set of nftables has not timed
/// out, and each renewal of the lease moves that moment. The gate closes even if no process runs any more. A separate
/// thread carries out the newest order, because other users of nftables may hold the kernel's lock for a while. A late
/// renewal only closes the gate early. Renewals continue while a <see cref="TableWriter"/> repairs the
/// tables.</summary>
internal sealed partial class KernelGate : IDisposable
{
    /// <summary>Time between two orders that let nothing pass. The second one has an effect only if somebody has
    /// changed the kernel's ruleset.</summary>
    private static readonly TimeSpan ClosedInterval = TimeSpan.FromSeconds(1);

    /// <summary>How much later than ordered the gate may close. Normally, a change takes less than a
    /// millisecond.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(5);

    /// <summary>Least time between two repairs. A firewall may change all the time, and the gate cannot tell which
    /// table it was.</summary>
    private static readonly TimeSpan RepairInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Longest time without a check of the ruleset. With the default timing, an owner's orders come more
    /// often.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(900);

    /// <summary>Time between two repairs, as a multiple of the last repair's duration. Tables with thousands of
    /// addresses take long to write.</summary>
    private const int RepairShare = 20;

    /// <summary>Longest time between two repairs, even after one that has hung.</summary>
    private static readonly TimeSpan RepairPauseMax = TimeSpan.FromSeconds(30);

    /// <summary>Time after which a call of libnftables is a <see cref="Problem"/>. It cannot be ended.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private readonly RulesetWatch _ruleset = new();
    private readonly Lock _lock = new();
    private readonly AutoResetEvent _changed = new(initialState: false);
    private readonly string _table;
    private readonly ILogger _logger;
    private readonly Thread _thread;
    private readonly GateStall _stall = new();
    private readonly LeaseRenewal _renewal;
    private GateOrder? _order;
    private volatile GateOrder? _newest;
    private TimeSpan _newestAt;
    private TimeSpan _repairAt;
    private volatile bool _isEnding;

    /// <summary>The order whose addresses are in the kernel; null: the gate has no tables.</summary>
    private GateOrder? _written;
    private TableWriter? _writer;
    private bool _isUnusable;
    private volatile string? _lastProblem = "it is not set up yet";
    private volatile FrozenSet<ScopedAddress> _covered = [];

    /// <param name="table">Name of the gate's tables, see <see cref="GateText.TableName"/>.</param>
    public KernelGate(string table, ILogger<KernelGate> logger)
    {
        _table = table;
        _logger = logger;
        _renewal = new LeaseRenewal(table);
        _thread = new Thread(Run)
        {
            IsBackground = true,
            Name = "kernel gate",
            Priority = ThreadPriority.Highest,
        };
    }

    /// <summary>Called after each order, on the gate's thread; false: the order could not be carried out.</summary>
    internal Action<bool>? Done { get; set; }

    /// <summary>Why the gate is not in force; null: it is. On any thread.</summary>
    public string? Problem => _lastProblem;

    /// <summary>Whether the kernel blocks this address when the lease has ended, even if this process does not run. On
    /// any thread.</summary>
    public bool Covers(ScopedAddress address) => _covered.Contains(address);

    /// <summary>Called before each use of libnftables, on the thread that uses it. Tests block there.</summary>
    internal Action? Writing { get; set; }

    public void Start() => _thread.Start();

    /// <summary>Replaces an order that has not been carried out yet.</summary>
    /// <returns>For how long the gate has been unable to open; null: the order is nothing new.</returns>
    public TimeSpan? Order(GateOrder order)
    {
        TimeSpan stalled;
        lock (_lock)
        {
            var now = MonotonicClock.Now;
            var isRepeated = _newest is { } newest && order.IsAsClosedAs(newest);
            if (isRepeated && (order.Gated.IsEmpty || now - _newestAt < ClosedInterval))
            {
                _stall.Extend(now, order.Until);
                return null;
            }
            (_newest, _newestAt, _order) = (order, now, order);
            stalled = _stall.Ordered(now, order.Until);
        }
        _changed.Set();
        return stalled;
    }

    /// <summary>Removes the tables. Call when this daemon holds nothing and ends in order. Otherwise they stay, and
    /// close by themselves.</summary>
    public void Remove() => Order(new GateOrder([], [], null));

    public void Dispose()
    {
        _isEnding = true;
        _changed.Set();
        if (_thread.IsAlive)
            _thread.Join();
        _changed.Dispose();
    }

    private void Run()
    {
        GateOrder? last = null;
        while (true)
        {
            GateOrder? order;
            lock (_lock)
                (order, _order) = (_order, null);
            if (order is not null)
            {
                var isDone = CarryOut(last = order);
                // A gate that could not be set up blocks nothing.
                if (isDone || _written is null)
                    _stall.End();
                Done?.Invoke(isDone);
            }
            else if (_isEnding)
                break;
            else if (last is null || _written is null)
                _changed.WaitOne();
            else if (!_changed.WaitOne(CheckInterval) && _ruleset.HasChanged())
                _ = CarryOut(last);
        }
        _renewal.Dispose();
        _ruleset.Dispose();
        _writer?.Dispose();
    }

    private bool CarryOut(GateOrder order)
    {
        if (order.Gated.IsEmpty && (_written is null || _written.Gated.IsEmpty || order.Until is null))
            return RemoveTables();
        if (_writer is null && !TryOpen())
            return false;
        var started = MonotonicClock.Now;
        var hasTables = _lastProblem is null && _written is not null && AreSame(order.Gated, _written.Gated);
        var isToRepair = hasTables && started >= _repairAt && _ruleset.HasChanged();
        // After a flush of the whole ruleset, the renewal fails.
        var isRenewed = TryRenew(order) && AreSame(order.Open, _written!.Open);
        var isDone = hasTables && !isToRepair && (isRenewed || Write(order, isWhole: false) is null);
        var problem = isDone ? null : Write(order, isWhole: true);
        if (isToRepair)
        {
            var ticks = RepairShare * (MonotonicClock.Now - started).Ticks;
            _repairAt = started + TimeSpan.FromTicks(Math.Clamp(ticks, RepairInterval.Ticks, RepairPauseMax.Ticks));
        }
        if (problem is not null)
            _covered = [];
        else if (!hasTables || _covered.Count == 0)
            _covered = order.Gated.ToFrozenSet();
        if (problem is not null && !_renewal.HasTables)
            _written = null;
        Tell(problem);
        return problem is null;
    }

    /// <summary>Moves the end of the gate's lease, without libnftables. The lease applies to all open addresses, so
    /// it is not extended while one of them has to close.</summary>
    private bool TryRenew(GateOrder order)
    {
        if (_written is null || (order.Until is not null && !order.Opens(_written.Open)))
            return false;
        // The kernel counts from the moment of the change. After a delay, the gate would close that much too late.
        for (var delay = TimeSpan.Zero; ; )
        {
            var (generation, started) = (_ruleset.Generation(), MonotonicClock.Now);
            if (!_renewal.TryRenew((order.Until - started - delay) ?? TimeSpan.Zero))
                return false;
            _ruleset.CountOwn(generation);
            var taken = MonotonicClock.Now - started;
            if (taken <= delay + Tolerance)
                break;
            delay = taken;
        }
        if (!order.Open.IsEmpty && _written.Opens(order.Open))
            _stall.End();
        return true;
    }

    /// <summary>Writes the open addresses and the lease, or the whole tables.</summary>
    /// <returns>The error; null: it is done.</returns>
    private string? Write(GateOrder order, bool isWhole, TimeSpan delay = default)
    {
        if (isWhole)
            _ruleset.Reset();
        var (generation, started) = (_ruleset.Generation(), MonotonicClock.Now);
        var early = order with { Until = order.Until - delay };
        if (Call(nft => nft.Run(CommandsOf(early, isWhole)), order.Open) is { } error)
            return error;
        _ruleset.CountOwn(generation);
        _written = order;
        var taken = MonotonicClock.Now - started;
        var isInTime = taken <= delay + Tolerance || TryRenew(_newest!) || TryRenew(order);
        return isInTime ? null : Write(order, isWhole: false, taken);
    }

    /// <summary>Waits for a call of libnftables, and renews the lease with each order that arrives meanwhile.</summary>
    /// <param name="opening">The addresses that the call may open at any moment.</param>
    private string? Call(Func<Nftables, string?> call, ImmutableArray<ScopedAddress> opening)
    {
        _writer!.Begin(nft =>
        {
            Writing?.Invoke();
            return call(nft);
        });
        // Each renewal makes the library start again, so only a mere repair may be held up by them.
        var isRepair = _written is { Open.IsEmpty: false } && AreSame(opening, _written.Open);
        var (renewed, started) = (default(GateOrder), MonotonicClock.Now);
        while (_writer.IsBusy)
        {
            GateOrder? order;
            lock (_lock)
                order = _order;
            if (isRepair && order is not null && !ReferenceEquals(order, renewed) && AreSame(order.Open, opening))
                _ = TryRenew(renewed = order);
            if (MonotonicClock.Now - started > (isRepair && !_renewal.HasTables ? CheckInterval : CallTimeout))
            {
                _covered = [];
                Tell("its rules cannot be written, because libnftables does not finish reading the ruleset");
            }
            _changed.WaitOne(CheckInterval);
        }
        return _writer.Error;
    }

    private byte[] CommandsOf(GateOrder order, bool isWhole)
    {
        var text = new StringBuilder();
        if (isWhole)
        {
            // A ruleset that was saved on another node, or before a rename, would block the addresses here.
            foreach (var table in GateText.OfOtherNodes(TableList.Read(), _table))
                GateText.AppendRemoval(text, table);
            GateText.AppendTables(text, _table, order.Gated, order.HasZones);
        }
        GateText.AppendOpen(text, _table, order);
        GateText.AppendLease(text, _table, (order.Until - MonotonicClock.Now) ?? TimeSpan.Zero);
        return BytesOf(text);
    }

    private static byte[] BytesOf(StringBuilder text) => Encoding.ASCII.GetBytes(text.Append('\0').ToString());

    /// <summary>Opens the library once, and only when there is something to gate, because it needs memory that a
    /// witness can save.</summary>
    private bool TryOpen()
    {
        if (_isUnusable)
            return false;
        if (Nftables.TryOpen(out var whyNot) is { } nft)
        {
            _writer = new TableWriter(nft, () => _changed.Set());
            return true;
        }
        _isUnusable = true;
        LogNoGate(_lastProblem = whyNot);
        return false;
    }

    /// <summary>Compares two lists of addresses. A renewal usually has the same array, so references are compared
    /// first.</summary>
    private static bool AreSame(ImmutableArray<ScopedAddress> one, ImmutableArray<ScopedAddress> other) =>
        one == other || one.SequenceEqual(other);

    private bool RemoveTables()
    {
        if (_written is null)
            return true;
        (_written, _covered) = (null, []);
        var text = new StringBuilder();
        GateText.AppendRemoval(text, _table);
        var problem = Call(nft => nft.Run(BytesOf(text)), []);
        if (problem is not null)
            Tell(problem);
        return problem is null;
    }

    private void Tell(string? problem)
    {
        if (problem == _lastProblem)
            return;
        _lastProblem = problem;
        if (problem is not null)
            LogNoGate(problem);
        else
            LogGate(_table);
    }

    [LoggerMessage(
        2300,
        LogLevel.Warning,
        "floating addresses are not gated in the kernel: {WhyNot}; a frozen drcmd with a frozen guard is not covered"
    )]
    private partial void LogNoGate(string whyNot);

    [LoggerMessage(
        2301,
        LogLevel.Information,
        "floating addresses are gated in the kernel, by the tables {Table} of nftables"
    )]
    private partial void LogGate(string table);
}
