using Drcm.StateMachine.Leases.Guarding;

namespace Drcm.Node.Protection.Guarding;

/// <summary>The guard's part of <see cref="PrimaryDeadline"/>: stops the listed primaries if their daemon is dead or
/// hangs. Allocates nothing after construction.</summary>
internal sealed unsafe class GuardedPrimaries(GuardMemory memory, string runDir, GuardLog log) : IDisposable
{
    private readonly PrimaryTable _table = new(runDir);
    private readonly PrimaryDeadline[] _deadlines =
    [
        .. Enumerable.Range(0, PrimaryTable.Places).Select(_ => PrimaryDeadline.OfGuard()),
    ];

    /// <summary>For each place, the server whose stop is in the log.</summary>
    private readonly int[] _said = new int[PrimaryTable.Places];

    /// <summary>When <see cref="Step"/> is due; <see cref="TimeSpan.MaxValue"/>: no deadline is ahead.</summary>
    public TimeSpan NextWake { get; private set; } = TimeSpan.MaxValue;

    /// <summary>A listed primary runs, so the guard is still needed.</summary>
    public bool HasAny
    {
        get
        {
            for (var place = 0; IsCurrent && place < PrimaryTable.Places; place++)
            {
                if (_table.IsRunning(place))
                    return true;
            }
            return false;
        }
    }

    private bool IsCurrent => _table.IsOf(Volatile.Read(ref memory.Header->DaemonId), memory.Header->DaemonStart);

    public void Step(TimeSpan now)
    {
        NextWake = TimeSpan.MaxValue;
        for (var place = 0; place < PrimaryTable.Places; place++)
        {
            var deadline = _deadlines[place];
            if (!IsCurrent || _table.ServerAt(place) == 0)
                deadline.Forget();
            else if (deadline.IsDue(now, _table.BackedUntil(place)))
                Stop(place);
            else if (deadline.NextWake < NextWake)
                NextWake = deadline.NextWake;
        }
    }

    public void Dispose() => _table.Dispose();

    private void Stop(int place)
    {
        var server = _table.ServerAt(place);
        if (!_table.Stop(place) || _said[place] == server)
            return;
        _said[place] = server;
        log.Begin("the lease is over, and drcmd reports no confirmation of replicas: stopped the primary of "u8)
            .Add("a database, process "u8)
            .Add(server)
            .End();
    }
}
