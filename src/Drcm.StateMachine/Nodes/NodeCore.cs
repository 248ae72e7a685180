using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Leases.Solo;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Nodes;

/// <summary>All decisions of one node: the lease core, the projection, the reconciler and, while it leads, the leader's
/// part. Pure and single-threaded: inputs are method calls, results go to <see cref="INodeEffects"/>, and time is an
/// input. The daemon and the simulator use the same class.</summary>
/// <remarks>Each concern is a class of its own. An input is passed to the classes that it concerns; then
/// <see cref="Settle"/> lets all of them act.</remarks>
public partial class NodeCore
{
    private readonly NodeCoreOptions _options;
    private readonly INodeEffects _effects;
    private readonly LeaseCore _lease;
    private readonly LeaseOutputs _leaseOutputs = new();
    private readonly Reconciler _reconciler;
    private readonly PairCore _pair;
    private readonly HeldLease _held;
    private readonly LeaseLossDetector _losses;
    private readonly GenerationChange _generations;
    private readonly RecoveryRules _recovery;
    private readonly FenceRuns _fencing;
    private readonly OwnConfiguration _file;
    private readonly OwnTrouble _trouble;
    private readonly OriginalHosts _originals;
    private readonly OwnHost _host;
    private readonly Leader _leader;
    private readonly Resignation _resignation;
    private readonly Leaving _leaving;
    private readonly StateWatch _watch;
    private NodeReport? _reported;
    private TimeSpan? _lastStep;
    private TimeSpan? _allStalledAt;
    private NodeId? _unheard;

    public NodeCore(NodeCoreOptions options, TimeSpan now, INodeEffects effects)
        : this(options, now, effects, new LeaseCore(options, now)) { }

    private NodeCore(NodeCoreOptions options, TimeSpan now, INodeEffects effects, LeaseCore lease)
        : this(
            options,
            now,
            effects,
            lease,
            new Reconciler(options.Self, options.Incarnation, options.Adopted, options.Definition),
            new PairCore(options, lease, new SoloCore(), new GivingUp(lease.View, options.TroubleMemory))
        ) { }

    private protected NodeCore(
        NodeCoreOptions options,
        TimeSpan now,
        INodeEffects effects,
        LeaseCore lease,
        Reconciler reconciler,
        PairCore pair
    )
    {
        _options = options;
        _effects = effects;
        _lease = lease;
        _reconciler = reconciler;
        _pair = pair;
        _held = new HeldLease(options, lease.View, effects, pair, reconciler, now);
        _losses = new LeaseLossDetector(lease.View);
        _generations = new GenerationChange(options, effects, lease);
        _recovery = new RecoveryRules(options, lease, pair, _generations, now, () => IsLeading);
        _fencing = new FenceRuns(lease.View, effects, pair, now);
        _file = new OwnConfiguration(options, effects);
        _trouble = new OwnTrouble(options, effects);
        _originals = new OriginalHosts(lease.View, effects);
        _host = new OwnHost(options, now, effects, reconciler);
        _leader = new Leader(options, effects, lease, pair, _file, _fencing, DecideInOwnHistory);
        _resignation = new Resignation(lease.View);
        _watch = new StateWatch(effects.Note);
        _leaving = new Leaving(options, effects, lease, pair, reconciler);
    }

    /// <summary>The projection: the state of the cluster according to the log entries that this node has
    /// applied.</summary>
    public ClusterState State { get; private set; } = ClusterState.Empty;

    /// <summary>How <see cref="State"/> violates the <see cref="Invariants"/>; null: it does not.</summary>
    public string? Violation => _watch.Violation;

    /// <summary>The incarnation of this node in the log, if it is greater and of another spool; else null.</summary>
    public Incarnation? RunOfAnotherSpool =>
        State.Nodes.GetValueOrDefault(_options.Self) is { } self
        && self.Incarnation > _options.Incarnation
        && self.Identity != _options.Identity
            ? self.Incarnation
            : null;

    /// <summary>When <see cref="Tick"/> is due if there is no other input before.</summary>
    public TimeSpan NextWake { get; private set; }

    /// <summary>This node should be the last candidate in an election.</summary>
    public bool StandsLast { get; private set; }

