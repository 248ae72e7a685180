using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Watchdog;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Protection.Guarding;

/// <summary>The daemon's side of the guard. It writes into shared memory what has to be released and by when. It also
/// sets a kernel timer that kills the daemon at the deadline, unless the daemon has acknowledged (O16, O17). An order
/// is in force when the call returns.</summary>
internal sealed unsafe class GuardLink : IDisposable
{
    private readonly Lock _lock = new();
    private readonly GuardMemory _memory;
    private readonly GuardWake _wake;
    private readonly KillTimer _timer = new();
    private readonly ReleaseEntries _entries;
    private readonly InterfaceRecord _interfaces;
    private readonly GuardTableWriter _writer = new();
    private readonly NodeId _self;
    private RunTable _running;
    private SelfFence _selfFence;
    private volatile bool _isWitness;
    private volatile bool _isAnythingListed;

    /// <param name="adopted">Resources that an earlier daemon left. They are listed before anything else
    /// happens.</param>
    /// <exception cref="StartupException">The shared memory cannot be created in the run directory.</exception>
    public GuardLink(
        string runDir,
        string bootId,
        NodeId self,
        StartedGroups groups,
        InterfaceRecord interfaces,
        RunTable adopted,
        ClusterDefinition definition,
        string watchdog
    )
    {
        RunDir = runDir;
        _self = self;
        _entries = new ReleaseEntries(self, groups, interfaces);
        _interfaces = interfaces;
        RecordInterfaces(adopted);
        _running = adopted;
        _memory = StartupException.Unless(
            () => new GuardMemory(runDir, bootId),
            "cannot share memory with the guard",
            $"give {runDir} to the account that runs drcmd, and see that it is not full"
        );
        _wake = new GuardWake(runDir);
        FormerStoodStillFor = _memory.StoodStillFor;
        FormerDeadline = _memory.Order.Deadline;
        Attach(watchdog);
        Follow(definition);
        groups.Changed = WriteTable;
    }

    public string RunDir { get; }

    public GuardMemory Memory => _memory;

    /// <summary>How long the previous daemon had not run when it was killed:
    /// <see cref="GuardMemory.StoodStillFor"/>.</summary>
    public TimeSpan FormerStoodStillFor { get; }

    /// <summary>The newest deadline of the previous daemon; null: there was none in this boot.</summary>
    public TimeSpan? FormerDeadline { get; }

    /// <summary>Length of the lease, L. After this time of silence, guard and daemon each treat the other as
    /// frozen.</summary>
    public TimeSpan Lease => new(Volatile.Read(ref _memory.Header->Lease));

    /// <summary>Whether the last table fitted into the memory. Resources of a table that does not fit are not
    /// guarded.</summary>
    public bool IsTableComplete { get; private set; }

    /// <summary>Whether this node may have something to release. A witness normally has nothing.</summary>
    public bool IsNeeded => !_isWitness || _isAnythingListed;

    /// <summary>Applies the definition in force.</summary>
    /// <param name="level">The cluster's feature level. It decides how long the other nodes wait.</param>
    public void Follow(ClusterDefinition definition, int level = FeatureLevel.First)
    {
        _isWitness = definition.Nodes.Any(n => n.Id == _self && n.IsWitness);
        Volatile.Write(ref _memory.Header->Lease, definition.Timing.Lease.Ticks);
        if (definition.Timing.StopBudget.Ticks > _memory.Header->StopBudget)
            Volatile.Write(ref _memory.Header->StopBudget, definition.Timing.StopBudget.Ticks);
        lock (_lock)
        {
            _selfFence = ReleaseRules.SelfFenceOf(definition, _self);
            _entries.IsInTheWay = id => Topology.Of(definition).UsesExclusive(id);
            _entries.UsersTime = id => Topology.Of(definition).UsersTime(id, level);
        }
        _ = Task.Run(() => _entries.Prepare(definition));
        WriteTable();
    }

    /// <summary>Why a start has to fail: the other nodes would rely on this host resetting itself, and it could not.
    /// Null: the start may continue.</summary>
    public string? WhyNot(ResourceDefinition resource)
    {
        if (ReleaseRules.BudgetOf(resource, (SelfFence)_memory.Header->SelfFence) == TimeSpan.Zero)
            return null;
        return FenceProblem is { } problem ? $"self_fence cannot be carried out on this host: {problem}" : null;
    }

