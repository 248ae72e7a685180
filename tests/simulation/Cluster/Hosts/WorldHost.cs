using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Hosts;

/// <summary>One host of the <see cref="World"/>: a clock, a disk, a boot, a kernel with what runs on it, a guard, and
/// perhaps a daemon.</summary>
internal sealed partial class WorldHost : INodeEffects
{
    private readonly World _world;
    private readonly Queue<Action<NodeCore>> _inbox = new();
    private readonly WorldGuard _guard;
    private NodeCore? _core;
    private int _boot = 1;
    private int _spool = 1;
    private TimeSpan _frozenUntil;
    private TimeSpan _daemonFrozenUntil;
    private TimeSpan? _restartAt;
    private TimeSpan _offUntil;
    private bool _isClockStopped;
    private bool _isLeaving;

    public WorldHost(World world, NodeId id)
    {
        _world = world;
        Id = id;
        Definition = world.Definition;
        Log = world.Log;
        Level = world.FirstLevel;
        Rate = world.Percent() switch
        {
            < 33 => 0.999,
            < 66 => 1.0,
            _ => 1.001,
        };
        _disk = new WorldDisk(world.DiskRandom);
        Machine = new WorldMachine(world, this);
        _guard = new WorldGuard(world, this);
        Original = new WorldOriginal(world, this);
        Clone = new WorldClone(world);
    }

    public NodeId Id { get; }

    public WorldMachine Machine { get; }

    public WorldOriginal Original { get; }

    public WorldClone Clone { get; }

    /// <summary>Core of the daemon; null: the daemon does not run.</summary>
    public NodeCore? Core => _core;

    /// <summary>Log of the generation that the host's disk names.</summary>
    public WorldLog Log { get; private set; }

    /// <summary>World time of the daemon's start.</summary>
    public TimeSpan StartedAt { get; private set; }

    /// <summary>When the daemon last ran. It may wake up, report and end within one step.</summary>
    public TimeSpan RanAt { get; private set; }

    public WorldGuard Guard => _guard;

    /// <summary>The host's own cm.cfg. The daemon reads it at its start.</summary>
    public ClusterDefinition Definition { get; set; }

    /// <summary>Speed of the host's clock, within the assumed error of clocks.</summary>
    public double Rate { get; }

    /// <summary>The host's monotonic clock, which its leases use.</summary>
    public TimeSpan Clock { get; private set; } = TimeSpan.FromSeconds(100);

    /// <summary>The sum of that clock's stops. They delay every timer of the host.</summary>
    public TimeSpan ClockStoodFor { get; private set; }

    /// <summary>Changes with each start of the daemon.</summary>
    public long Life { get; private set; }

    /// <summary>Identity of the host's spool.</summary>
    public string Identity => $"{Id}-spool-{_spool}";

    public bool IsOn => _world.Now >= _offUntil;

    /// <summary>The whole host is frozen, not only its daemon.</summary>
    public bool IsFrozen => _world.Now < _frozenUntil;

    public bool IsPaused => IsFrozen || _world.Now < _daemonFrozenUntil;

    public bool IsTakingPart => _core is not null && !IsPaused && IsOn;

    /// <summary>Answers of scripts, for stories.</summary>
    public Func<ActionRequest, ActionOutcome>? Answers
    {
        set => Machine.Answers = value;
    }

    public (CommandOutcome Outcome, LogIndex Index, string Text)? LastAnswer { get; set; }

    public ClusterState? Projection => _core?.State;

    public bool HasDaemon => _core is not null;

    /// <summary>Time after the power returns in which the kernel answers, but the daemon has not started yet.</summary>
    public TimeSpan BootTime { get; set; }

    public bool HasLeft => _isLeaving && _core is null;

    /// <summary>A resource may have become active on this host since the last check.</summary>
    public bool IsTouched { get; set; }

    /// <summary>Whether anything runs that was started under this nickname, even if the nickname now names another
    /// thing.</summary>
    public bool Runs(ResourceId resource) => Machine.Present.Values.Any(r => r.Id == resource);

    public bool Runs(ResourceDefinition row) =>
        Machine.Present.TryGetValue(WorldMachine.ThingOf(row), out var started) && started.Id == row.Id;

