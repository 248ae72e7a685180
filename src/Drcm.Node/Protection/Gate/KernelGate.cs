using System.Collections.Frozen;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Protection.Gate;

/// <summary>The state that the gate should have.</summary>
/// <param name="Gated">Floating addresses that this node may own. They pass only while they are open. Those with a zone are gated only on that interface.</param>
/// <param name="Open">Addresses that this node holds or is about to add.</param>
/// <param name="Until">When the gate closes, by <see cref="MonotonicClock"/>; null: nothing passes.</param>
internal sealed record GateOrder(ImmutableArray<ScopedAddress> Gated, ImmutableArray<ScopedAddress> Open, TimeSpan? Until)
{
    /// <summary>Some addresses are gated only on one interface.</summary>
    public bool HasZones => Gated.Any(a => a.Zone.Length > 0);

    /// <summary>Both orders let nothing pass, and gate the same addresses.</summary>
    public bool IsAsClosedAs(GateOrder other) => Open.IsEmpty && other.Open.IsEmpty && Until is null == other.Until is null && Gated.SequenceEqual(other.Gated);
}

/// <summary>The kernel gate (O18): floating addresses pass only while an element in a set of nftables has not timed out, and each renewal of the lease moves that moment.
/// The gate closes even if no process runs any more. A separate thread carries out the newest order, because other users of nftables may hold the kernel's lock for a while.
/// A late renewal only closes the gate early.</summary>
internal sealed partial class KernelGate : IDisposable
{
    /// <summary>Time between two orders that let nothing pass. The second one has an effect only if somebody has changed the kernel's ruleset.</summary>
    private static readonly TimeSpan ClosedInterval = TimeSpan.FromSeconds(1);

    /// <summary>How much later than ordered the gate may close. Normally, a change takes less than a millisecond.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(5);

    /// <summary>Least time between two repairs. A firewall may change all the time, and the gate cannot tell which table it was.</summary>
    private static readonly TimeSpan RepairInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Longest time without a look at the ruleset. With the default timing, the orders of an owner come more often.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(900);

    /// <summary>The tables of thousands of addresses take long. Their repairs get one part in so many of the time.</summary>
    private const int RepairShare = 20;

    private readonly RulesetWatch _ruleset = new();
    private readonly Lock _lock = new();
    private readonly AutoResetEvent _changed = new(initialState: false);
    private readonly string _table;
    private readonly ILogger _logger;
    private readonly Thread _thread;
    private readonly StringBuilder _text = new();
    private readonly LeaseRenewal _renewal;
    private byte[] _bytes = new byte[4096];
    private GateOrder? _order;
    private GateOrder? _newest;
    private TimeSpan _newestAt;
    private TimeSpan _repairAt;
    private bool _isEnding;
    private ImmutableArray<ScopedAddress> _gated;
    private ImmutableArray<ScopedAddress> _open;
    private Nftables? _nft;
    private bool _isUnusable;
    private volatile string? _lastProblem = "it is not set up yet";
    private volatile FrozenSet<ScopedAddress> _covered = [];

    /// <param name="table">Name of the gate's tables, see <see cref="GateText.TableName"/>.</param>
    public KernelGate(string table, ILogger<KernelGate> logger)
    {
        _table = table;
        _logger = logger;
        _renewal = new LeaseRenewal(table);
        _thread = new Thread(Run) { IsBackground = true, Name = "kernel gate", Priority = ThreadPriority.Highest };
    }

    /// <summary>Called after each order, on the gate's thread; false: the order could not be carried out.</summary>
    internal Action<bool>? Done { get; set; }

    /// <summary>Why the gate is not in force; null: it is. On any thread.</summary>
    public string? Problem => _lastProblem;

    /// <summary>Whether the kernel blocks this address when the lease has ended, even if this process does not run. On any thread.</summary>
    public bool Covers(ScopedAddress address) => _covered.Contains(address);

    public void Start() => _thread.Start();

    /// <summary>Replaces an order that has not been carried out yet.</summary>
    public void Order(GateOrder order)
    {
        lock (_lock)
        {
            var now = MonotonicClock.Now;
            if (_newest is { } newest && order.IsAsClosedAs(newest) && (order.Gated.IsEmpty || now - _newestAt < ClosedInterval)) return;
            (_newest, _newestAt, _order) = (order, now, order);
        }
        _changed.Set();
    }

    /// <summary>Removes the tables. Call when this daemon holds nothing and ends in order. Otherwise they stay, and close by themselves.</summary>
    public void Remove() => Order(new GateOrder([], [], null));

    public void Dispose()
    {
        _isEnding = true;
        _changed.Set();
        if (_thread.IsAlive) _thread.Join();
        _changed.Dispose();
    }