    /// <summary>Does the work that is due by time. Call this at least once in every interval, after all waiting
    /// messages were passed to <see cref="Receive"/> (O20).</summary>
    public void Tick(TimeSpan now) => Take(now, () =>
        {
            _pair.Tick(now);
            _originals.AskSilentNodes(now, State);
            _host.Links.Step(now);
            _reconciler.Notices.Step(now);
            FollowStorage(now);
            _lease.Tick(now, _leaseOutputs);
            _leader.Tick(now);
            FollowLinks(now);
        });

    public void Receive(TimeSpan now, Message message) => Take(now, () =>
        {
            if (message is AnswerMessage { Kind: AnswerKind.Released } word)
            {
                HearProof(now, word);
            }
            else if (_lease.RefusalOf(now, message, isOfOldKey: false, _leaseOutputs) is { } refusal)
            {
                _effects.Refuse(refusal);
            }
            else
            {
                _leader.Hear(message);
                if (message is AnswerMessage answer)
                {
                    _held.Hear(answer);
                    _losses.Hear(now, answer);
                }
                _originals.Forget(message.From);
                _pair.Hear(now, message);
                _lease.Receive(now, message, _leaseOutputs);
                AnswerWithProof(now, message);
            }
        });

    /// <summary>Handles any input: first releases what a pause has made unsafe, then applies the input, then lets all
    /// parts act.</summary>
    private void Take(TimeSpan now, Action input)
    {
        ReleaseAfterPause(now);
        input();
        Settle(now);
    }

    /// <summary>Lets all parts act after an input, and sends the results.</summary>
    private void Settle(TimeSpan now)
    {
        _lastStep = now;
        _held.ChooseLength();
        StepPair(now);
        // Publishes the lease first: the scripts that start an address check it.
        _held.Announce();
        Reconcile(now);
        Report(now);
        _leader.Step(now);
        if (_leaving.BeginsToClose(now, State, _reported))
            Reconcile(now);
        _leaving.End(now, State, IsLeading);
        Flush();
        NextWake = TimeOrder.Earliest(
            _lease.NextWake,
            _pair.NextWake(now),
            _reconciler.NextWake,
            _leader.NextWake,
            _host.Links.NextWake,
            _host.Ages.NextWake,
            _reconciler.Notices.NextWake
        );
    }

    /// <summary>After a pause of all disks, this one has as long to return as it takes to call it hanging.</summary>
    private void FollowStorage(TimeSpan now)
    {
        if (!(_lease.View.Flushes.ReportAt(now)?.Pace >= DiskPace.Stalled))
            return;
        if (_lease.View.AreOtherDisksStalled(now))
            _allStalledAt = now;
        if (now - _allStalledAt < FlushReport.HangsAfter)
            _reconciler.StoragePauses(now);
    }

    private void Reconcile(TimeSpan now)
    {
        // The order is given twice. Before the step: no start begins under an order that is older than its lease. After
        // the step: the order shows whether a start or monitor of something exclusive is still running.
        _held.GiveOrder(now);
        var isDiscarded = _lease.View.Histories.IsDiscarded;
        var input = new ReconcilerInput(
            now,
            State,
            _held.End,
            _pair.MayStart(now),
            _leaving.IsClosing,
            IsRemoved || isDiscarded,
            _host.IsGuarded
        )
        {
            Mounted = _host.Mounts.Mounted(State),
            MissingLinks = _host.Links.Missing,
            IsDiscarded = isDiscarded,
            Loss = LossAt(now),
        };
        _reconciler.Step(input, _effects);
        _held.GiveOrder(now);
    }

