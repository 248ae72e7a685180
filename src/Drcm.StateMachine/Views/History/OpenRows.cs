using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.History;

/// <summary>The intervals that have not ended: owners, outages, and the status of each node. They follow from the state
/// alone, so stored rows can be checked against the state.</summary>
public sealed record OpenRows
{
    public ImmutableSortedDictionary<SlotId, OpenOwnership> Ownership { get; init; } =
        ImmutableSortedDictionary<SlotId, OpenOwnership>.Empty;

    public ImmutableSortedDictionary<SlotId, OpenOutage> Outages { get; init; } =
        ImmutableSortedDictionary<SlotId, OpenOutage>.Empty;

    public ImmutableSortedDictionary<NodeId, OpenNode> Nodes { get; init; } =
        ImmutableSortedDictionary<NodeId, OpenNode>.Empty;

    /// <summary>The newest owner of each slot, even if the slot has no owner now. A slot that is missing here never had
    /// an owner.</summary>
    public ImmutableSortedDictionary<SlotId, NodeId> NewestOwners { get; init; } =
        ImmutableSortedDictionary<SlotId, NodeId>.Empty;

    /// <summary>Slots and nodes that have two open intervals, although only one is allowed.</summary>
    public ImmutableArray<string> Doubled { get; init; } = [];

    /// <summary>Builds the record from rows in any order.</summary>
    public static OpenRows From(
        IEnumerable<KeyValuePair<SlotId, OpenOwnership>> ownership,
        IEnumerable<KeyValuePair<SlotId, OpenOutage>> outages,
        IEnumerable<KeyValuePair<NodeId, OpenNode>> nodes,
        IEnumerable<KeyValuePair<SlotId, NodeId>> newestOwners
    )
    {
        var doubled = ImmutableArray.CreateBuilder<string>();
        return new OpenRows
        {
            Ownership = Unique(ownership, doubled),
            Outages = Unique(outages, doubled),
            Nodes = Unique(nodes, doubled),
            NewestOwners = newestOwners.ToImmutableSortedDictionary(),
            Doubled = doubled.ToImmutable(),
        };
    }

    /// <summary>The intervals that must be open in this state. The state does not contain the indexes under which
    /// outages and node intervals were opened.</summary>
    public static OpenRows Of(ClusterState state) =>
        new()
        {
            Ownership = state
                .Slots.Values.Where(s => s.Owner is not null)
                .ToImmutableSortedDictionary(
                    s => s.Id,
                    s => new OpenOwnership(s.Token, s.Owner!.Value, s.Phase is SlotPhase.Started)
                ),
            Outages = state
                .Slots.Values.Where(NeedsOwner)
                .ToImmutableSortedDictionary(s => s.Id, _ => new OpenOutage(LogIndex.None, AuditCause.Gap)),
            Nodes = state.Nodes.Values.ToImmutableSortedDictionary(
                n => n.Id,
                n => new OpenNode(LogIndex.None, n.Status, n.Standby)
            ),
        };

    /// <summary>True if the slot should run somewhere but, according to the log, does not.</summary>
    public static bool NeedsOwner(SlotState slot) => slot is { IsRetired: false, Phase: not SlotPhase.Started };

    /// <summary>The differences between these rows and the state, one sentence each.</summary>
    public IEnumerable<string> Differences(ClusterState state)
    {
        var expected = Of(state);
        foreach (var doubled in Doubled)
            yield return $"{doubled}: the audit has two intervals that have not ended";
        foreach (var slot in Ownership.Keys.Union(expected.Ownership.Keys))
        {
            var (stored, live) = (Ownership.GetValueOrDefault(slot), expected.Ownership.GetValueOrDefault(slot));
            // A later phase does not undo a start. It is a difference only if the slot is started and the row is not.
            if (
                stored is null
                || live is null
                || stored.Token != live.Token
                || stored.Owner != live.Owner
                || (live.IsStarted && !stored.IsStarted)
            )
                yield return $"{slot}: the audit has {Text(stored)}, the log says {Text(live)}";
        }
        foreach (var slot in Outages.Keys.Except(expected.Outages.Keys))
            yield return $"{slot}: the audit has an outage that the log has not";
        foreach (var slot in expected.Outages.Keys.Except(Outages.Keys))
            yield return $"{slot}: the log says that it is not started anywhere, the audit has no outage";
        foreach (var node in Nodes.Keys.Union(expected.Nodes.Keys))
        {
            var (stored, live) = (Nodes.GetValueOrDefault(node), expected.Nodes.GetValueOrDefault(node));
            if (stored is null || live is null || stored.Status != live.Status || stored.Standby != live.Standby)
                yield return $"{node}: the audit has {Text(stored)}, the log says {Text(live)}";
        }
    }

    private static ImmutableSortedDictionary<TKey, TRow> Unique<TKey, TRow>(
        IEnumerable<KeyValuePair<TKey, TRow>> rows,
        ImmutableArray<string>.Builder doubled
    )
        where TKey : notnull
    {
        var unique = ImmutableSortedDictionary.CreateBuilder<TKey, TRow>();
        foreach (var (key, row) in rows)
        {
            if (unique.ContainsKey(key))
                doubled.Add($"{key}");
            unique[key] = row;
        }
        return unique.ToImmutable();
    }

    private static string Text(OpenOwnership? row) =>
        row is null ? "no owner" : $"owner {row.Owner} under token {row.Token}{(row.IsStarted ? ", started" : "")}";

    private static string Text(OpenNode? row) =>
        row is null ? "no such node" : $"{Words.Of(row.Status)}, standby {row.Standby.Word()}";
}

/// <param name="IsStarted">True if the slot was reported as started under this token.</param>
public sealed record OpenOwnership(LogIndex Token, NodeId Owner, bool IsStarted);

/// <param name="Began">Index under which the outage was opened.</param>
public sealed record OpenOutage(LogIndex Began, AuditCause Cause);

/// <param name="Began">Index under which the interval was opened.</param>
public sealed record OpenNode(LogIndex Began, NodeStatus Status, StandbyKind Standby);
