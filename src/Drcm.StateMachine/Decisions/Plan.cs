using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions;

/// <summary>A decision in the making: every event is applied to a provisional state at once, so that later steps see it
/// and one batch holds a death together with the takeovers that follow from it.</summary>
internal sealed class Plan(ClusterState state)
{
    /// <summary>Most refusals of a decision: more would not fit a terminal. The last refusal says how many were left
    /// out.</summary>
    public const int RefusalsMax = 64;

    private readonly ImmutableArray<ReasonedEvent>.Builder _events = ImmutableArray.CreateBuilder<ReasonedEvent>();
    private readonly ImmutableArray<Refusal>.Builder _refusals = ImmutableArray.CreateBuilder<Refusal>();
    private readonly LogIndex _index = new(state.Version.Value + 1);
    private readonly ImmutableArray<string>.Builder _notes = ImmutableArray.CreateBuilder<string>();
    private ImmutableArray<string> _warnings = [];
    private readonly SortedSet<SlotId> _aboutToStop = [];
    private readonly SortedSet<string> _moving = new(StringComparer.Ordinal);
    private int _refusalsLeftOut;
    private (Board? Of, ImmutableSortedDictionary<NodeId, NodeState>? Nodes, LeaderView? View) _board;

    /// <summary>The state after this plan. Tokens, epochs and rounds are provisional, because the entry may get a
    /// greater index.</summary>
    public ClusterState State { get; private set; } = state;

    /// <summary>The index that the events of this decision get.</summary>
    public LogIndex Index => _index;

    /// <summary>Which node can take which slot. The nodes are judged again only after one of them has
    /// changed.</summary>
    public Board BoardOf(LeaderView view)
    {
        var isValid =
            _board.Of is not null && ReferenceEquals(_board.Nodes, State.Nodes) && ReferenceEquals(_board.View, view);
        _board = (isValid ? _board.Of!.At(State) : new Board(State, view), State.Nodes, view);
        return _board.Of!;
    }

    public ImmutableArray<Feature> Features { get; init; } = FeatureTable.All;

    /// <summary>The next change of the log's members; null: none.</summary>
    public LogStep? LogStep { get; set; }

    /// <summary>The node to fence now; null: none.</summary>
    public FenceStep? FenceStep { get; set; }

    public int EventsMax { get; init; } = Limits.EventsPerBatchMax;

    /// <summary>The batch is full: further events wait for the next decision.</summary>
    public bool IsFull => _events.Count >= EventsMax;

    /// <summary>Adds an event if it takes effect. Otherwise it is refused with the reason that Apply gives. An event
    /// that some node cannot read is left out.</summary>
    /// <param name="cause">Stored once every node can read it.</param>
    public void Emit(ClusterEvent @event, string reason, Cause? cause = null)
    {
        if (IsFull)
            return;
        var kept = Words.Clip(reason, EventLimits.ReasonCharsMax);
        var outcome = Transition.ApplyOne(State, new EventContext(_index, default, kept), @event);
        if (outcome.Next is null)
        {
            var about = @event.Type.About(@event, _index);
            Refuse(
                new Refusal(RefusalCode.Unchanged, outcome.WhyNot!)
                {
                    Node = about.Node,
                    Slots = about.Slot is { } slot ? [slot] : [],
                }
            );
            return;
        }
        // Compared with the level after the event, because some events raise it.
        if (outcome.Next.Level < @event.Type.Level)
            return;
        State = outcome.Next;
        _events.Add(new ReasonedEvent(@event, kept) { Cause = State.Level >= FeatureLevel.Second ? cause : null });
    }

    /// <summary>Makes the owner of a slot stop it, after the slots that need it.</summary>
    public void Revoke(SlotState slot, Cause cause) => Revoke([slot], cause, []);