    /// <summary>Why <c>self_fence</c> cannot be carried out here; null: it can, or is not asked for.</summary>
    public string? FenceProblem
    {
        get
        {
            var asked = (SelfFence)_memory.Header->SelfFence;
            var state = Volatile.Read(ref _memory.Header->FenceState);
            if (asked == SelfFence.Off || state == GuardHeader.FenceReady)
                return null;
            if (state == 0)
                return $"{Means(asked)}: the guard has not opened it yet";
            var words =
                asked == SelfFence.Watchdog
                    ? System.Text.Encoding.UTF8.GetString(WatchdogDevice.Words((int)-state))
                    : "";
            return $"{Means(asked)}: {(words.Length > 0 ? words : Posix.Describe((int)-state))}";
        }
    }

    private string? Means(SelfFence asked) =>
        asked == SelfFence.Watchdog
            ? System.Runtime.InteropServices.Marshal.PtrToStringUTF8((nint)_memory.Header->WatchdogPath)
            : "sysrq";

    /// <summary>Privileges that the host has refused to the guard.</summary>
    public Privileges Refused => (Privileges)Volatile.Read(ref _memory.Header->Refused);

    /// <summary>Gives the guard a new order. Call only on the loop's thread.</summary>
    public void Give(GuardOrder order)
    {
        var before = _memory.Order;
        // The timer moves with each renewal. The stop budget covers the error that a slewed clock can cause in the
        // remaining time.
        _timer.Set(order.IsAcknowledged ? null : order.Deadline - MonotonicClock.Now);
        _memory.Write(order);
        // The guard checks by itself when the deadline that it knows has come. Only an earlier deadline, or the end of
        // a release, cannot wait for that.
        if (order.Deadline < before.Deadline || (before.IsAcknowledged && !order.IsAcknowledged))
            _wake.Ring();
    }

    /// <summary>Lists a resource for the guard before its start begins.</summary>
    public void Write(RunTable running)
    {
        RecordInterfaces(running);
        lock (_lock)
            _running = running;
        WriteTable();
    }

    /// <summary>Leaves the message that the guard sends when this daemon is dead and nothing exclusive is left; empty:
    /// none. Call only on the loop's thread.</summary>
    public void LeaveWord(ReadOnlySpan<byte> word, IReadOnlyList<System.Net.IPEndPoint> to) =>
        _memory.WriteWord(word, to);

    /// <summary>Records that the loop is running.</summary>
    public void Beat(TimeSpan now) => Volatile.Write(ref _memory.Header->DaemonBeat, now.Ticks);

    /// <summary>Acknowledges the present order, so that its deadline may pass without killing the process. Call when
    /// the loop has ended, and the program ends in order or restarts in this process: nothing acquires resources from
    /// then on.</summary>
    public void Acknowledge() => Give(_memory.Order with { IsAcknowledged = true });

    /// <summary>Tells the guard that the daemon ends in order. If nothing is left to release, the guard ends as
    /// well.</summary>
    public void Leave()
    {
        Volatile.Write(ref _memory.Header->HasLeft, 1);
        _wake.Ring();
    }

    public void Dispose()
    {
        _timer.Dispose();
        _wake.Dispose();
        _memory.Dispose();
    }

    /// <summary>Registers this daemon in the shared memory. Acknowledges the order of the earlier daemon first: its
    /// deadline may have passed, but nothing in this daemon acquires resources yet.</summary>
    private void Attach(string watchdog)
    {
        _memory.Write(_memory.Order with { IsAcknowledged = true });
        _memory.WriteWord([], []);
        var path = new Span<byte>(_memory.Header->WatchdogPath, GuardHeader.WatchdogPathBytes);
        path.Clear();
        _ = System.Text.Encoding.UTF8.TryGetBytes(watchdog, path[..^1], out _);
        Beat(MonotonicClock.Now);
        Volatile.Write(ref _memory.Header->DaemonStart, ProcessStat.Of(Environment.ProcessId)!.Value.StartTime);
        Volatile.Write(ref _memory.Header->DaemonId, Environment.ProcessId);
        Volatile.Write(ref _memory.Header->HasLeft, 0);
    }

    private void RecordInterfaces(RunTable running) =>
        _interfaces.Record(running.Entries.Select(e => e.Definition).OfType<IpAddressDefinition>());

    private void WriteTable()
    {
        lock (_lock)
        {
            var entries = _entries.Of(_running);
            var table = _writer.Write(entries);
            IsTableComplete = table.Length > 0;
            _isAnythingListed = entries.Count > 0;
            if (IsTableComplete)
                _memory.Write(table);
            // Other nodes may take resources over because they rely on self_fence here. It is therefore turned off only
            // when nothing is listed any more.
            if (_selfFence != SelfFence.Off || entries.Count == 0)
                Volatile.Write(ref _memory.Header->SelfFence, (long)_selfFence);
        }
        _wake.Ring();
    }
}
