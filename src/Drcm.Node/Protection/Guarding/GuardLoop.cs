using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.StateMachine.Leases.Guarding;

namespace Drcm.Node.Protection.Guarding;

/// <summary>The guard's only thread. It sleeps until the known deadline, checks whether the deadline has moved, and
/// carries out the decisions of the guard's core. It is woken by a byte in a FIFO when the daemon has a new table or
/// brings the deadline forward, and by the end of the daemon. Allocates nothing, except for a new daemon.</summary>
internal sealed unsafe class GuardLoop : IDisposable
{
    /// <summary>Name of the FIFO in the run directory. A byte in it wakes the guard.</summary>
    public const string WakeName = "guard.wake";

    /// <summary>Heartbeats within the silence that counts as frozen.</summary>
    private const int BeatsPerLease = 3;

    private const int BufferBytes = 256;
    private const int EmptyPath = 0x1000;
    private const uint LinkCount = 4;
    private const int LinkCountPlace = 16;

    /// <summary>Shortest interval between heartbeats: about a quarter of the shortest silence that counts as frozen
    /// (<see cref="GuardSupervisor"/>).</summary>
    private static readonly TimeSpan BeatLeast = TimeSpan.FromMilliseconds(60);
    private static readonly TimeSpan BeatMax = TimeSpan.FromSeconds(1);

    private readonly GuardMemory _memory;
    private readonly GuardLog _log;
    private readonly bool _stays;
    private readonly GuardTable _table = new();
    private readonly StopScripts _scripts = new();
    private readonly GuardCore _core = new(GuardTable.EntriesMax);
    private readonly GuardEffects _effects;
    private readonly HostFence _fence;
    private readonly GuardProofSender _proof;
    private readonly GuardedPrimaries _primaries;
    private readonly FollowedProcess _daemon = new();
    private readonly Descriptor _timer;
    private readonly Descriptor _wake;
    private readonly bool[] _isSaid = new bool[GuardTable.EntriesMax];
    private long _loaded = -1;
    private TimeSpan? _deadline;
    private volatile bool _isEnding;

    /// <param name="stays">The guard has its own unit, and does not end with its daemon.</param>
    public GuardLoop(GuardMemory memory, string runDir, GuardLog log, HostFence fence, bool stays)
    {
        _memory = memory;
        _log = log;
        _stays = stays;
        _fence = fence;
        _proof = new GuardProofSender(memory, log);
        _primaries = StartupException.Unless(
            () => new GuardedPrimaries(memory, runDir, log),
            $"the guard cannot use {PrimaryTable.FileName} in {runDir}",
            "see that it may write there"
        );
        _effects = new GuardEffects(memory, _table, _scripts, _fence, log);
        _timer = RawPosix.TimerDescriptor(RawPosix.ClockBoottime, Posix.CloseOnExec | Posix.NonBlocking);
        _wake = OpenWake(Path.Combine(runDir, WakeName));
        if (_timer.IsInvalid || _wake.IsInvalid)
            throw new StartupException(
                $"the guard cannot make its timer or {WakeName} in {runDir}",
                "see that it may write there"
            );
    }

    /// <summary>Runs until it is stopped, the run directory is gone, or the daemon has ended in order and left
    /// nothing.</summary>
    public void Run()
    {
        while (!_isEnding && !IsOver())
        {
            Step(MonotonicClock.Now);
            Wait();
        }
        Load();
        _fence.Leave(_core.HoldsNothing);
    }

    /// <summary>Makes <see cref="Run"/> return. Any thread.</summary>
    public void End()
    {
        _isEnding = true;
        _wake.Ring();
    }

    /// <summary>Opens the device or file that can reset this host, before any resource relies on it.</summary>
    public void Prepare() => _ = _fence.Follow();

    /// <summary>One round without the sleep.</summary>
    public void Step(TimeSpan now)
    {
        var header = _memory.Header;
        Volatile.Write(ref header->GuardBeat, now.Ticks);
        if (_fence.Follow())
            SetLimits();
        Load();
        _ = _daemon.IsThere((int)Volatile.Read(ref header->DaemonId), header->DaemonStart);
        var order = _memory.Order;
        if (order.Deadline != _deadline)
            Renew(order);
        _effects.Now = now;
        _effects.LeavesScripts =
            order.IsAcknowledged
            && now.Ticks - Volatile.Read(ref header->DaemonBeat) <= header->Lease
            && GroupKiller.IsSame((int)header->DaemonId, header->DaemonStart);
        _core.Step(now, order, _effects);
        _primaries.Step(now);
        if (!_core.IsOverdue)
            _fence.Feed(now);
        if (order.Deadline is { } deadline && now >= deadline)
            Tell(now - deadline);
        Volatile.Write(ref header->IsReleasing, _core.IsReleasing ? 1 : 0);
        // The table is the newest one, because the only process that could write another is dead.
        if (
            _core.HoldsNothing
            && header->DaemonId != 0
            && !GroupKiller.IsSame((int)header->DaemonId, header->DaemonStart)
            && _memory.TableNumber == _loaded
        )
            _proof.Speak();
    }

