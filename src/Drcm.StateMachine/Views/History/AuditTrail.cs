using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.History;

/// <summary>Turns committed entries into the rows of the audit history: every event, and the intervals that follow from
/// the events. Pure: the same entries give the same rows. Single-threaded.</summary>
public sealed class AuditTrail
{
    private readonly Dictionary<SlotId, OpenOutage> _outages = [];
    private readonly Dictionary<SlotId, NodeId> _newestOwners = [];
    private readonly Dictionary<NodeId, LogIndex> _nodes = [];

    /// <param name="state">The state after the entries so far.</param>
    /// <param name="known">Open rows that are already written.</param>
    public AuditTrail(ClusterState state, OpenRows known)
    {
        State = state;
        foreach (var (slot, outage) in known.Outages)
            _outages[slot] = outage;
        foreach (var (slot, owner) in known.NewestOwners)
            _newestOwners[slot] = owner;
        foreach (var (node, row) in known.Nodes)
            _nodes[node] = row.Began;
    }

    /// <summary>The projection. Its version is the newest entry that is already written.</summary>
    public ClusterState State { get; private set; }

    /// <summary>Continues after a gap, for which a snapshot shows only the result of the missing entries. Open rows are
    /// made to agree with the snapshot.</summary>
    /// <param name="known">Open rows that are already written.</param>
    public static AuditTrail Resume(ClusterState snapshot, OpenRows known, IAuditRows rows)
    {
        var trail = new AuditTrail(snapshot, known);
        trail.Reconcile(known, rows);
        return trail;
    }

    /// <summary>Writes the rows that one committed entry adds.</summary>
    public void Apply(LogIndex index, Term term, EventBatch batch, IAuditRows rows)
    {
        if (index <= State.Version)
            throw new ArgumentException($"entry {index} is not newer than {State.Version}", nameof(index));
        var moment = new AuditMoment(index, batch.At);
        for (var ordinal = 0; ordinal < batch.Events.Length; ordinal++)
        {
            var entry = batch.Events[ordinal];
            var before = State;
            var outcome = Transition.ApplyOne(
                before,
                new EventContext(index, batch.At, entry.Reason) { Actor = batch.Actor },
                entry.Event
            );
            State = outcome.Next ?? before;
            rows.Happened(new AuditedEvent(index, ordinal, term, batch, IsEffective: outcome.Next is not null));
            if (outcome.Next is not null)
                Note(before, entry, moment, rows);
        }
        State = State with { Version = index };
    }

    private void Note(ClusterState before, ReasonedEvent entry, AuditMoment moment, IAuditRows rows)
    {
        if (!ReferenceEquals(before.Slots, State.Slots))
        {
            var about = entry.Event.Type.About(entry.Event, moment.Index);
            SlotId[] changed = about.Slot is { } slot ? [slot] : [.. State.Table.ChangedSince(before.Table)];
            foreach (var id in changed)
                Compare(before, id, entry, moment, rows);
        }
        if (ReferenceEquals(before.Nodes, State.Nodes))
            return;
        foreach (var node in State.Nodes.Values)
        {
            if (
                !before.Nodes.TryGetValue(node.Id, out var former)
                || former.Status != node.Status
                || former.Standby != node.Standby
            )
                Change(node, moment, entry.Reason, rows);
        }
        foreach (var gone in before.Nodes.Keys)
        {
            if (!State.Nodes.ContainsKey(gone))
                End(gone, moment, rows);
        }
    }

    private void Compare(ClusterState before, SlotId id, ReasonedEvent entry, AuditMoment moment, IAuditRows rows)
    {
        var (former, slot) = (before.Slots.GetValueOrDefault(id), State.Slots.GetValueOrDefault(id));
        if (ReferenceEquals(former, slot))
            return;
        var isLost = former is { Owner: not null } && (slot?.Owner is null || slot.Token != former.Token);
        var neededOwner = former is not null && OpenRows.NeedsOwner(former);
        var needsOwner = slot is not null && OpenRows.NeedsOwner(slot);
        var isOut = !neededOwner && needsOwner;
        if (isLost || isOut)
        {
            var cause = CauseOf(before, former, entry);
            if (isLost)
                rows.OwnershipEnded(id, former!.Token, moment, EndOf(id, cause, former));
            if (isOut)
                BeginOutage(
                    id,
                    moment,
                    cause,
                    entry.Reason,
                    rows,
                    DelayOf(entry.Event, before, moment.At - former?.Since)
                );
        }
        if (slot is { Owner: { } owner } && (former?.Owner is null || slot.Token != former.Token))
            BeginOwnership(slot, owner, moment, rows);
        if (slot is { Phase: SlotPhase.Started } && former?.Phase != SlotPhase.Started)
            rows.OwnershipStarted(id, slot.Token, moment);
        if (neededOwner && !needsOwner)
            EndOutage(id, moment, slot is { Phase: SlotPhase.Started } ? slot.Owner : null, rows);
        if (slot is null)
            _newestOwners.Remove(id);
    }

    private void BeginOwnership(SlotState slot, NodeId owner, AuditMoment moment, IAuditRows rows)
    {
        var isHome = owner == slot.Id.Home;
        var wasElsewhere = _newestOwners.TryGetValue(slot.Id, out var former) && former != slot.Id.Home;
        var kind =
            !isHome ? OwnershipKind.Takeover
            : wasElsewhere ? OwnershipKind.Failback
            : OwnershipKind.Start;
        var cause = _outages.TryGetValue(slot.Id, out var outage) ? outage.Cause : AuditCause.Gap;
        _newestOwners[slot.Id] = owner;
        rows.OwnershipBegan(slot.Id, slot.Token, owner, moment.At, kind, cause, slot.Reason);
    }

