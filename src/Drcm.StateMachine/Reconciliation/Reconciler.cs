using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Reconciliation;

/// <summary>Starts and stops resources until this node runs what the log assigns to it. Works from state, never from
/// single events (O10), so a step may be repeated or left out. Pure: actions go out through
/// <see cref="IReconcilerEffects"/>, results come back through <see cref="Finish"/>.</summary>
/// <remarks>Rules: nothing starts without a lease, the node's own <c>node.started</c> applied and a token not yet
/// finished (O1, O9, O10). Exclusive resources stop when the lease ends, whatever the log contains. A token is finished
/// once its resource has been stopped.</remarks>
public partial class Reconciler
{
    /// <summary>How long a start waits for earlier kinds of the same home, and a stop for later ones
    /// (docs/internals/architecture.md, Resources and slots). After that, a slow resource delays no other.</summary>
    private static readonly TimeSpan OrderWaitMax = TimeSpan.FromSeconds(5);

    /// <summary>How many tries of a stop a daemon waits for before it exits. With the back-off, the third try comes
    /// after one second.</summary>
    private const int StopTriesMax = 3;

    private static readonly TimeSpan BackoffFirst = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan BackoffMax = TimeSpan.FromSeconds(30);

    private readonly NodeId _self;
    private readonly Incarnation _incarnation;
    private readonly ClusterDefinition? _own;
    private readonly Dictionary<ResourceId, ResourceDefinition> _ownRows;
    private readonly Dictionary<ResourceId, LocalResource> _resources = [];
    private readonly Dictionary<ResourceId, List<SlotRecord>> _records = [];
    private readonly Dictionary<ResourceId, RunEntry> _adopted;

    /// <summary>What this daemon has released for lack of a lease before it had read their assignments. It reports
    /// these stops afterwards, so that their outages are recorded, and a maintenance gives the slots back.</summary>
    private readonly Dictionary<ResourceId, (LogIndex Token, LeaseLoss Loss)> _releasedEarly = [];

    /// <summary>Actions that this step requests.</summary>
    private readonly List<ActionRequest> _begun = [];

    /// <summary>Resources whose start this step prepares.</summary>
    private readonly List<ResourceDefinition> _next = [];

    /// <summary>The resource of each action whose result is still to come.</summary>
    private readonly SortedDictionary<long, ResourceId> _acting = [];

    /// <summary>Resources that this node must stop, according to the inputs of this step.</summary>
    private readonly List<LocalResource> _unwanted = [];

    /// <summary>The unwanted resources that may be here. Each start checks only these; the others may be
    /// thousands.</summary>
    private readonly List<LocalResource> _leaving = [];

    /// <summary>Their names, which all stops of one step share; null: no stop has asked yet.</summary>
    private ImmutableArray<ResourceId>? _leavingIds;

    private readonly OwnSlots _ownSlots;
    private UnitNames _units = UnitNames.None;
    private RunTable _saved;
    private LogIndex _configuredAt = LogIndex.None;
    private bool _isInForce;
    private TimeSpan _nextStep = TimeSpan.MaxValue;
    private TimeSpan _leaseEnd = TimeSpan.MaxValue;
    private long _lastActionId;

    /// <param name="adopted">Resources that an earlier incarnation of this boot left running.</param>
    /// <param name="own">The definition in the node's own cm.cfg. It shows how to stop resources that were left
    /// running, if the lease ends before the log can be read.</param>
    public Reconciler(NodeId self, Incarnation incarnation, RunTable adopted, ClusterDefinition? own = null)
    {
        _own = own;
        _ownRows = own?.Resources.ToDictionary(row => row.Id) ?? [];
        _self = self;
        _ownSlots = new OwnSlots(self);
        _incarnation = incarnation;
        _saved = adopted;
        _mayHaveBooted = own is not null && adopted.Entries.IsEmpty;
        _adopted = adopted.Entries.ToDictionary(e => e.Slot.Resource);
    }

    /// <summary>Something exclusive runs here or may run (O5).</summary>
    public bool HoldsExclusive => _adopted.Count > 0 || Awake.Any(r => r.MayBeHere && r.Here.IsExclusive);

    /// <summary>Whether no action runs or waits, and nothing exclusive may run, except those of
    /// <paramref name="unstopped"/> whose stop still fails.</summary>
    public bool HasReleasedAllBut(ImmutableArray<ResourceId> unstopped) =>
        _adopted.Count == 0
        && Awake.All(r =>
            r.Action is null
            && (
                (r.StopFailures > 0 && unstopped.Contains(r.Id))
                || (r.Phase is LocalPhase.Absent or LocalPhase.Running && !(r.MayBeHere && r.Here.IsExclusive))
            )
        );

    /// <summary>Something exclusive was started here and has not been stopped, so its next monitor may acquire it
    /// again.</summary>
    public bool OwnsExclusive =>
        _adopted.Values.Any(e => e.Definition is not { IsExclusive: false })
        || Awake.Any(r => r.Phase != LocalPhase.Absent && r.Here.IsExclusive);

