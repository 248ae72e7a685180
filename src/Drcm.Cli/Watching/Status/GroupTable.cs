using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Watching.Status;

/// <summary>The rows of a group in the table of resources: one for the group, then its members in start
/// order.</summary>
internal static class GroupTable
{
    public static IEnumerable<Cell[]> Rows(string group, ClusterStatus status)
    {
        var members = status.Slots.Where(slot => slot.Group == group).OrderBy(slot => slot.GroupPlace).ToArray();
        var owners = members.Select(slot => slot.Owner).OfType<string>().Distinct(StringComparer.Ordinal).ToArray();
        yield return
        [
            group,
            members[0].Home,
            owners.Length == 0 ? "-" : string.Join(", ", owners),
            Word(members, status),
            TimeText.Short(members.Max(slot => slot.Since), status.At),
            $"{members.Length} members",
            "",
        ];
        foreach (var member in members)
        {
            var row = StatusTables.SlotRow(member, status);
            yield return [row[0] with { Text = $"  {row[0].Text}" }, .. row[1..]];
        }
    }

    /// <summary>The common state of all members, or the number of running ones.</summary>
    private static Cell Word(SlotLine[] members, ClusterStatus status)
    {
        var running = members.Count(slot => slot.IsRunning);
        var stopped = members.Count(slot => slot is { Phase: SlotPhase.Free, StoppedWith: not null });
        var worst = members.FirstOrDefault(slot => status.BadChecksOf(slot).Any(), members[0]);
        if (running == members.Length || stopped == members.Length)
            return StatusTables.SlotWord(worst with { Failures = [] }, status);
        var isMoving =
            members.Any(slot => slot.Phase is SlotPhase.Assigned or SlotPhase.Revoked)
            && !members.Any(slot => slot.IsFailing);
        var tone =
            running + stopped == members.Length ? Tone.Faint
            : isMoving ? Tone.Warn
            : Tone.Bad;
        return new Cell($"{running} of {members.Length} running", tone);
    }
}