    /// <summary>How long the event has waited for the log. Limited to the time since the slot started, because a clock
    /// may have been set.</summary>
    private TimeSpan DelayOf(ClusterEvent fault, ClusterState before, TimeSpan? age) =>
        age > TimeSpan.Zero ? TimeOrder.Earliest(Outages.DelayOf(fault, before, State), age.Value) : TimeSpan.Zero;

    private void BeginOutage(
        SlotId slot,
        AuditMoment moment,
        AuditCause cause,
        string why,
        IAuditRows rows,
        TimeSpan delay = default
    )
    {
        _outages[slot] = new OpenOutage(moment.Index, cause);
        var silence = cause == AuditCause.Death ? State.Definition!.Timing.DeadAfter : TimeSpan.Zero;
        rows.OutageBegan(slot, moment, silence + delay, cause, why);
    }

    private void EndOutage(SlotId slot, AuditMoment moment, NodeId? owner, IAuditRows rows)
    {
        if (_outages.Remove(slot, out var outage))
            rows.OutageEnded(slot, outage.Began, moment, owner);
    }

    private void Change(NodeState node, AuditMoment moment, string why, IAuditRows rows)
    {
        End(node.Id, moment, rows);
        _nodes[node.Id] = moment.Index;
        rows.NodeChanged(node.Id, moment, node.Status, node.Standby, why);
    }

    private void End(NodeId node, AuditMoment moment, IAuditRows rows)
    {
        if (_nodes.Remove(node, out var began))
            rows.NodeIntervalEnded(node, began, moment);
    }

    /// <summary>Why a slot lost its owner.</summary>
    private static AuditCause CauseOf(ClusterState before, SlotState? former, ReasonedEvent entry) =>
        entry.Event switch
        {
            NodeDown or NodeStarted when former?.Owner is { } owner && before.Nodes[owner].IsStranded =>
                AuditCause.Shutdown,
            ClusterConfigured => former is null ? AuditCause.FirstStart : AuditCause.Configuration,
            NodeDown => AuditCause.Death,
            NodeFenced or SlotCutOff => AuditCause.Fenced,
            NodeStarted => AuditCause.Reboot,
            SlotRevoked => AuditCauses.OfRevoked(entry),
            SlotReleased => AuditCause.Death,
            ResourceUnknown => AuditCause.FailedStop,
            _ => AuditCause.Stopped,
        };

    /// <summary>The cause for the end of an ownership. If the owner stopped the slot as instructed, this is the cause
    /// that began the outage.</summary>
    private AuditCause EndOf(SlotId slot, AuditCause cause, SlotState former) =>
        cause != AuditCause.Stopped ? cause
        : former.IsRetired ? AuditCause.Configuration
        : _outages.TryGetValue(slot, out var outage) && outage.Cause != AuditCause.FirstStart ? outage.Cause
        : cause;

    /// <summary>Makes the open rows agree with the state of a snapshot. Their times are those of the newest change of
    /// each slot and node, as the state has them.</summary>
    private void Reconcile(OpenRows known, IAuditRows rows)
    {
        var now = new AuditMoment(State.Version, NewestTime(State));
        var expected = OpenRows.Of(State);
        foreach (var (slot, row) in known.Ownership)
        {
            if (!expected.Ownership.TryGetValue(slot, out var live) || live.Token != row.Token)
                rows.OwnershipEnded(slot, row.Token, At(slot, now), AuditCause.Gap);
        }
        foreach (var (id, live) in expected.Ownership)
        {
            var slot = State.Slots[id];
            var stored = known.Ownership.GetValueOrDefault(id);
            if (stored?.Token != live.Token)
            {
                var kind = live.Owner == id.Home ? OwnershipKind.Start : OwnershipKind.Takeover;
                _newestOwners[id] = live.Owner;
                rows.OwnershipBegan(id, live.Token, live.Owner, slot.Since, kind, AuditCause.Gap, slot.Reason);
                stored = null;
            }
            if (live.IsStarted && stored is not { IsStarted: true })
                rows.OwnershipStarted(id, live.Token, At(id, now));
        }
        foreach (var slot in known.Outages.Keys.Except(expected.Outages.Keys).ToArray())
            EndOutage(slot, At(slot, now), State.Slots.GetValueOrDefault(slot)?.Owner, rows);
        foreach (var slot in expected.Outages.Keys.Except(known.Outages.Keys))
            BeginOutage(slot, At(slot, now), AuditCause.Gap, State.Slots[slot].Reason, rows);
        foreach (var gone in known.Nodes.Keys.Except(expected.Nodes.Keys))
            End(gone, now, rows);
        foreach (var node in State.Nodes.Values)
        {
            if (
                known.Nodes.TryGetValue(node.Id, out var row)
                && row.Status == node.Status
                && row.Standby == node.Standby
            )
                continue;
            Change(node, now with { At = node.Since == default ? now.At : node.Since }, node.Reason, rows);
        }
    }

    /// <summary>When the slot last changed, according to the state.</summary>
    private AuditMoment At(SlotId slot, AuditMoment now) =>
        State.Slots.TryGetValue(slot, out var state) && state.Since != default ? now with { At = state.Since } : now;

    /// <summary>The best estimate for the time of a snapshot.</summary>
    public static DateTimeOffset NewestTime(ClusterState state) =>
        state
            .Nodes.Values.Select(n => n.Since)
            .Concat(state.Slots.Values.Select(s => s.Since))
            .DefaultIfEmpty(DateTimeOffset.UnixEpoch)
            .Max();
}
