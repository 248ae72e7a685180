namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Slots that one node runs together: a group, a file system with its users, or a resource that stands alone.
/// They move to a node that can run all of them, and leave it together.</summary>
/// <param name="members">Sorted: a file system before its users.</param>
public sealed class Unit(ImmutableArray<SlotTopology> members)
{
    public ImmutableArray<SlotTopology> Members { get; } = members;

    /// <summary>Nicknames of the checks that the members name.</summary>
    public ImmutableArray<string> Checks { get; } =
    [
        .. members
            .SelectMany(m => m.Resource.Checks.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Distinct()
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>The replicated databases, in the start order of their group. The first one decides where the unit
    /// is.</summary>
    public ImmutableArray<ResourceId> Databases { get; } =
    [
        .. from member in members
        where member.Resource is DatabaseDefinition
        orderby member.Group?.Members.IndexOf(member.Id.Resource)
        select member.Id.Resource,
    ];

    /// <summary>Only an operator brings the unit home, because the failback of a member is manual.</summary>
    public bool StaysAway => Members.Any(m => m.Resource.Failback.Kind == FailbackKind.Manual);

    /// <summary>A resource that stands alone.</summary>
    public bool IsSingle => Members.Length == 1;

    /// <summary>Joins the slots of one home node that are linked because one starts after the other. Resources that run
    /// on several nodes at once stand alone: <see cref="Topology.Follows"/>.</summary>
    internal static void Join(
        ImmutableSortedDictionary<SlotId, SlotTopology> slots,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> after
    )
    {
        var members = new SortedDictionary<SlotId, SortedSet<SlotId>>();
        var copies = slots.Keys.GroupBy(s => s.Resource).Where(g => g.Skip(1).Any()).Select(g => g.Key).ToHashSet();
        foreach (var slot in slots.Keys.Where(s => !copies.Contains(s.Resource)))
        {
            foreach (var before in after.GetValueOrDefault(slot.Resource, []))
            {
                var other = new SlotId(before, slot.Home);
                if (slots.ContainsKey(other) && !copies.Contains(before))
                    Join(members, slot, other);
            }
        }
        foreach (var set in members.Values.Distinct())
        {
            var unit = new Unit([.. set.Select(id => slots[id])]);
            foreach (var member in unit.Members)
                member.Unit = unit;
        }
    }

    /// <summary>Merges the sets of two slots. All their members share the result.</summary>
    private static void Join(SortedDictionary<SlotId, SortedSet<SlotId>> members, SlotId a, SlotId b)
    {
        var all = members.GetValueOrDefault(a, [a]);
        all.UnionWith(members.GetValueOrDefault(b, [b]));
        foreach (var id in all)
            members[id] = all;
    }
}
