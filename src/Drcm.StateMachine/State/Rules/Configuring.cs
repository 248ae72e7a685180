using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Applies a new definition. Nodes and slots that remain in it keep their state. Slots that have left it are
/// stopped before they are removed (O14).</summary>
internal static class Configuring
{
    public static Outcome Apply(ClusterState state, EventContext context, ClusterConfigured e)
    {
        if (state.DefinitionText == e.Definition && state.Definition is not null && state.ConfigurationFile == e.File)
            return "the cluster runs by this definition already";
        if (DefinitionText.Read(e.Definition, out var whyNot) is not { } definition)
            return $"the definition cannot be read: {whyNot}";
        var topology = Topology.Of(definition);
        if (topology.Nodes.Count > Limits.NodesMax)
            return $"{topology.Nodes.Count} nodes are more than {Limits.NodesMax}";
        if (topology.Slots.Count > Limits.SlotsMax)
            return $"{topology.Slots.Count} slots are more than {Limits.SlotsMax}";
        if (e.Upgraded is { } stale && DatabaseRecords.WhyOutdated(state, stale) is { } why)
            return why;
        state = KeptSlots.Under(topology, WithNewHomes(WithNewNames(state, topology), topology), context);
        if (TimingChanges.Begin(state, context.Index, definition.Timing) is not { } timed)
            return $"not every node that is up has read of the times of index {state.TimingAt} yet; "
                + "change them again in a moment";
        var databases = DatabaseRecords.Under(topology, state);
        return timed with
        {
            Definition = definition,
            DefinitionText = e.Definition,
            ConfiguredAt = context.Index,
            ConfigurationFile = e.File,
            Voters = state.Voters.IsEmpty ? topology.WantedVoters : state.Voters,
            VotersAt = state.Voters.IsEmpty ? context.Index : state.VotersAt,
            Nodes = NodesUnder(topology, state, context),
            Slots = SlotsUnder(topology, state, context),
            Alerts = AlertRecords.Under(definition, state),
            Databases = e.Upgraded is { } copy
                ? databases.SetItem(copy.Database, DatabaseRecords.Upgraded(copy, context.Index))
                : databases,
        };
    }

    /// <summary>Removes nodes that have left the definition, own nothing any more and do not vote. A node that is up
    /// and has the primary of a database stays until the switchover.</summary>
    public static ClusterState Prune(ClusterState state)
    {
        if (state.Definition is null)
            return state;
        var topology = Topology.Of(state.Definition);
        if (state.Nodes.Count == topology.Nodes.Count)
            return state;
        var owners = new SortedSet<NodeId>();
        foreach (var slot in state.Slots.Values)
        {
            if (slot.Owner is { } owner)
                owners.Add(owner);
        }
        owners.UnionWith(
            state
                .Databases.Values.Select(d => d.Last.Node)
                .Where(n => state.Nodes.GetValueOrDefault(n)?.Status == NodeStatus.Up)
        );
        var gone = state
            .Nodes.Keys.Where(n => !topology.Nodes.ContainsKey(n) && !owners.Contains(n) && !state.Voters.Contains(n))
            .ToImmutableArray();
        return gone.IsEmpty ? state : state with { Nodes = state.Nodes.RemoveRange(gone) };
    }

    private static ImmutableSortedDictionary<NodeId, NodeState> NodesUnder(
        Topology topology,
        ClusterState state,
        EventContext context
    )
    {
        var nodes = state.Nodes.ToBuilder();
        foreach (var node in topology.Nodes.Keys)
        {
            if (nodes.ContainsKey(node))
                continue;
            nodes.Add(
                node,
                new NodeState
                {
                    Id = node,
                    Status = NodeStatus.Pending,
                    Since = context.At,
                    Reason = context.Reason,
                }
            );
        }
        return nodes.ToImmutable();
    }

    public static Outcome Enabled(ClusterState state, FeaturesEnabled e) =>
        e.Level > state.Level
            ? AtLevel(state, e.Level)
            : $"the cluster has the features of level {state.Level} already";

    /// <summary>Raises the feature level and adapts the slots that are held. From the second level on, the release
    /// budget of a resource includes the time that its users take to stop, and the identity of a link-local address
    /// includes its interface. From the third on, a disk has one identity, however it is written.</summary>
    public static ClusterState AtLevel(ClusterState state, int level)
    {
        state = state with { Level = level };
        if (state.Definition is null)
            return state;
        var topology = Topology.Of(state.Definition);
        var slots = new List<SlotState>();
        foreach (var slot in state.Slots.Values)
        {
            if (!topology.Slots.TryGetValue(slot.Id, out var known))
                continue;
            var identity = known.Resource.WasBefore(slot.HeldIdentity)
                ? known.Resource.IdentityAt(level)
                : slot.HeldIdentity;
            // Two rows with the same disk may be mounted already. Then the second one keeps its former identity until
            // it stops.
            var isTaken =
                identity != slot.HeldIdentity
                && (state.Holders.ContainsKey(identity) || slots.Exists(s => s.HeldIdentity == identity));
            slots.Add(
                slot with
                {
                    ReleaseBudget = BudgetUnder(topology, known, slot, level),
                    HeldIdentity = isTaken ? slot.HeldIdentity : identity,
                }
            );
        }
        return SlotChanges.Put(state, [.. slots]);
    }

