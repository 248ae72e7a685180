namespace Drcm.StateMachine.Leases.Guarding;

/// <summary>The guard's decisions (O16). It does nothing until the deadline. Then it kills the daemon unless the daemon
/// has acknowledged, kills starts and monitors, releases every entry, and checks again until all of them are gone. If
/// an entry is still here at its limit, the guard ends the host (O19). Pure and synchronous: time is an input, and
/// nothing is allocated after construction. The real guard and the simulator use the same class.</summary>
/// <param name="entriesMax">Most entries that a table may have.</param>
public sealed class GuardCore(int entriesMax)
{
    /// <summary>Time between the first checks, so that a release that the kernel completes at once is noticed at
    /// once.</summary>
    public static readonly TimeSpan PaceFirst = TimeSpan.FromMilliseconds(5);

    /// <summary>Longest time between later checks. A resource that cannot be released now may be released a second
    /// later, and until then the checks cost little.</summary>
    public static readonly TimeSpan PaceMax = TimeSpan.FromSeconds(1);

    /// <summary>Number of checks at the first pace, before the guard slows down. They take a tenth of a second, until
    /// after the end of most stop budgets.</summary>
    private const int FastTries = 20;

    private readonly bool[] _isGone = new bool[entriesMax];
    private readonly bool[] _areStartsGone = new bool[entriesMax];
    private readonly TimeSpan[] _limits = new TimeSpan[entriesMax];
    private readonly TimeSpan[] _waits = new TimeSpan[entriesMax];
    private GuardOrder _order = GuardOrder.None;
    private int _count;
    private int _tries;
    private bool _isDaemonGone;

    /// <summary>When <see cref="Step"/> is due if neither order nor table changes before.</summary>
    public TimeSpan NextWake { get; private set; } = TimeSpan.MaxValue;

    /// <summary>The deadline has passed, and the release is not complete: nothing exclusive may be started
    /// meanwhile.</summary>
    public bool IsReleasing { get; private set; }

    /// <summary>A listed resource was not seen gone by its limit. This host has to end, and its watchdog is not
    /// fed.</summary>
    public bool IsOverdue { get; private set; }

    /// <summary>The guard has nothing to do: no resource is listed, or the deadline has passed, all resources are gone,
    /// and no process is left that could start one.</summary>
    public bool HoldsNothing
    {
        get
        {
            for (var i = 0; i < _count; i++)
            {
                if (!_isGone[i])
                    return false;
            }
            return _count == 0 || _isDaemonGone;
        }
    }

    /// <summary>A check has shown since the present deadline that the entry is gone.</summary>
    public bool IsGone(int entry) => _isGone[entry];

    /// <summary>Starts with a new table. All of its entries count as present until a check shows that they are gone,
    /// and none has a limit or waits.</summary>
    /// <param name="count">At most <c>entriesMax</c>.</param>
    public void Load(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, entriesMax);
        _count = count;
        Array.Fill(_limits, TimeSpan.MaxValue);
        Array.Clear(_waits);
        Renew();
    }

    /// <summary>How long after the deadline the entry may still be here.</summary>
    public void Limit(int entry, TimeSpan limit) => _limits[entry] = limit;

    /// <summary>How long after the deadline the entry waits for its users at most. It takes all entries with a shorter
    /// wait for these.</summary>
    public void Wait(int entry, TimeSpan wait) => _waits[entry] = wait;

    /// <summary>Applies the newest order, and does what is due.</summary>
    /// <param name="now">Time on the clock of the leases.</param>
    public void Step(TimeSpan now, GuardOrder order, IGuardEffects effects)
    {
        if (order.Deadline != _order.Deadline)
            Renew();
        else if (_order.IsAcknowledged && !order.IsAcknowledged)
            _isDaemonGone = false;
        _order = order;
        if (order.Deadline is not { } deadline || now < deadline)
        {
            IsReleasing = IsOverdue = false;
            NextWake = order.Deadline ?? TimeSpan.MaxValue;
            return;
        }
        if (IsDone(order))
            return;
        IsReleasing = true;
        if (Release(now - deadline, order, effects))
        {
            IsReleasing = IsOverdue = false;
            NextWake = TimeSpan.MaxValue;
            return;
        }
        NextWake = now + Pace();
        _tries++;
        Judge(now, deadline, effects);
    }

    /// <summary>Runs after the check, so that a resource that is gone by now is in time. The first late entry ends the
    /// host for all.</summary>
    private void Judge(TimeSpan now, TimeSpan deadline, IGuardEffects effects)
    {
        var late = now - deadline;
        IsOverdue = false;
        for (var i = 0; i < _count; i++)
        {
            if (_isGone[i])
                continue;
            if (late < _waits[i] && deadline + _waits[i] < NextWake)
                NextWake = deadline + _waits[i];
            if (_limits[i] == TimeSpan.MaxValue)
                continue;
            if (late < _limits[i])
            {
                if (deadline + _limits[i] < NextWake)
                    NextWake = deadline + _limits[i];
            }
            else if (!IsOverdue)
            {
                IsOverdue = true;
                effects.EndHost(i);
            }
        }
    }

    private bool IsDone(GuardOrder order)
    {
        if (IsReleasing || !(order.IsAcknowledged || _isDaemonGone))
            return false;
        for (var i = 0; i < _count; i++)
        {
            if (!_isGone[i])
                return false;
        }
        NextWake = TimeSpan.MaxValue;
        return true;
    }

    /// <param name="late">Time since the deadline.</param>
    /// <returns>True: everything is gone.</returns>
    private bool Release(TimeSpan late, GuardOrder order, IGuardEffects effects)
    {
        _isDaemonGone = _isDaemonGone || order.IsAcknowledged || effects.EndDaemon();
        var isAllGone = _isDaemonGone;
        // All starts and monitors are killed before the first resource is checked. Otherwise one of them could bring
        // back a resource that was just seen gone.
        for (var i = 0; i < _count; i++)
            _areStartsGone[i] = _isGone[i] || effects.EndStarts(i);
        var shortest = ShortestWait();
        for (var i = 0; i < _count; i++)
        {
            if (_isGone[i])
                continue;
            var isGone = (_waits[i] == shortest || late >= _waits[i]) && effects.Release(i);
            _isGone[i] = isGone && _isDaemonGone && _areStartsGone[i];
            isAllGone &= _isGone[i];
        }
        // Those that have waited begin at the first pace.
        if (ShortestWait() != shortest)
            _tries = 0;
        return isAllGone;
    }

    private TimeSpan ShortestWait()
    {
        var shortest = TimeSpan.MaxValue;
        for (var i = 0; i < _count; i++)
        {
            if (!_isGone[i] && _waits[i] < shortest)
                shortest = _waits[i];
        }
        return shortest;
    }

    private TimeSpan Pace()
    {
        if (_tries < FastTries)
            return PaceFirst;
        var pace = PaceFirst * Math.Pow(2, Math.Min(_tries - FastTries, 10));
        return pace < PaceMax ? pace : PaceMax;
    }

    private void Renew()
    {
        Array.Clear(_isGone);
        _tries = 0;
        _isDaemonGone = false;
        IsReleasing = false;
    }
}