    private void Run()
    {
        GateOrder? last = null;
        while (true)
        {
            GateOrder? order;
            lock (_lock) (order, _order) = (_order, null);
            if (order is not null)
            {
                var isDone = CarryOut(last = order);
                Done?.Invoke(isDone);
            }
            else if (_isEnding) break;
            else if (last is null || _gated.IsDefaultOrEmpty) _changed.WaitOne();
            else if (!_changed.WaitOne(LookInterval) && _ruleset.HasChanged()) _ = CarryOut(last);
        }
        _renewal.Dispose();
        _ruleset.Dispose();
        _nft?.Dispose();
    }

    private bool CarryOut(GateOrder order)
    {
        if (order.Gated.IsEmpty && (_gated.IsDefaultOrEmpty || order.Until is null)) return RemoveTables();
        if (_nft is null && !TryOpen()) return false;
        var started = MonotonicClock.Now;
        var isToRepair = started >= _repairAt && !_gated.IsDefault && _ruleset.HasChanged();
        // After a flush of the whole ruleset, the renewal fails.
        var problem = AreSame(order.Gated, _gated) && !isToRepair ? Open(order, isNew: false) : "new";
        if (problem is not null) problem = Open(order, isNew: true);
        if (isToRepair) _repairAt = started + TimeSpan.FromTicks(Math.Max(RepairInterval.Ticks, RepairShare * (MonotonicClock.Now - started).Ticks));
        if (problem is not null) _covered = [];
        else if (!AreSame(order.Gated, _gated)) _covered = order.Gated.ToFrozenSet();
        (_gated, _open) = problem is null ? (order.Gated, order.Open) : default;
        Tell(problem);
        if (problem is null && order.Until is { } until) CloseInTime(order, until, started);
        return problem is null;
    }

    /// <summary>The kernel counts from the moment of the change. If this thread was delayed after it had read the clock, the gate would close that much too late.</summary>
    private void CloseInTime(GateOrder order, TimeSpan until, TimeSpan started)
    {
        var allowed = Tolerance;
        while (MonotonicClock.Now - started is var taken && taken > allowed)
        {
            (allowed, started) = (taken, MonotonicClock.Now);
            _ = Open(order with { Until = until - taken }, isNew: false);
        }
    }

    /// <summary>Opens the library once, and only when there is something to gate, because it needs memory that a witness can save.</summary>
    private bool TryOpen()
    {
        if (_isUnusable) return false;
        _nft = Nftables.TryOpen(out var whyNot);
        if (_nft is not null) return true;
        _isUnusable = true;
        LogNoGate(_lastProblem = whyNot);
        return false;
    }

    private string? Open(GateOrder order, bool isNew) => _ruleset.Own(() => Write(order, isNew), isWhole: isNew);

    private string? Write(GateOrder order, bool isNew)
    {
        if (!isNew && AreSame(order.Open, _open)
            && order.Until - MonotonicClock.Now is { TotalMilliseconds: >= 1 } rest && _renewal.TryRenew(rest))
            return null;
        _text.Clear();
        if (isNew)
        {
            // A ruleset that was saved on another node, or before a rename, would block the addresses here.
            foreach (var table in GateText.OfOtherNodes(_nft!.ListTables(), _table))
                GateText.AppendRemoval(_text, table);
            GateText.AppendTables(_text, _table, order.Gated, order.HasZones);
        }
        if (isNew || !AreSame(order.Open, _open)) GateText.AppendOpen(_text, _table, order);
        GateText.AppendLease(_text, _table, order.Until is { } until ? until - MonotonicClock.Now : TimeSpan.Zero);
        return Submit();
    }

    /// <summary>A renewal usually has the same array, for which the first comparison is enough.</summary>
    private static bool AreSame(ImmutableArray<ScopedAddress> one, ImmutableArray<ScopedAddress> other) =>
        one == other || (!one.IsDefault && !other.IsDefault && one.SequenceEqual(other));

    private bool RemoveTables()
    {
        if (_gated.IsDefault) return true;
        _gated = default;
        _covered = [];
        _text.Clear();
        GateText.AppendRemoval(_text, _table);
        var problem = Submit();
        if (problem is not null) Tell(problem);
        return problem is null;
    }

    private string? Submit()
    {
        _text.Append('\0');
        if (_bytes.Length < _text.Length) _bytes = new byte[2 * _text.Length];
        var count = 0;
        foreach (var chunk in _text.GetChunks()) count += Encoding.ASCII.GetBytes(chunk.Span, _bytes.AsSpan(count));
        return _nft!.Run(_bytes.AsSpan(0, count));
    }

    private void Tell(string? problem)
    {
        if (problem == _lastProblem) return;
        _lastProblem = problem;
        if (problem is not null) LogNoGate(problem);
        else LogGate(_table);
    }

    [LoggerMessage(2300, LogLevel.Warning, "floating addresses are not gated in the kernel: {WhyNot}; a frozen drcmd with a frozen guard is not covered")]
    private partial void LogNoGate(string whyNot);

    [LoggerMessage(2301, LogLevel.Information, "floating addresses are gated in the kernel, by the tables {Table} of nftables")]
    private partial void LogGate(string table);
}
