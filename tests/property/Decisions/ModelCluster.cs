using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Property.Tests.Decisions;

internal delegate Applied ApplyRule(ClusterState state, LogIndex index, EventBatch batch);

internal delegate Decision DecideRule(ClusterState state, Command command);

/// <summary>A simulated log, its leader and hosts, one decision at a time. Apply and Decide can be replaced by broken
/// variants.</summary>
internal sealed class ModelCluster(ApplyRule apply, DecideRule decide)
{
    private const int RoundsMax = 200;

    private static readonly DateTimeOffset Epoch = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Measures the takeovers of databases by <see cref="Now"/>.</summary>
    private readonly LeaderClocks _clocks = new();

    public ModelCluster()
        : this(Transition.Apply, Decider.Decide) { }

    public ClusterState State { get; private set; } = ClusterState.Empty;

    public List<(LogIndex Index, EventBatch Batch, Applied Applied)> Log { get; } = [];

    public SortedDictionary<NodeId, ModelHost> Hosts { get; } = [];

    /// <summary>The right time.</summary>
    public DateTimeOffset Now { get; set; } = Epoch;

    public TimeSpan LeadingFor { get; set; }

    /// <summary>How long the leader has seen the slots that are releasing.</summary>
    public TimeSpan ReleasingFor { get; set; }

    public SortedDictionary<NodeId, TimeSpan> UpFor { get; } = [];

    public SortedDictionary<(NodeId Node, string What), TimeSpan> GoodFor { get; } = [];

    public List<(SlotId Slot, NodeId Node)> ExpiredFailures { get; } = [];

    /// <summary>Members of the log. They are the first voters until the leader changes them.</summary>
    public ImmutableSortedSet<NodeId>? LogMembers { get; set; }

    /// <summary>Changes that the leader has made to the members of the log.</summary>
    public List<LogStep> LogSteps { get; } = [];

    public NodeId Leader
    {
        get;
        set
        {
            field = value;
            _clocks.Clear();
        }
    } = new("n1");

    /// <summary>State of a pair (T1 to T6); null: the simulated release does not know pairs.</summary>
    public ModelPair? Pair { get; set; }

    /// <summary>Number of entries that the Raft engine adds between ours, so that the indexes of our entries are not
    /// consecutive.</summary>
    public int Hole { get; set; }

    /// <summary>The same hosts with another state of the log.</summary>
    public ModelCluster At(ClusterState state)
    {
        State = state;
        return this;
    }

    public ModelHost Host(NodeId id)
    {
        if (!Hosts.TryGetValue(id, out var host))
            Hosts[id] = host = new ModelHost(id);
        return host;
    }

    public LeaderView View()
    {
        foreach (var host in Hosts.Values)
        {
            host.Clock = Now + host.ClockError;
            if (host.IsHeard)
                host.Refresh(State);
        }
        if (!State.Databases.IsEmpty)
            _clocks.Follow(Now - Epoch, State);
        return new LeaderView
        {
            Reports = Hosts
                .Values.Where(h => h.LastReport is not null)
                .ToImmutableSortedDictionary(h => h.Id, h => new HeardReport(h.LastReport!, h.IsHeard)),
            LeadingFor = LeadingFor,
            ReleasingFor = State
                .Slots.Values.Where(s => s.Phase == SlotPhase.Releasing)
                .ToImmutableSortedDictionary(s => s.Id, _ => ReleasingFor),
            TakeoverFor = _clocks.TakeoverFor(Now - Epoch),
            UpFor = UpFor.ToImmutableSortedDictionary(),
            GoodFor = GoodFor.ToImmutableSortedDictionary(),
            ExpiredFailures = [.. ExpiredFailures],
            Self = Leader,
            Edited = Host(Leader).Edited,
            LogMembers = LogMembers,
            KnowsSolo = Pair is not null,
            HasWatched = Pair is { HasWatched: true },
            Gone = Pair is { ConfirmedBy.Length: > 0 } pair
                ? new ConfirmFenced(Hosts.Keys.First(h => h != Leader), pair.ConfirmedBy)
                : null,
            LostGeneration = Pair?.Lost,
        };
    }

    /// <summary>The node begins a generation (T5): a new log that has this node as its only member and begins with the
    /// present state.</summary>
    public void GoAlone(NodeId node)
    {
        State = Pairs.Begin(
            State,
            new Generation(
                (State.Pair ?? PairState.None).Generation.Number + 1,
                node,
                new Incarnation(Host(node).Incarnation)
            ),
            Pair is not { HasWatched: false }
        );
        (Leader, LogMembers) = (node, [node]);
    }

    /// <summary>An operator continues the cluster on one node, without the lost ones.</summary>
    public void Recover(NodeId node, ImmutableArray<NodeId> lost)
    {
        var order = new RecoveryOrder([.. lost], "operator ann", Now);
        State = Recovering.Begin(State, new Generation(1, node, new Incarnation(Host(node).Incarnation)), order);
        (Leader, LogMembers) = (node, [node]);
    }

    public Decision Ask(Command command)
    {
        var decision = decide(
            State,
            command switch
            {
                WishCommand wish => wish.By(State, View().Reports),
                AcceptCommitLoss loss => loss with { View = View() },
                _ => command,
            }
        );
        if (!decision.Events.IsEmpty)
            Append(decision.Events, command is Observe ? $"node:{Leader}" : "operator:ann");
        return decision;
    }

    public Decision Observe()
    {
        var decision = Ask(new Observe(View()));
        ExpiredFailures.Clear();
        if (decision.LogStep is { } step && decision.Events.IsEmpty)
            Take(step);
        return decision;
    }

    /// <summary>The Raft engine carries out the step.</summary>
    private void Take(LogStep step)
    {
        LogSteps.Add(step);
        switch (step.Kind)
        {
            case LogStepKind.Add:
                LogMembers = LogMembers!.Add(step.Node);
                break;
            case LogStepKind.Remove:
                LogMembers = LogMembers!.Remove(step.Node);
                break;
            case LogStepKind.Resign:
                Leader = LogMembers!.First(m => m != Leader);
                break;
        }
    }

    public Applied Append(ImmutableArray<ReasonedEvent> events, string actor = "node:n1")
    {
        var index = new LogIndex(State.Version.Value + 1 + Hole);
        var batch = EventCodec.Decode(EventCodec.Encode(new EventBatch(Now.AddSeconds(index.Value), actor, events)));
        var applied = apply(State, index, batch);
        State = applied.State;
        Log.Add((index, batch, applied));
        if (LogMembers is null && !State.Voters.IsEmpty)
            LogMembers = State.Voters;
        return applied;
    }

    public bool React()
    {
        var changed = false;
        foreach (var host in Hosts.Values)
            changed |= host.React(State);
        return changed;
    }

    /// <summary>Repeats decisions and reactions until nothing changes. Returns the last decision, which has the
    /// refusals.</summary>
    public Decision Settle()
    {
        for (var round = 0; round < RoundsMax; round++)
        {
            var decision = Observe();
            if (!React() && decision.Events.IsEmpty && decision.LogStep is null)
                return decision;
        }
        throw new InvalidOperationException($"not settled after {RoundsMax} rounds");
    }
}
