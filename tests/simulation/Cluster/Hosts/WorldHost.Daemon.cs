using Drcm.Simulation.Broken;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Hosts;

/// <content>One run of the daemon, its disk, and how it reads the log.</content>
internal sealed partial class WorldHost
{
    /// <summary>Number of entries that a node must lag behind before it may get a snapshot.</summary>
    private const int LagForSnapshot = 3;

    /// <summary>Time that a management card needs to switch the host off.</summary>
    private static readonly TimeSpan FenceTime = TimeSpan.FromSeconds(2);

    private readonly WorldDisk _disk;
    private readonly Queue<(TimeSpan At, FenceStep Step)> _fences = new();
    private PromiseTable _promises = PromiseTable.Empty;
    private RunTable _runTable = RunTable.Empty;
    private TimeSpan? _startsAfterLeaving;
    private EditedFile? _edited;

    /// <summary>Stops that this incarnation has reported. They are final for these tokens (O10).</summary>
    private readonly HashSet<(SlotId Slot, LogIndex Token)> _stopped = [];

    private int _compactedAt;
    private TimeSpan _behindUntil;

    public WorldDisk Disk => _disk;

    /// <summary>Error of the run directory, as the daemon reports it; empty: there is none.</summary>
    public string Trouble { get; set; } = "";

    /// <summary>Until this time, the run directory is full. The spool is on another file system.</summary>
    public TimeSpan TroubledUntil { get; set; }

    /// <summary>The daemon reports trouble of its own, or did so lately.</summary>
    public bool IsTroubled => _core?.SnapshotAt(Clock).Trouble is not null;

    /// <summary>A fence agent that this daemon started is still running.</summary>
    public bool IsFencing => _fences.Count > 0;

    private string TroubleNow =>
        Trouble.Length > 0 ? Trouble
        : _world.Now < TroubledUntil ? "its run directory cannot be written: no space left"
        : SpoolTrouble;

    private string SpoolTrouble =>
        _disk.IsFull(_world.Now) ? "its log cannot be written: no space left"
        : _disk.HasFailedTest && _core?.State.Level >= FeatureLevel.Sixth ? "its disk cannot be written: I/O error"
        : _disk.IsFailing(_world.Now) && Applied < Log.Count ? "its log cannot be written: I/O error"
        : "";

    public int Applied { get; private set; }

    /// <summary>Limit for the number of entries that the node can read; for directed stories.</summary>
    public int ReadMax { get; set; } = int.MaxValue;

    /// <summary>Number of entries on the node's own disk that it knows to be committed; for directed stories.</summary>
    public int OnDisk { get; set; }

    /// <summary>The next start of the daemon finds a snapshot of the whole log.</summary>
    public void CompactAll() => _compactedAt = Log.Count;

    /// <summary>Stops applying log entries for a while.</summary>
    public void StandBehind(TimeSpan duration) => _behindUntil = _world.Now + duration;

    private void Begin()
    {
        Applied = 0;
        _hasBase = false;
        _inbox.Clear();
        _stopped.Clear();
        var options = new NodeCoreOptions
        {
            Self = Id,
            Incarnation = new Incarnation(Life),
            BootId = $"{Id}-boot-{_boot}",
            Release = $"{Level}.0",
            Level = _runningLevel = Level,
            Identity = _world.Rules.TellsSpools ? Identity : "",
            Definition = Definition,
            ConfigDigest = _edited?.Digest ?? ConfigDigest.Of(Definition),
            Edited = _edited,
            Promises = _promises,
            Adopted = _runTable,
            InheritedLeaseEnd = _leaseEnd,
            InheritedDeadline = _world.Rules.InheritsDeadline ? Order.Deadline : TimeSpan.MaxValue,
            TroubleMemory = World.TroubleMemory,
            Links = Links,
            Unfit = Unfit,
            IsGuarded = _isGuarded = !_guard.IsGone && !HasNoGuard,
            MayGoSolo = _world.IsPair,
        };
        _core = BrokenNode.Of(options, Clock, this, _world.Rules);
        if (_world.HasWallClocks)
            _core.SetClock(Clock, DateTimeOffset.UnixEpoch + _world.Now);
        _core.LogMembersChanged(Clock, Log.MemberNames);
        if (_compactedAt > 0)
        {
            _hasBase = true;
            Restore(_compactedAt);
        }
    }

