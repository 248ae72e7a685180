namespace Drcm.StateMachine.Views.History;

/// <summary>The events of groups as people read them: an event that all members have is one line about the group.
/// <c>status.html</c> has the same rule.</summary>
public sealed class GroupEvents
{
    /// <summary>Events of members that are further apart are not one step of their group.</summary>
    private static readonly TimeSpan StepMax = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, (string Name, string[] Slots)> _groupOf = new(StringComparer.Ordinal);

    public GroupEvents(IEnumerable<(string Name, string[] Slots)> groups)
    {
        foreach (var group in groups.Where(group => group.Slots.Length > 1))
        {
            foreach (var slot in group.Slots)
                _groupOf[slot] = group;
        }
    }

    /// <summary>Folds an event when it is the newest one of each member. The group's line replaces the last.</summary>
    public IEnumerable<EventLine> Fold(IReadOnlyList<EventLine> lines)
    {
        var shown = new EventLine?[lines.Count];
        var newest = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var (place, line) in lines.Index())
        {
            shown[place] = line;
            if (line.Slot is null || !_groupOf.TryGetValue(line.Slot, out var group))
                continue;
            newest[line.Slot] = place;
            var members = group.Slots.Where(newest.ContainsKey).Select(slot => shown[newest[slot]]).OfType<EventLine>();
            EventLine[] alike = [.. members.Where(other => AreAlike(other, line, group.Name))];
            if (alike.Length < group.Slots.Length)
                continue;
            foreach (var slot in group.Slots)
            {
                shown[newest[slot]] = null;
                newest.Remove(slot);
            }

            var reason = ReasonFor(group.Name, line);
            if (alike.Any(other => ReasonFor(group.Name, other) != reason))
                reason = alike.MaxBy(other => other.Reason.Length)!.Reason;
            shown[place] = line with { Slot = null, Resource = group.Name, Reason = reason };
        }

        return shown.OfType<EventLine>();
    }

    /// <summary>Within one decision, the reason may be worded differently for the member that caused it.</summary>
    private static bool AreAlike(EventLine a, EventLine b, string group) =>
        (a.Event, a.Node, a.Detail, a.IsEffective) == (b.Event, b.Node, b.Detail, b.IsEffective)
        && (a.At - b.At).Duration() <= StepMax
        && (a.Index == b.Index || ReasonFor(group, a) == ReasonFor(group, b));

    private static string ReasonFor(string group, EventLine line) =>
        line.Reason.Replace(line.Slot!, group, StringComparison.Ordinal);
}