    /// <summary>A start or monitor of an exclusive resource is running, and may acquire the resource until it ends
    /// (O17).</summary>
    public bool HasAcquirer =>
        Awake.Any(r => r.Action is { Kind: ActionKind.Start or ActionKind.Monitor } && r.Here.IsExclusive);

    /// <summary>No action is running and nothing waits for one.</summary>
    public bool IsIdle => Awake.All(r => r.Action is null && r.Phase is LocalPhase.Absent or LocalPhase.Running);

    public bool IsActing => Awake.Any(r => r.Action is not null);

    /// <summary>Only stops are left that have failed several times: waiting longer will not help.</summary>
    public bool IsStuck =>
        Awake.All(r =>
            (r.Action is null && r.Phase is LocalPhase.Absent or LocalPhase.Running)
            || (r.Phase is LocalPhase.Stopping or LocalPhase.Unknown && r.StopFailures >= StopTriesMax)
        );

    /// <summary>When the next step is due if there is no input before: at the end of the lease at the latest.</summary>
    public TimeSpan NextWake => _nextStep < _leaseEnd ? _nextStep : _leaseEnd;

    /// <summary>One line for each slot that the log gives this node, for its keep-alives.</summary>
    public ImmutableArray<SlotReport> Reports { get; private set; } = [];

    public virtual void Step(ReconcilerInput input, IReconcilerEffects effects)
    {
        _leaseEnd = input.LeaseEnd is { } end && end > input.Now ? end : TimeSpan.MaxValue;
        if (IsQuiet(input))
            return;
        _nextStep = TimeSpan.MaxValue;
        Configure(input);
        LookForUnrecorded(input);
        var wanted = Wanted(input);
        WakeUp(input.State, wanted);
        EndMaintenance(input, wanted);
        _unwanted.Clear();
        _leaving.Clear();
        _leavingIds = null;
        _earlier.Clear();
        foreach (var resource in Awake)
            Mark(resource, input, wanted);
        LetQuickUsersGoOn(input.Now);
        var isBarred = IsBarred(input);
        AskBeforeTakeovers(input);
        // Databases come first, so that their addresses can start in the same step.
        foreach (var resource in Awake.Where(r => r.IsPromoted).Concat(Awake.Where(r => !r.IsPromoted)))
            Advance(resource, input, wanted, isBarred, effects);
        FinishRevoked(input, wanted);
        SaveIfChanged(effects);
        foreach (var action in _begun)
            effects.Run(action);
        _begun.Clear();
        foreach (var resource in _next)
            effects.Prepare(resource);
        _next.Clear();
        Report(input.State, wanted);
        ReportForeign(input.State);
        PutToSleep(input.State);
    }

    /// <summary>A running resource may have changed. Its monitor is due at once, and decides whether that is a failure.
    /// Call <see cref="Step"/> after it.</summary>
    public void LookAgain(TimeSpan now, ResourceId id)
    {
        _sameSteps = 0;
        if (_resources.TryGetValue(id, out var resource) && now < resource.NextMonitor)
            resource.NextMonitor = now;
    }

    /// <summary>Takes systemd's answer about which rows stand for the same unit.</summary>
    internal void UnitsSeen(UnitNames units) => _units = units;

    /// <summary>The node is still reading old log entries, and must not start or stop anything because of
    /// them.</summary>
    private bool IsBarred(ReconcilerInput input) => !input.IsRemoved && !IsIntroduced(input.State);

    /// <summary>O9: the projection has applied this incarnation's own introduction.</summary>
    private protected virtual bool IsIntroduced(ClusterState state) =>
        state.Nodes.TryGetValue(_self, out var node) && node.Incarnation == _incarnation;

    private void Configure(ReconcilerInput input)
    {
        if (input.State.Definition is null)
            AdoptByOwnFile(input);
        var isInForce = !IsBarred(input);
        if (
            input.State.Definition is not { } definition
            || (input.State.ConfiguredAt == _configuredAt && isInForce == _isInForce)
        )
            return;
        var formerAt = _configuredAt;
        (_configuredAt, _isInForce) = (input.State.ConfiguredAt, isInForce);
        var topology = Topology.Of(definition);
        foreach (var resource in definition.Resources)
        {
            if (!_resources.TryGetValue(resource.Id, out var local))
            {
                local = Add(resource.Id, resource);
                if (_adopted.Remove(resource.Id, out var entry))
                    Adopt(local, entry, input);
                else if (TakeRenamed(resource, input.State) is { } renamed)
                    Adopt(local, renamed, input);
            }
            Wake(local);
            local.Follow(resource, _configuredAt, formerAt, isInForce);
            Relate(local, topology);
        }
        AdoptWhatLeft(input);
        FollowNewHomes(input.State);
    }

    private LocalResource Add(ResourceId id, ResourceDefinition row)
    {
        _awake = null;
        return _resources[id] = new LocalResource(id, row, _self);
    }