    public TimeSpan StopBudget => (_core?.State.Definition ?? _world.InForce).Timing.StopBudget;

    public void PassTime(TimeSpan step)
    {
        if (IsFrozen && _isClockStopped)
            ClockStoodFor += step;
        else
            Clock += step * Rate;
    }

    public void StartDaemon()
    {
        if (Level == BeforeDrcm)
        {
            _restartAt = null;
            Original.Start();
            return;
        }
        if (RefusesItsLog())
            return;
        Life = Math.Max(Life, _restartsAfter.Value) + 1;
        _restartsAfter = default;
        StartedAt = _world.Now;
        IsConfirmed = false;
        _restartAt = null;
        _isLeaving = false;
        _daemonFrozenUntil = TimeSpan.Zero;
        SweepCrontabs();
        // This daemon has not begun to acquire anything. The existing order is from an earlier daemon, and its deadline
        // may have passed.
        TakeOrder(Order with { IsAcknowledged = true });
        Begin();
        _world.Say($"{Id} daemon starts, incarnation {Life}");
    }

    public void KillDaemon(TimeSpan until)
    {
        if (_core is null || IsFrozen)
            return;
        _world.Say($"{Id} daemon killed for {until.TotalMilliseconds} ms");
        End();
        _restartAt = _world.Now + until;
    }

    public void PowerOff(TimeSpan until)
    {
        if (!IsOn)
            return;
        _world.Say($"{Id} power off for {until.TotalMilliseconds} ms");
        // A resource may have started in this very step.
        _world.Statements?.Facts.Record(this);
        End();
        Original.End();
        _boot++;
        Machine.LosePower();
        _world.Database?.Of(Id).LosePower();
        _world.Drbd?.Of(Id)?.LosePower();
        _guard.LosePower();
        _runTable = RunTable.Empty;
        _leaseEnd = null;
        Order = GuardOrder.None;
        IsOrderNew = true;
        _frozenUntil = _daemonFrozenUntil = TimeSpan.Zero;
        _offUntil = _world.Now + until;
        _restartAt = _offUntil + BootTime;
    }

    /// <summary>The daemon ends and its spool is emptied. Resources on this host keep running.</summary>
    public void Wipe(TimeSpan until)
    {
        if (_core is null || IsFrozen)
            return;
        KillDaemon(until);
        _promises = PromiseTable.Empty;
        _markedLevel = 0;
        _spool++;
        ForgetCopy();
        _world.Say($"{Id} spool wiped");
    }

    /// <summary>Freezes only the daemon.</summary>
    public void Pause(TimeSpan duration)
    {
        _daemonFrozenUntil = _world.Now + duration;
        _world.Say($"{Id} daemon frozen for {duration.TotalMilliseconds} ms");
    }

    public void Freeze(TimeSpan duration, bool clockStops)
    {
        if (!IsOn || IsFrozen)
            return;
        _frozenUntil = _world.Now + duration;
        _isClockStopped = clockStops;
        NoteFrozen(clockStops);
        _world.Say($"{Id} host frozen for {duration.TotalMilliseconds} ms{(clockStops ? ", with its clock" : "")}");
    }

    public void Shutdown() => Shutdown(isOfHost: false);

    /// <summary>The host shuts down, and with it the daemon.</summary>
    public void ShutdownHost() => Shutdown(isOfHost: true);

    private void Shutdown(bool isOfHost)
    {
        if (_core is null)
            return;
        _isLeaving = true;
        _world.Say($"{Id} shuts down{(isOfHost ? " with its host" : "")}");
        _inbox.Enqueue(core => core.Shutdown(Clock, isOfHost));
    }

    /// <summary>Shuts the daemon down in order, and starts it again after the given time.</summary>
    public void Shutdown(TimeSpan startsAfter)
    {
        Shutdown();
        _startsAfterLeaving = startsAfter;
    }

