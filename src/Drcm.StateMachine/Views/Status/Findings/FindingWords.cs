namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>How findings name and count nodes and resources.</summary>
internal static class FindingWords
{
    /// <summary>Number of names in one sentence; the others are only counted.</summary>
    private const int NamesMax = 5;

    public static string Count(int count, string what) => count == 1 ? $"1 {what}" : $"{count} {what}s";

    /// <summary>Counts slots and groups apart, because elsewhere each member counts as a resource.</summary>
    public static string CountResources(ImmutableArray<string> names)
    {
        var groups = names.Count(name => GroupDefinition.NicknameIn(name) is not null);
        return groups == 0 ? Count(names.Length, "resource")
            : groups == names.Length ? Count(groups, "group")
            : $"{Count(groups, "group")} and {Count(names.Length - groups, "resource")}";
    }

    public static string Names(ImmutableArray<string> names) => Words.List(names, NamesMax);

    /// <summary><c>kind:nickname</c> of <c>kind:nickname@home</c>; a group keeps its name.</summary>
    public static string ResourceOf(string slot) => slot.LastIndexOf('@') is >= 0 and var at ? slot[..at] : slot;

    public static string It(ImmutableArray<string> names) => names.Length == 1 ? "it" : "them";

    public static ImmutableArray<string> NodesWith(ClusterStatus status, Func<NodeLine, bool> which) =>
        [.. status.Nodes.Where(which).Select(node => node.Name)];

    public static ImmutableArray<string> Slots(ClusterStatus status, Func<SlotLine, bool> which) =>
        [.. status.Slots.Where(which).Select(slot => slot.Slot)];

    /// <summary>The slots with these names, and those of the groups with these names.</summary>
    public static IEnumerable<SlotLine> Lines(ClusterStatus status, ImmutableArray<string> names)
    {
        var wanted = names.ToHashSet(StringComparer.Ordinal);
        return status.Slots.Where(slot => wanted.Contains(slot.Slot) || wanted.Contains(slot.Group ?? slot.Slot));
    }

    /// <summary>Like <see cref="Slots"/>, but a group counts as one if all of its members match.</summary>
    public static ImmutableArray<string> Grouped(ClusterStatus status, Func<SlotLine, bool> which)
    {
        var whole = status
            .Slots.Where(slot => slot.Group is not null)
            .GroupBy(slot => slot.Group!, StringComparer.Ordinal)
            .Where(group => group.All(which))
            .Select(group => group.Key)
            .ToHashSet(StringComparer.Ordinal);
        var names = status
            .Slots.Where(which)
            .Select(slot => slot.Group is { } group && whole.Contains(group) ? group : slot.Slot);
        return [.. names.Distinct(StringComparer.Ordinal)];
    }
}
