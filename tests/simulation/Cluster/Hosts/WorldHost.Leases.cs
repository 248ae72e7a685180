using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.Guarding;

namespace Drcm.Simulation.Cluster.Hosts;

/// <content>What enforces the end of a lease (kernel, deadline timer), and the documented limits for cases that nothing
/// enforces.</content>
internal sealed partial class WorldHost
{
    /// <summary>Factor by which the slowest clock in the world lengthens a time span, rounded up.</summary>
    private const double ClockError = 1.002;

    private TimeSpan? _leaseEnd;
    private bool _isGuarded = true;
    private int _sweptBoot = 1;

    /// <summary>Until this world time, resources that have no gate in the kernel may outlast the lease on this
    /// host.</summary>
    private TimeSpan _unguardedUntil;

    private TimeSpan _misledUntil;

    /// <summary>A node of a pair whose clock had stopped continues while the router answers, until a message from the
    /// other node arrives.</summary>
    private bool _isMisledByRouter;
    private bool _wasFrozen;

    /// <summary>The daemon's newest order to the guard, in memory that survives the daemon (O16).</summary>
    public GuardOrder Order { get; private set; } = GuardOrder.None;

    /// <summary>The guard has not read the newest order yet.</summary>
    public bool IsOrderNew { get; set; }

    /// <summary>End of the lease, as in the file that crontab jobs check.</summary>
    public TimeSpan? LeaseEnd => _leaseEnd;

    /// <summary>For stories: the guard is missing, and the daemon knows.</summary>
    public bool HasNoGuard { get; set; }

    /// <summary>The node believes that it has watched its peer, and no stopped clock has hidden a gap.</summary>
    public bool ClaimsWholeWatch => !_isMisledByRouter && _core?.Seen(Clock).HasWatched == true;

    /// <summary>Whether the resource works as seen from outside: an address answers, a job of the crontab could start,
    /// a program runs.</summary>
    public bool IsActive(ResourceDefinition row)
    {
        if (!IsOn || IsFrozen || !Runs(row))
            return false;
        if (Original.IsRunning)
            return true;
        return row.Id.Kind switch
        {
            ResourceKind.Ip => !_world.Rules.HasGate || Clock < Order.Deadline,
            ResourceKind.Cron => !_world.Rules.HasCronExec || Clock < _leaseEnd,
            ResourceKind.Filesystem when _world.Drbd?.Of(Id) is { } copy => copy.Kernel.Source is not null,
            _ => true,
        };
    }

    /// <summary>The documented limit that explains an overlap on this host; null: none does.</summary>
    public string? WhyNotCovered(ResourceId resource)
    {
        if (_isMisledByRouter || _world.Now < _misledUntil)
            return "the host's clock had stopped";
        if (resource.Kind is ResourceKind.Ip or ResourceKind.Cron)
            return null;
        // A watchdog works without daemon and guard. If nothing ends the host, no other node takes over without proof.
        return _world.Now < _unguardedUntil && _world.Definition.SelfFence == SelfFence.Sysrq
            ? "no gate in the kernel, and neither daemon nor guard could run"
            : null;
    }

    public void SetWallClock(TimeSpan by)
    {
        if (!_world.Rules.IsMonotonic && IsOn && Clock + by > TimeSpan.Zero)
            Clock += by;
    }

    private void MoveLease(TimeSpan? end)
    {
        _leaseEnd = end;
        _world.Database?.Of(Id).Watch.LeaseMoved(end);
        IsTouched = true;
    }

    /// <summary>Keeps the deadline of an earlier daemon, unless this order has one.</summary>
    private void TakeOrder(GuardOrder order)
    {
        Order = order with { Deadline = order.Deadline ?? Order.Deadline };
        IsOrderNew = true;
        IsTouched = true;
    }

    /// <summary>The daemon watches its guard; without one it starts nothing exclusive.</summary>
    private void WatchGuard()
    {
        if (_core is null)
            return;
        _guard.ReplaceIfStuck(_world.InForce.Timing.Lease);
        var isGuarded = !_guard.IsGone && !HasNoGuard;
        if (isGuarded == _isGuarded)
            return;
        _isGuarded = isGuarded;
        _core.Notice(Clock, (host, _) =>
            host.GuardChanged(isGuarded, isGuarded ? "a guard is there" : "the guard is gone")
        );
    }

    /// <summary>O17: a timer in the kernel kills the daemon at the deadline. A stopped process cannot delay
    /// it.</summary>
    private void KeepDeadline()
    {
        if (
            _core is null
            || Order.IsAcknowledged
            || Order.Deadline is not { } deadline
            || Clock < deadline
            || !_world.Rules.HasDeadlineTimer
        )
            return;
        _world.Say($"{Id} the deadline has come");
        KillDaemon(RestartDelay());
    }

    public TimeSpan RestartDelay() => TimeSpan.FromMilliseconds(100 + _world.Random.Below(1000));

    private void NoteFrozen(bool clockStops)
    {
        _wasFrozen = true;
        _unguardedUntil = _frozenUntil + StopBudget;
        // Refusals end the lease. If they do not arrive, the lease continues for the time that was left when the clock
        // stopped.
        if (!clockStops)
            return;
        _misledUntil = _frozenUntil + (_world.InForce.Timing.Lease * ClockError) + StopBudget;
        _isMisledByRouter = _core?.Peer is not null;
    }

    private void NoteContact()
    {
        if (!_isMisledByRouter || IsFrozen)
            return;
        _isMisledByRouter = false;
        if (_world.Now + StopBudget > _misledUntil)
            _misledUntil = _world.Now + StopBudget;
    }

    private void NoticeWaking()
    {
        if (!_wasFrozen)
            return;
        _wasFrozen = false;
        IsTouched = true;
        _guard.WakeWatchdog();
        _world.Say($"{Id} host wakes");
    }

    /// <summary>If the guard is out of action as well, nothing releases resources without a gate. The stop budget
    /// begins when a guard or a daemon works again.</summary>
    private void NoteUnguarded()
    {
        if (_guard.IsOutOfAction)
            _unguardedUntil = _world.Now + StopBudget;
    }
}