    public void Dispose()
    {
        _daemon.Dispose();
        _timer.Dispose();
        _wake.Dispose();
        _table.Dispose();
        _scripts.Dispose();
        _fence.Dispose();
        _proof.Dispose();
        _primaries.Dispose();
    }

    private void Load()
    {
        var number = _memory.TableNumber;
        while (number != _loaded)
        {
            if (_table.TryLoad(_memory, number))
            {
                _scripts.Follow(_table);
                _core.Load(_table.Count);
                SetLimits();
                Array.Clear(_isSaid);
                _loaded = number;
                Volatile.Write(ref _memory.Header->LoadedNumber, number);
            }
            number = _memory.TableNumber;
        }
    }

    private void SetLimits()
    {
        var stopBudget = new TimeSpan(Volatile.Read(ref _memory.Header->StopBudget));
        for (var i = 0; i < _table.Count; i++)
        {
            var limit = TimeSpan.FromMilliseconds(_table[i].LimitMilliseconds);
            _core.Limit(
                i,
                _fence.IsOn && limit > TimeSpan.Zero
                    ? ReleaseSchedule.AfterDeadline(limit - _fence.Excess, stopBudget)
                    : TimeSpan.MaxValue
            );
            _core.Wait(
                i,
                ReleaseSchedule.AfterDeadline(TimeSpan.FromMilliseconds(_table[i].UsersMilliseconds), stopBudget)
            );
        }
    }

    private void Renew(GuardOrder order)
    {
        _deadline = order.Deadline;
        _effects.Renew();
        Array.Clear(_isSaid);
    }

    private void Tell(TimeSpan late)
    {
        var isGone = true;
        for (var i = 0; i < _table.Count; i++)
        {
            // A row with several addresses is reported once, when all of them are gone.
            isGone = _core.IsGone(i) && (isGone || !_table.IsFurther(i));
            if (_isSaid[i] || !isGone || _table.IsFurther(i + 1))
                continue;
            _isSaid[i] = true;
            _memory.Header->ReleasedCount++;
            _memory.Header->ReleasedAt = _effects.Now.Ticks;
            _log.Begin("released "u8)
                .Add(_table[i].Resource)
                .Add(", "u8)
                .Add((long)late.TotalMilliseconds)
                .Add(" ms after the deadline"u8)
                .End();
        }
    }

    private bool IsOver()
    {
        // The guard's own file no longer has a name: the run directory was removed, and a new file there belongs to
        // another program.
        var answer = stackalloc byte[BufferBytes];
        *answer = 0;
        if (
            RawPosix.Status((int)_memory.Handle.DangerousGetHandle(), answer, EmptyPath, LinkCount, answer) == 0
            && System.Runtime.CompilerServices.Unsafe.ReadUnaligned<int>(answer + LinkCountPlace) == 0
        )
            return true;
        // The guard first has to send its message often enough. Without it, the other node of a pair assumes that a
        // host with a silent daemon may still run something.
        return !_stays
            && Volatile.Read(ref _memory.Header->HasLeft) != 0
            && _memory.TableNumber == _loaded
            && _table.Count == 0
            && !_proof.HasMore
            && !_primaries.HasAny;
    }

    private void Wait()
    {
        var lease = new TimeSpan(Volatile.Read(ref _memory.Header->Lease));
        var beat = lease / BeatsPerLease;
        if (beat < BeatLeast)
            beat = BeatLeast;
        if (beat > BeatMax || lease == TimeSpan.Zero)
            beat = BeatMax;
        var wake = _primaries.NextWake < _core.NextWake ? _primaries.NextWake : _core.NextWake;
        var left = wake == TimeSpan.MaxValue ? beat : wake - MonotonicClock.Now;
        if (left > beat)
            left = beat;
        if (left <= TimeSpan.Zero)
            return;
        var time = RawPosix.TimerTime.Of(left);
        _ = RawPosix.SetTimerDescriptor(_timer, 0, &time, null);
        var descriptors = stackalloc Posix.PollFd[3];
        descriptors[0] = new Posix.PollFd(_timer);
        descriptors[1] = new Posix.PollFd(_wake);
        descriptors[2] = new Posix.PollFd(_daemon.Descriptor);
        _ = Posix.Poll(descriptors, 3, -1);
        if (descriptors[2].IsReady)
        {
            Volatile.Write(ref _memory.Header->DaemonEndedAt, MonotonicClock.Now.Ticks);
            _daemon.Forget();
        }
        var ignored = stackalloc byte[BufferBytes];
        _ = Posix.Read(_timer, ignored, BufferBytes);
        _ = Posix.Read(_wake, ignored, BufferBytes);
    }

    /// <summary>Opens the FIFO for reading and writing, so that it never reports its end to the reader.</summary>
    private static Descriptor OpenWake(string path)
    {
        const uint ownerOnly = 0x180;
        _ = Posix.MakeFifo(path, ownerOnly);
        return Posix.Open(path, Posix.ReadWrite | Posix.NonBlocking | Posix.CloseOnExec, 0);
    }
}