    private void Report(TimeSpan now)
    {
        var isReturning = _trouble.What is null && _pair.GivingUp.Phase == GivingUpPhase.Silent;
        var report = new NodeReport
        {
            Node = _options.Self,
            Incarnation = _options.Incarnation,
            BootId = _options.BootId,
            Applied = State.Version,
            Epoch = State.Nodes.TryGetValue(_options.Self, out var self) ? self.Epoch : LogIndex.None,
            ConfigDigest = _file.Digest,
            EditedAfter = _file.EditedAfter(State),
            IsLeaving = _leaving.HasBegun,
            IsHostLeaving = _leaving.IsOfHost,
            Trouble = _trouble.What ?? (isReturning ? _pair.GivingUp.Absence : ""),
            IsTroubleOver = _options.Level >= FeatureLevel.Fifth && (_trouble.IsOver || isReturning),
            CanGoAlone = CanGoAlone(now),
            HoldsExclusive = _reconciler.HoldsExclusive,
            Inherited = _options.Level >= FeatureLevel.Fifth ? _reconciler.InheritedAt(State) : null,
            Slots = _reconciler.Reports,
            Crontabs = _host.Crontabs.Untold(State),
            MountsSeenFor = _host.Mounts.SeenFor,
            Mounts = _host.Mounts.Outside,
            Originals = _originals.Seen,
            IsForeignOpen = _reconciler.IsForeignOpen,
            Foreign = _reconciler.Foreign,
            Triggers = _reconciler.Triggers,
            Gateways = State.Level >= FeatureLevel.Fifth && Peer is not null ? _host.Gateways : "",
            Links = _host.Links.ReportsAt(State.Level),
            Unfit =
                State.Level >= FeatureLevel.Third
                    ? WithUnheard(_host.Unfit(State, State.Nodes.GetValueOrDefault(_options.Self)))
                    : [],
            Addresses = _reconciler.Notices.Reports,
            Databases = _host.DatabasesAt(now, State),
            Disks = State.Level >= FeatureLevel.Third ? _host.Disks : [],
            Copies = State.Level >= FeatureLevel.Sixth ? _host.Copies : [],
        };
        if (_reported is not null && NodeReports.AreEqual(_reported, report))
            return;
        var isUrgent = _reported is null || NodeReports.IsUrgent(_reported, report);
        _reported = report;
        _leader.LookAgain();
        _lease.Report(report);
        if (isUrgent)
            _lease.SendNow(now, _leaseOutputs);
    }

    private protected virtual NodeId? BetterLeader(TimeSpan now) => _lease.View.BrokenLinks.BetterLeader(now);

    /// <summary>Lets a voter lead that hears all nodes.</summary>
    private void FollowLinks(TimeSpan now)
    {
        // A voter of an earlier release would win the election, whatever it hears.
        if (State.Level < FeatureLevel.Fifth)
            return;
        var better = BetterLeader(now);
        StandsLast = better is not null;
        if (_resignation.WhyResign(now, IsLeading && _leader.Members.IsFree(now), better) is { } why)
            _leader.Members.Take(now, new LogStep(LogStepKind.Resign, _options.Self, why));
        _unheard =
            IsLeading && !StandsLast ? _lease.View.BrokenLinks.UnheardFor(now, _lease.View.Timing.DeadAfter) : null;
    }

    /// <summary>Adds the node that this leader does not hear. That causes an entry, so O7 decides at once.</summary>
    private ImmutableArray<UnfitReport> WithUnheard(ImmutableArray<UnfitReport> unfit) =>
        _unheard is { } node && unfit.Length < UnfitReport.CountMax
            ? unfit.Add(new($"{new HostFault(HostFaultKind.Unheard, node.Value)}", "no voter hears all nodes"))
            : unfit;

    private void Flush()
    {
        if (!_pair.GivingUp.IsSilent)
        {
            foreach (var message in _leaseOutputs.Messages)
                _effects.Send(message.To, message);
        }
        foreach (var (writeId, table) in _leaseOutputs.Writes)
            _effects.StorePromises(writeId, table);
        foreach (var note in _leaseOutputs.Notes)
            _effects.Note(note);
        _leaseOutputs.Clear();
    }

    /// <summary>Releases exclusive resources after a pause longer than the lease (O20). The lease has ended by now, and
    /// the reconciler acts on that before any message that waited during the pause is read.</summary>
    private void ReleaseAfterPause(TimeSpan now)
    {
        if (_lastStep is { } last && State.Definition is not null && now - last > _lease.View.Timing.Lease)
        {
            _effects.Note(
                $"paused for {(now - last).TotalSeconds:0.0} s, longer than the lease: "
                    + "releasing exclusive resources first"
            );
            Reconcile(now);
        }
        _lastStep = now;
    }

    private void Project(TimeSpan now, ClusterState state)
    {
        State = state;
        _lease.Project(now, state, _leaseOutputs);
        _pair.Follow(state);
        _held.Follow(state);
    }

    private protected virtual Applied Apply(LogIndex index, EventBatch batch) => Transition.Apply(State, index, batch);

    private protected virtual Decision Decide(Command command) => Decider.Decide(State, command);
}