    /// <summary>An operator changes the host's cm.cfg and restarts the daemon.</summary>
    public void Edit(ClusterDefinition definition, TimeSpan startsAfter)
    {
        if (Projection is not { Definition: not null } state)
            return;
        _edited = new EditedFile(CanonicalText.Render(definition), "an edited file", state.ConfiguredAt);
        Shutdown(startsAfter);
    }

    private void End()
    {
        // The daemon may have compacted its own log up to an entry that it had applied, and beyond the previous
        // compaction.
        if (_world.SnapshotRandom.Below(100) < _world.Snapshots && Applied > _compactedAt)
            _compactedAt += 1 + _world.SnapshotRandom.Below(Applied - _compactedAt);
        if ((_world.IsPair || _world.LosesMajority) && Applied > OnDisk)
            OnDisk = Applied;
        _core = null;
        InterruptGeneration();
        _inbox.Clear();
        _promises = _disk.Interrupt(_world.Now) ?? _promises;
        _fences.Clear();
        Machine.EndInProcess();
        EndDatabaseWork();
        if (Log.Leader == Id)
            Log.LoseLeader();
    }

    private void EndFences()
    {
        while (_core is not null && _fences.TryPeek(out var fence) && fence.At <= _world.Now)
        {
            _fences.Dequeue();
            _core.FenceEnded(Clock, _world.Fence(fence.Step));
        }
    }

    private void StorePending()
    {
        while (_core is not null && _disk.TryFinish(_world.Now, out var write, out var isOnDisk))
        {
            if (isOnDisk)
                _promises = write.Table;
            if (_disk.Refuses(_world.Now))
                _core.PromiseFailed(Clock, write.WriteId);
            else
                _core.PromiseStored(Clock, write.WriteId);
        }
    }

    /// <summary>A node applies nothing until its log is connected. Then it applies a few entries at a time.</summary>
    private void Read()
    {
        if (_core is null || _world.Now < _behindUntil || !ReadBase())
            return;
        if (Applied == Log.Count || !_disk.Stores(_world.Now))
            return;
        if (Applied >= OnDisk && !Log.Reaches(this))
            return;
        // Which rows a recovery loses depends on the exact end of the host's own log.
        var readable =
            _world is { HasData: true, LosesMajority: true } && !Log.IsConnected(this)
                ? Math.Min(OnDisk, Log.Count)
                : Log.Count;
        if (readable - Applied >= LagForSnapshot && _world.SnapshotRandom.Below(100) < _world.Snapshots)
        {
            var newest = Applied;
            while (newest < readable && Log.IsTold(Id, newest))
                newest++;
            if (newest - Applied >= LagForSnapshot)
                Restore(newest - _world.SnapshotRandom.Below(LagForSnapshot));
        }
        var most = 1 + _world.Random.Below(8);
        for (var i = 0; i < most && Applied < Math.Min(readable, ReadMax) && _core is not null; i++)
        {
            if (_world.Percent() < 20 || !Log.IsTold(Id, Applied))
                return;
            var (index, batch) = Log[Applied++];
            if (IsTooOldFor(batch))
                return;
            _core.Committed(Clock, index, new Term(1), batch);
        }
    }

    private void Restore(int count)
    {
        Applied = count;
        _world.Say($"{Id} restores a snapshot of index {Log[count - 1].Index}");
        var state = _world.Rules.Snapshot(_core!.State, Log.Restored(count));
        if (IsTooOldFor(state.Level))
            return;
        _core.Restored(Clock, state);
        if (StateDigest.Of(state) != StateDigest.Of(Log.StateAt(count)))
            _world.Fail($"{Id} restored another state than the log had at {state.Version}");
    }

    /// <summary>O21: crontab files survive a reboot, but the right to run their jobs does not. So the files are removed
    /// before anything else is done.</summary>
    private void SweepCrontabs()
    {
        if (_sweptBoot == _boot)
            return;
        _sweptBoot = _boot;
        if (_boot == 1 || !_world.Rules.SweepsAtBoot)
            return;
        Machine.SweepCrontabs();
    }
}
