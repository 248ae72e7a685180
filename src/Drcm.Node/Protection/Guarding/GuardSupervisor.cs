using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Protection.Guarding;

/// <summary>Makes sure that a guard is running: finds the living one or starts one, replaces a killed guard at once and
/// a frozen one after L, and reports whether the node is guarded. Runs on its own thread.</summary>
internal sealed unsafe partial class GuardSupervisor : IDisposable
{
    private const string NoGuard = "no guard: nothing exclusive is started here until there is one";

    /// <summary>Environment variable that decides how the guard is started: by this daemon, or with
    /// <see cref="External"/> by its own systemd unit.</summary>
    public const string Variable = "DRCM_GUARD";

    public const string External = "external";

    /// <summary>Time for a guard to start on a busy host. After that, an error is logged, and the start is tried
    /// again.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A guard that is not allowed a real-time priority may be late by this much without being
    /// frozen.</summary>
    private static readonly TimeSpan SilenceLeast = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan StartLookInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>Check interval on a witness, which normally never gets resources.</summary>
    private static readonly TimeSpan IdleLookInterval = TimeSpan.FromSeconds(1);

    private readonly GuardLink _link;
    private readonly Action<bool, string> _changed;
    private readonly ILogger _logger;
    private readonly bool _isExternal;
    private readonly Thread _thread;
    private readonly Descriptor _stop = Posix.EventFd(0, Posix.CloseOnExec | Posix.NonBlocking);
    private volatile bool _isStopping;
    private TimeSpan? _startedAt;

    /// <summary>Not guarded at first, as in the core.</summary>
    private volatile GuardStatus _status = new("its guard has not been checked yet", "");
    private long _guard;
    private int _killed;
    private long _kills;
    private readonly FollowedProcess _process = new();

    /// <param name="changed">Called when the node becomes guarded or stops being so, with the reason.</param>
    public GuardSupervisor(GuardLink link, Action<bool, string> changed, ILogger<GuardSupervisor> logger)
    {
        _link = link;
        _changed = changed;
        _logger = logger;
        _isExternal = Environment.GetEnvironmentVariable(Variable) == External;
        _kills = link.Memory.Header->DaemonKills;
        _thread = new Thread(Run, 256 * 1024) { IsBackground = true, Name = "guard watch" };
    }

    /// <summary>The current state; on any thread.</summary>
    public GuardStatus Status => _status;

    public void Start()
    {
        TellOfThePast();
        _thread.Start();
    }

    public void Dispose()
    {
        _isStopping = true;
        _stop.Ring();
        if (_thread.IsAlive)
            _thread.Join();
        _process.Dispose();
        _stop.Dispose();
    }

    private void Run()
    {
        while (!_isStopping)
        {
            var now = MonotonicClock.Now;
            UnreapedChildren.Reap();
            var header = _link.Memory.Header;
            var id = (int)Volatile.Read(ref header->GuardId);
            var isThere = _process.IsThere(id, Volatile.Read(ref header->GuardStart));
            if (isThere && now.Ticks - Volatile.Read(ref header->GuardBeat) > Silence.Ticks)
            {
                if (_killed != id)
                    LogFrozen(_killed = id, Silence.TotalMilliseconds);
                GroupKiller.EndProcess(id, header->GuardStart);
                // It may wait for a disk, and end only after that.
                Tell(NoGuard, Remedy);
                Wait(isThere);
                continue;
            }
            Judge(isThere, id, now);
            Wait(isThere);
        }
    }

    private TimeSpan Silence => _link.Lease > SilenceLeast ? _link.Lease : SilenceLeast;

    private void Judge(bool isThere, int id, TimeSpan now)
    {
        if (!isThere && !_link.IsNeeded)
        {
            Tell("no guard: a witness runs nothing that it could release", "");
        }
        else if (!isThere)
        {
            Tell(NoGuard, Remedy);
            Replace(now);
        }
        else
        {
            Follow(id);
        }
    }

