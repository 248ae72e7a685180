using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;

namespace Drcm.StateMachine.Views.Alerts;

/// <summary>Counts deaths of nodes and changes of owners, and remembers conflicts. It uses only committed events and
/// their time stamps, so every node that has read the same log gets the same result. Events that a snapshot has
/// replaced are not counted.</summary>
public sealed class FlapDetector
{
    public const int DeathsMin = Deaths.CountMax;

    /// <summary>Two moves away from home and back.</summary>
    public const int OwnersMin = 4;

    private const int KeptMax = 16;

    public static TimeSpan Window => Deaths.Window;

    private readonly SortedDictionary<string, (bool IsNode, Queue<DateTimeOffset> At)> _counts = new(
        StringComparer.Ordinal
    );
    private readonly SortedDictionary<SlotId, NodeId> _owners = [];

    /// <summary>Slots whose home node died with them. Their takeover and their return count for that node, so that a
    /// host that dies again and again causes one alert, and not one for each of its slots.</summary>
    private readonly SortedSet<SlotId> _orphans = [];

    /// <summary>Slots that stop for planned work, or that fail back from it. Their next move does not count.</summary>
    private readonly SortedSet<SlotId> _planned = [];

    /// <summary>Slots whose newest move has counted, so that their failback counts too.</summary>
    private readonly SortedSet<SlotId> _counted = [];

    private DateTimeOffset? _conflictAt;

    /// <param name="state">The state after the entry.</param>
    public void Apply(EventBatch batch, ImmutableArray<AppliedEvent> events, ClusterState state)
    {
        foreach (var applied in events)
        {
            if (!applied.IsEffective)
                continue;
            if (applied.Event.Event is QuorumConflict)
                _conflictAt = batch.At;
            if (applied.Event.Event is NodeDown down)
                Died(state, down.Node, batch.At);
            if (applied.Event.Event is SlotRevoked revoked)
                Revoked(state, revoked.Slot, AuditCauses.OfRevoked(applied.Event));
            if (applied.Event.Event is SlotAssigned assigned)
                Assigned(assigned.Slot, assigned.Node, batch.At);
        }
    }

    /// <summary>Time when both nodes of a pair were found to have continued alone; null if that was not within
    /// <see cref="Window"/>.</summary>
    public DateTimeOffset? ConflictAt(DateTimeOffset wall) => _conflictAt is { } at && IsRecent(wall, at) ? at : null;

    public ImmutableArray<Flap> At(DateTimeOffset wall)
    {
        var flaps = ImmutableArray.CreateBuilder<Flap>();
        foreach (var (subject, (isNode, at)) in _counts)
        {
            var recent = at.Where(t => IsRecent(wall, t)).ToArray();
            if (recent.Length >= (isNode ? DeathsMin : OwnersMin))
                flaps.Add(new Flap(subject, isNode, recent.Length, recent[0]));
        }
        return flaps.ToImmutable();
    }

    /// <summary>False also for a time stamp far in the future: it comes from a clock that was wrong.</summary>
    private static bool IsRecent(DateTimeOffset wall, DateTimeOffset at) => (wall - at).Duration() <= Window;

    private void Revoked(ClusterState state, SlotId slot, AuditCause cause)
    {
        // An address for reading makes way for a new primary. If a fault has caused that, the database's move counts.
        if (
            cause == AuditCause.Check
            && _owners.TryGetValue(slot, out var owner)
            && UnfitNode.PrimaryAvoidedBy(state, slot.Resource) == owner
        )
            _planned.Add(slot);
        if (
            cause is AuditCause.Operator or AuditCause.Standby or AuditCause.Shutdown or AuditCause.Configuration
            || (cause == AuditCause.Failback && !_counted.Contains(slot))
        )
            _planned.Add(slot);
    }

    private void Died(ClusterState state, NodeId node, DateTimeOffset at)
    {
        if (state.Nodes.GetValueOrDefault(node) is not { } known || !Deaths.IsMeant(state, known))
            Count(node.Value, isNode: true, at);
        _orphans.UnionWith(_owners.Where(o => o.Value == node && o.Key.Home == node).Select(o => o.Key));
    }

    private void Assigned(SlotId slot, NodeId node, DateTimeOffset at)
    {
        var isMoved = _owners.TryGetValue(slot, out var before) && before != node;
        var isByDeath = node == slot.Home ? _orphans.Remove(slot) : before == slot.Home && _orphans.Contains(slot);
        if (_planned.Remove(slot) || isByDeath)
            _counted.Remove(slot);
        else if (isMoved)
        {
            _counted.Add(slot);
            Count(slot.ToString(), isNode: false, at);
        }

        _owners[slot] = node;
    }

    private void Count(string subject, bool isNode, DateTimeOffset at)
    {
        if (!_counts.TryGetValue(subject, out var known))
            _counts.Add(subject, known = (isNode, new Queue<DateTimeOffset>()));
        known.At.Enqueue(at);
        if (known.At.Count > KeptMax)
            known.At.Dequeue();
    }
}