    public void Heal()
    {
        Install(FeatureLevel.Newest);
        // A node that was down during the rotation gets the new key file by hand.
        Key = _world.NewestKey;
        Machine.Heal();
        _guard.Heal();
        _disk.Heal();
        ReadMax = int.MaxValue;
        _behindUntil = TimeSpan.Zero;
        TroubledUntil = TimeSpan.Zero;
        if (_linkBackAt is not null)
            _linkBackAt = _world.Now;
        if (_wellAt is not null)
            _wellAt = _world.Now;
        if (_restartAt > _world.Now + TimeSpan.FromSeconds(1))
            _restartAt = _world.Now + TimeSpan.FromSeconds(1);
        if (_frozenUntil > _world.Now)
            _frozenUntil = _world.Now;
        if (_daemonFrozenUntil > _world.Now)
            _daemonFrozenUntil = _world.Now;
        if (_offUntil > _world.Now)
            _offUntil = _world.Now;
        if (HasLeft)
            _restartAt ??= _world.Now;
    }

    /// <param name="key">Number of the auth key with which the message is signed.</param>
    public void Receive(Message message, int key)
    {
        if (_core is null || !IsOn || (key != Key && !_oldKeys.Contains(key)))
            return;
        NoteContact();
        // Messages that wait in the sockets are read before the next tick (O20).
        if (IsPaused || _inbox.Count > 0)
            _inbox.Enqueue(core => Hear(core, message, key));
        else
            Hear(_core, message, key);
    }

    public void LogMembersChanged(System.Collections.Immutable.ImmutableSortedSet<NodeId> members) =>
        Tell(core => core.LogMembersChanged(Clock, members));

    /// <summary>The node has sent an answer that only the DataReel Cluster Manager gives.</summary>
    public void HearOriginal(NodeId node) => Tell(core => core.OriginalHeard(Clock, node));

    public void MembersChanged(string? whyNot) => Tell(core => core.MembersChanged(Clock, whyNot));

    /// <summary>Somebody else has stopped the resource; for stories.</summary>
    public void Disturb(ResourceId resource) =>
        Tell(core => core.Notice(Clock, (host, now) => host.Disturbed(now, resource)));

    public void Submit(Command command) => Tell(core => core.Submit(Clock, 1, "operator:test", command));

    public void LeadershipChanged(bool isLeading) => Tell(core => core.LeadershipChanged(Clock, isLeading));

    /// <summary>In a large cluster, a leader that does not vote gets keep-alives only from nodes that know
    /// it.</summary>
    private void HearOfLeader()
    {
        if ((_world.Hosts.Count > LeaseView.FullMeshNodesMax || !_world.Sites.IsEmpty) && Log.Reaches(this))
            _core?.LeadershipChanged(Clock, _core.IsLeading, Log.Leader);
    }

    public void ProposalEnded(long id, ProposalFate fate, LogIndex index) =>
        Tell(core => core.ProposalEnded(Clock, id, fate, index));

    public void ActionEnded(ActionResult result) => Tell(core => core.ActionDone(Clock, result));

    public void Advance()
    {
        if (!IsOn || IsFrozen)
            return;
        NoticeWaking();
        PlugIn();
        GetWell();
        Machine.Advance();
        Original.Advance();
        _guard.Advance();
        if (_guard.IsHungry)
        {
            _world.Say($"{Id} its watchdog was not fed");
            PowerOff(RestartDelay());
            return;
        }
        KeepDeadline();
        ReplaceDaemon();
        // A daemon stores its incarnation before it does anything else.
        if (_core is null && _restartAt <= _world.Now && !_disk.IsPaused(_world.Now) && !_disk.IsFailing(_world.Now))
            StartDaemon();
        if (_core is null || IsPaused)
        {
            NoteUnguarded();
            return;
        }
        RanAt = _world.Now;
        while (_core is not null && _inbox.TryDequeue(out var next))
            next(_core);
        HearOfLeader();
        StorePending();
        StepGenerations();
        Read();
        WatchGuard();
        EndFences();
        if (_core is null)
            return;
        DriveDatabase();
        ReadSamples();
        if (_core is null || Clock < _core.NextWake)
            return;
        if (_world.Rules.TestsDisks)
            _core.DiskTested(_disk.Test(_world.Now, Clock));
        _core.Tick(Clock);
        _core?.Trouble(Clock, TroubleNow is [_, ..] trouble ? trouble : null, isOfSpool: SpoolTrouble.Length > 0);
        LeaveWord();
    }

    private void Tell(Action<NodeCore> input)
    {
        if (_core is not null)
            _inbox.Enqueue(input);
    }
}