    private void Follow(int id)
    {
        _startedAt = null;
        if (_guard != id)
            LogAttached(_guard = id);
        if (Volatile.Read(ref _link.Memory.Header->IsReleasing) != 0)
            Tell("the guard is releasing resources whose lease has ended", "");
        else if (!_link.IsTableComplete)
            Tell(
                "the guard's memory is full: no further exclusive resources are started",
                "move some resources to other nodes"
            );
        else
            Tell(null, "");
    }

    private void Replace(TimeSpan now)
    {
        if (_startedAt is { } since && now - since < StartTimeout)
            return;
        if (_startedAt is not null)
            LogNoGuard(StartTimeout.TotalSeconds, Remedy);
        _startedAt = now;
        if (_isExternal)
            return;
        var problem = GuardStarter.Start(GuardStarter.Program, _link.RunDir);
        if (problem is not null)
            LogNotStarted(problem);
    }

    private string Remedy => _isExternal ? "start drcm-guard.service" : $"see guard.log in {_link.RunDir}";

    /// <param name="problem">Null: the node is guarded.</param>
    private void Tell(string? problem, string remedy)
    {
        var before = _status;
        if (before.Problem == problem)
            return;
        _status = new GuardStatus(problem, remedy);
        if (before.IsGuarded != _status.IsGuarded)
            _changed(_status.IsGuarded, problem ?? $"guarded by process {_guard}");
    }

    /// <summary>Logs why there was no daemon, if nothing else reports it, and what the guard did in the
    /// meantime.</summary>
    private void TellOfThePast()
    {
        var header = _link.Memory.Header;
        if (_link.FormerStoodStillFor > TimeSpan.Zero)
            LogKilledAtDeadline(_link.FormerStoodStillFor.TotalSeconds);
        // The count itself says little: the guard counts a resource again with each new table.
        if (header->ReleasedCount > 0)
            LogReleased((MonotonicClock.Now - new TimeSpan(header->ReleasedAt)).TotalSeconds, _kills);
    }

    /// <summary>Waits until the guard ends, or its next heartbeat check is due.</summary>
    private void Wait(bool isThere)
    {
        var descriptors = stackalloc Posix.PollFd[2];
        descriptors[0] = new Posix.PollFd(_stop);
        descriptors[1] = new Posix.PollFd(_process.Descriptor);
        var interval =
            isThere ? Silence / 2
            : _link.IsNeeded ? StartLookInterval
            : IdleLookInterval;
        _ = Posix.Poll(descriptors, 2, (int)interval.TotalMilliseconds);
        if (descriptors[1].IsReady)
            _process.Forget();
    }

    [LoggerMessage(2300, LogLevel.Information, "guarded by process {Guard}")]
    private partial void LogAttached(long guard);

    [LoggerMessage(
        2301,
        LogLevel.Warning,
        "the guard {Guard} has not moved for {Milliseconds} ms: it is killed and replaced"
    )]
    private partial void LogFrozen(int guard, double milliseconds);

    [LoggerMessage(2302, LogLevel.Error, "no guard within {Seconds} s, so nothing exclusive is started here: {Remedy}")]
    private partial void LogNoGuard(double seconds, string remedy);

    [LoggerMessage(2303, LogLevel.Error, "the guard cannot be started: {Problem}")]
    private partial void LogNotStarted(string problem);

    [LoggerMessage(
        2304,
        LogLevel.Warning,
        "since the last boot, a guard has released resources of this node whose "
            + "lease had ended, the last one {Seconds} s ago, and killed {Kills} daemons"
    )]
    private partial void LogReleased(double seconds, long kills);

    [LoggerMessage(
        2305,
        LogLevel.Error,
        "the previous drcmd was killed at its deadline: it had not run for {Seconds:0.#} s, so its host was overloaded "
            + "or frozen. Find out what kept the processors busy, or raise dead_node_count"
    )]
    private partial void LogKilledAtDeadline(double seconds);
}

/// <summary>Whether a node is guarded.</summary>
/// <param name="Problem">Why the node is not guarded; null: it is.</param>
/// <param name="Remedy">How to get a guard; empty: no action is needed.</param>
internal sealed record GuardStatus(string? Problem, string Remedy)
{
    public bool IsGuarded => Problem is null;
}
