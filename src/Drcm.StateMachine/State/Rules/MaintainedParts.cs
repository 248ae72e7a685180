namespace Drcm.StateMachine.State.Rules;

/// <summary>Which slots the names in <see cref="ClusterState.Maintained"/> stand for. Computed once for each set of
/// names and definition.</summary>
internal sealed class MaintainedParts
{
    /// <summary>The parts that were requested last, as in <see cref="Topology"/>.</summary>
    private static MaintainedParts? _newest;

    private readonly ImmutableSortedDictionary<string, WishNote> _names;
    private readonly Topology _topology;

    /// <summary>The name that covers each slot, without the slots of maintained nodes.</summary>
    private readonly SortedDictionary<SlotId, string> _named = [];

    private MaintainedParts(ImmutableSortedDictionary<string, WishNote> names, ClusterDefinition definition)
    {
        (_names, _topology) = (names, Topology.Of(definition));
        foreach (var name in names.Keys)
        {
            foreach (var slot in SlotsOf(name).SelectMany(Together))
                _named.TryAdd(slot, name);
        }
    }

    public static MaintainedParts Of(ClusterState state)
    {
        if (
            _newest is { } newest
            && ReferenceEquals(newest._names, state.Maintained)
            && ReferenceEquals(newest._topology.Definition, state.Definition)
        )
            return newest;
        return _newest = new MaintainedParts(state.Maintained, state.Definition!);
    }

    /// <summary>The name that covers a slot, or something that moves with it; null: none does.</summary>
    public string? Covering(ClusterState state, SlotId slot)
    {
        if (_named.TryGetValue(slot, out var name))
            return name;
        foreach (var member in Together(slot))
        {
            if (state.Slots.TryGetValue(member, out var held) && (OfNode(held) ?? OfFollowed(state, held)) is { } other)
                return other;
        }
        return null;
    }

    /// <summary>The maintained node that has the slot, or had it when it went down.</summary>
    private string? OfNode(SlotState slot) =>
        (slot.Owner ?? slot.ReservedFor) is { } node && _names.ContainsKey(node.Value) ? node.Value : null;

    /// <summary>The name that covers a resource on the same node without which the slot cannot run there.</summary>
    private string? OfFollowed(ClusterState state, SlotState slot)
    {
        if (slot.Owner is null || !_topology.Follows.TryGetValue(slot.Id, out var followed))
            return null;
        foreach (var home in state.Nodes.Keys)
        {
            foreach (var resource in followed)
            {
                var copy = new SlotId(resource, home);
                if (_named.TryGetValue(copy, out var name) && state.Slots.GetValueOrDefault(copy)?.Owner == slot.Owner)
                    return name;
            }
        }
        return null;
    }

    private IEnumerable<SlotId> SlotsOf(string name)
    {
        if (SlotId.TryParse(name, out var slot))
            return [slot];
        return GroupDefinition.NicknameIn(name) is { } nickname
            ? _topology.Slots.Values.Where(s => s.Group?.Nickname == nickname).Select(s => s.Id)
            : [];
    }

    /// <summary>The slot and those that move with it.</summary>
    private IEnumerable<SlotId> Together(SlotId slot) =>
        _topology.Slots.TryGetValue(slot, out var known) ? known.Unit.Members.Select(m => m.Id) : [slot];
}