    /// <summary>The greater of the slot's former and new release budget, because the owner may stop the slot by either
    /// configuration.</summary>
    private static TimeSpan BudgetUnder(Topology topology, SlotTopology known, SlotState slot, int level)
    {
        if (slot.Phase == SlotPhase.Free || slot.HeldIdentity.Length == 0 || slot.IsOccupied)
            return slot.ReleaseBudget;
        var budget = ReleaseRules.BudgetOf(
            known.Resource,
            topology.Definition.SelfFence,
            topology.UsersTime(slot.Id.Resource, level)
        );
        return budget > slot.ReleaseBudget ? budget : slot.ReleaseBudget;
    }

    /// <summary>Renames the slot of a mounted file system whose row gets another nickname. It stays mounted, so that
    /// its users continue.</summary>
    private static ClusterState WithNewNames(ClusterState state, Topology topology)
    {
        if (state.Definition is not { } definition || state.Level < FeatureLevel.Third)
            return state;
        foreach (var slot in state.Slots.Values)
        {
            if (
                slot.IsRetired
                || slot.Phase is not (SlotPhase.Assigned or SlotPhase.Started)
                || topology.Slots.ContainsKey(slot.Id)
            )
                continue;
            if (
                LeavingDisks.HeirOf(Topology.Of(definition), topology, slot.Id) is { } heir
                && heir.Lists(topology.Definition, slot.Owner!.Value)
            )
                state = SlotChanges.Rename(state, slot, heir.Id);
        }
        return state;
    }

    /// <summary>Renames slots whose home node is removed, so that they continue under their new home. What runs on
    /// another node is not restarted, and what an operator has stopped stays stopped. A running slot also continues if
    /// its new home is its owner, or is not up: it would only be restarted where it is.</summary>
    private static ClusterState WithNewHomes(ClusterState state, Topology topology)
    {
        if (state.Level < FeatureLevel.Fourth)
            return state;
        foreach (var slot in state.Slots.Values)
        {
            if (slot.IsRetired || topology.Slots.ContainsKey(slot.Id))
                continue;
            var heir = topology
                .SlotsOf(slot.Id.Resource)
                .Where(id => !state.Slots.ContainsKey(id))
                .Select(topology.SlotOf)
                .FirstOrDefault();
            if (heir is null)
                continue;
            var (isHomeGone, home) = (!topology.Nodes.ContainsKey(slot.Id.Home), heir.Id.Home);
            var continues =
                slot.Owner is { } owner
                    ? slot.IsPlaced
                        && heir.Lists(topology.Definition, owner)
                        && (isHomeGone || owner == home || state.Nodes.GetValueOrDefault(home)?.Status != NodeStatus.Up)
                : slot.Stop is { } stop ? stop.RestartOn is null
                : isHomeGone;
            if (!continues)
            {
                if (slot.Stop is { RestartOn: null })
                    state = WithStopOf(slot, heir.Id, state);
                continue;
            }
            state = SlotChanges.Rename(state, slot, heir.Id);
            if (state.Crontabs.TryGetValue(slot.Id, out var runs))
                state = state with { Crontabs = state.Crontabs.Remove(slot.Id).SetItem(heir.Id, runs) };
        }
        return state;
    }

    /// <summary>Passes an operator's stop on to the slot that replaces this one, so that the new slot does not start.
    /// The owner finishes the stop under the former name.</summary>
    private static ClusterState WithStopOf(SlotState slot, SlotId heir, ClusterState state) =>
        state with
        {
            Slots = state.Slots.Add(
                heir,
                new SlotState
                {
                    Id = heir,
                    Phase = SlotPhase.Free,
                    Since = slot.Since,
                    Reason = slot.Reason,
                    Stop = slot.Stop,
                    StopNote = slot.StopNote,
                }
            ),
        };

    private static ImmutableSortedDictionary<SlotId, SlotState> SlotsUnder(
        Topology topology,
        ClusterState state,
        EventContext context
    )
    {
        var former =
            state.Definition is { } definition && state.Level >= FeatureLevel.Third ? Topology.Of(definition) : null;
        var slots = state.Slots.ToBuilder();
        foreach (var slot in state.Slots.Values)
        {
            if (topology.Slots.TryGetValue(slot.Id, out var known))
                slots[slot.Id] = slot with
                {
                    IsRetired = false,
                    FormerUsers = [],
                    ReleaseBudget = BudgetUnder(topology, known, slot, state.Level),
                };
            else if (slot.Phase == SlotPhase.Free)
                slots.Remove(slot.Id);
            else
                slots[slot.Id] = slot with
                {
                    IsRetired = true,
                    MoveTarget = null,
                    MoveNote = null,
                    FormerUsers =
                        former is null || slot.IsRetired
                            ? slot.FormerUsers
                            : LeavingDisks.UsersOf(former, topology, slot.Id),
                };
        }
        foreach (var id in topology.Slots.Keys)
        {
            if (slots.ContainsKey(id))
                continue;
            slots.Add(
                id,
                new SlotState
                {
                    Id = id,
                    Phase = SlotPhase.Free,
                    Since = context.At,
                    Reason = context.Reason,
                }
            );
        }
        return slots.ToImmutable();
    }
}