    /// <summary>Adopts running resources that are not in the present configuration. The run table contains how to stop
    /// them.</summary>
    private void AdoptWhatLeft(ReconcilerInput input)
    {
        foreach (var (id, entry) in _adopted)
        {
            if (entry.Definition is { } definition && !_resources.ContainsKey(id))
                Adopt(Add(id, definition), entry, input);
        }
        _adopted.Clear();
    }

    /// <summary>Adopts running resources by the node's own cm.cfg. A node that has no log on its disk, or cannot read
    /// it, still has to release what an earlier run left.</summary>
    private void AdoptByOwnFile(ReconcilerInput input)
    {
        if (_adopted.Count == 0 || input.HoldsLease)
            return;
        foreach (var (id, entry) in _adopted.ToArray())
        {
            if ((entry.Definition ?? _own?.Resources.FirstOrDefault(r => r.Id == id)) is not { } row)
                continue;
            _adopted.Remove(id);
            Adopt(Add(id, row), entry, input);
            if (_own is not null)
                Relate(_resources[id], Topology.Of(_own));
        }
    }

    private static void Adopt(LocalResource local, RunEntry entry, ReconcilerInput input)
    {
        local.IsStoppedByHand = entry.IsStoppedByHand;
        if (entry.IsStoppedByHand)
            return;
        local.BeHere(entry.Definition ?? local.Row);
        local.Phase = entry.IsSettled ? LocalPhase.Running : LocalPhase.Starting;
        local.Slot = entry.Slot;
        local.Token = entry.Token;
        local.NextMonitor = input.Now;
        local.IsUnseen = true;
        local.BeKnown(input.Now);
        local.IsForeign = entry.Token == LogIndex.None && local.Id.Kind == ResourceKind.Service;
    }

    /// <summary>The slot keeps running when the daemon exits: the node's settings keep it, and it is not exclusive
    /// (O15).</summary>
    private protected virtual bool IsKept(SlotId slot, ClusterState state) =>
        _resources.TryGetValue(slot.Resource, out var resource)
        && resource is { Here.IsExclusive: false, IsGrouped: false }
        && state.Definition?.Nodes.FirstOrDefault(n => n.Id == _self)?.Keeps(slot.Resource.Kind) == true;

    /// <summary>Slots that this node has to run, by resource. If a resource has several, it runs under the first one in
    /// slot order.</summary>
    private Dictionary<ResourceId, SlotState> Wanted(ReconcilerInput input)
    {
        var wanted = new Dictionary<ResourceId, SlotState>();
        if (input.IsRemoved)
            return wanted;
        foreach (var slot in Own(input.State))
        {
            if (slot.Phase is not (SlotPhase.Assigned or SlotPhase.Started))
                continue;
            if (IsFinished(slot) || (input.IsClosing && !IsKept(slot.Id, input.State)))
                continue;
            wanted.TryAdd(slot.Id.Resource, slot);
        }
        return wanted;
    }

    private void Mark(LocalResource resource, ReconcilerInput input, Dictionary<ResourceId, SlotState> wanted)
    {
        var isWanted = wanted.TryGetValue(resource.Id, out var slot);
        // Only a pause needs the failures of all slots.
        var slots = resource.NextTry > input.Now ? input.State.Slots.Values : [];
        var logged = slots.Where(s => s.Id.Resource == resource.Id).Sum(s => s.Failures.GetValueOrDefault(_self));
        resource.Count(slot?.Failures.GetValueOrDefault(_self) ?? 0, logged, input.Now);
        resource.IsPromoted = isWanted && IsPromoted(resource.Id, input.State);
        resource.MayGoBack = isWanted && PlannedMoves.MayGoBack(input.State, slot!);
        resource.EndsServer = !isWanted && resource.Id.Kind.IsDatabase() && Stops.EndsServers(input.State, resource.Id);
        if (isWanted)
            resource.GoesOn = false;
        else
            _unwanted.Add(resource);
        if (!isWanted && (resource.Started is not null || resource.IsForeign || resource.IsStoppedByHand))
            _leaving.Add(resource);
        if (isWanted && !resource.IsOutdated)
        {
            resource.WantedSince ??= input.Now;
            resource.UnwantedSince = null;
        }
        else
        {
            resource.UnwantedSince ??= input.Now;
            resource.WantedSince = null;
            resource.FailuresInRow = 0;
        }
    }

    private void SaveIfChanged(IReconcilerEffects effects)
    {
        var table = CurrentTable();
        if (table.Entries.SequenceEqual(_saved.Entries))
            return;
        _saved = table;
        effects.SaveRunTable(table);
    }

    private RunTable CurrentTable() =>
        new([
            .. _adopted.Values.OrderBy(e => e.Slot),
            .. Awake
                .Where(r => r.Phase != LocalPhase.Absent || r.IsStoppedByHand)
                .Select(r => new RunEntry(r.Slot, r.Token, r.Phase == LocalPhase.Running, r.Started ?? r.Row)
                {
                    IsStoppedByHand = r.IsStoppedByHand,
                }),
        ]);

    private void WakeAt(TimeSpan at)
    {
        if (at < _nextStep)
            _nextStep = at;
    }
}