    /// <summary>Makes the owner stop slots that move together, after the slots that need them. For a move of a
    /// database or a disk, it orders the switchover instead, and revokes nothing yet.</summary>
    /// <param name="names">Names of the slots for the sentence; none: the slot's own name is used.</param>
    /// <param name="waiting">Slots whose own stop waits for this one.</param>
    public void Revoke(
        ImmutableArray<SlotState> slots,
        Cause cause,
        ImmutableArray<string> names,
        params ImmutableArray<SlotState> waiting
    )
    {
        // Earlier parts of this decision may already have stopped a slot.
        slots =
        [
            .. slots.Where(s => State.Slots.GetValueOrDefault(s.Id)?.Phase is SlotPhase.Assigned or SlotPhase.Started),
        ];
        if (slots.IsEmpty)
            return;
        var all = names.IsEmpty ? slots[0].Id.ToString() : Words.List(names);
        var (stays, them) = names.Length > 1 ? ("stay", "them") : ("stays", "it");
        var staying = $"{all} {stays} on {cause.Owner}";
        if (WhyNotRevoke(slots, cause, staying, them) is { } why)
        {
            Refuse(why, [.. slots.Select(s => s.Id)]);
            return;
        }
        foreach (var slot in slots)
            _aboutToStop.Add(slot.Id);
        // The DataReel Cluster Manager starts the slots without asking, so waiting would not help.
        if (cause.Code != CauseCode.Original && Needs.StopUsers(this, slots, [.. waiting, .. slots]) is { } user)
        {
            Refuse($"{staying} until {user} is stopped, which needs {them}", [.. slots.Select(s => s.Id)]);
            return;
        }
        if (
            cause.Target is not null
            && Topology.Of(State.Definition!).Slots.GetValueOrDefault(slots[0].Id) is { } first
            && _board.Of?.Replicas.SwitchesOverBeforeMove(this, first.Unit, cause, all) == true
        )
            return;
        foreach (var slot in slots)
            Emit(
                new SlotRevoked(slot.Id, slot.Token),
                CauseText.Of(State, cause, names.IsEmpty ? slot.Id.ToString() : all, names.Length > 1),
                cause
            );
    }

    /// <summary>Why the slots have to stay on their owner; null: they may stop after their users.</summary>
    private string? WhyNotRevoke(ImmutableArray<SlotState> slots, Cause cause, string staying, string them)
    {
        if (slots.FirstOrDefault(s => KeptSlots.IsLeft(State, s)) is { } left)
            return Sentences.Left(left);
        // One slot in maintenance keeps all of them running, because it may need the others.
        if (
            cause.Code != CauseCode.Original
            && slots.Where(s => Maintenance.Covers(State, s.Id)).ToArray() is [var maintained, ..]
        )
            return $"{staying}: {Maintenance.Why(State, maintained.Id)}";
        if (cause.Target is null)
            return null;
        return slots.Select(s => Needs.Missing(this, s.Id, slots)).FirstOrDefault(m => m is not null) is { } missing
            ? $"{staying}: {missing} has to run before another node can start {them}"
            : null;
    }

    /// <summary>This decision stops the slot, now or after the slots that need it.</summary>
    public bool IsAboutToStop(SlotId slot) => _aboutToStop.Contains(slot);

    /// <summary>Notes that the switchover of a database is still wanted.</summary>
    public void KeepMoving(string database) => _moving.Add(database);

    public bool IsMoving(string database) => _moving.Contains(database);

    /// <summary>As <see cref="Emit"/>, for an operator's command: the operator receives the reason as the
    /// answer.</summary>
    public void EmitAndAnswer(ClusterEvent @event, string reason)
    {
        var before = _events.Count;
        Emit(@event, reason);
        if (_events.Count > before)
            Note(_events[^1].Reason);
    }

    /// <summary>Records why the leader has to wait.</summary>
    /// <param name="slots">Slots that the refusal concerns.</param>
    public void Refuse(string why, params ImmutableArray<SlotId> slots) =>
        Refuse(new Refusal(RefusalCode.NotYet, why) { Slots = slots });

    /// <summary>Records why the leader has to wait.</summary>
    /// <param name="node">Node that the refusal concerns.</param>
    public void Refuse(string why, NodeId node) => Refuse(new Refusal(RefusalCode.NotYet, why) { Node = node });

    /// <summary>Refuses an operator's command.</summary>
    public void Refuse(RefusalCode code, string why) => Refuse(new Refusal(code, why));

    public void Refuse(Refusal refusal)
    {
        if (_refusals.Count < RefusalsMax)
            _refusals.Add(refusal);
        else
            _refusalsLeftOut++;
    }

    /// <summary>Adds a sentence for the operator who gave the command: what the events mean.</summary>
    public void Note(string sentence) => _notes.Add(sentence);

    /// <summary>Makes notes of the refusals if a command has changed some of its nodes, so that the operator learns
    /// about the others.</summary>
    public void NoteRefusals()
    {
        if (_events.Count == 0)
            return;
        foreach (var refusal in _refusals)
            Note(refusal.Sentence);
        _refusals.Clear();
        _refusalsLeftOut = 0;
    }

    /// <summary>Adds a note about a risk of the command.</summary>
    public void Warn(string clause)
    {
        Note($"warning: {clause}");
        _warnings = _warnings.Add(_notes[^1]);
    }

    public Decision ToDecision()
    {
        if (_refusalsLeftOut > 0)
            _refusals.Add(new Refusal(RefusalCode.NotYet, $"and {_refusalsLeftOut} more"));
        return new Decision(_events.ToImmutable(), _refusals.ToImmutable(), LogStep)
        {
            Notes = _notes.ToImmutable(),
            Warnings = _warnings,
            FenceStep = FenceStep,
        };
    }
}
