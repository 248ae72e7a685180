using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Watching.Status;

/// <summary>The rows of a resource that several nodes run at the same time: one for all of them, then those that do
/// not run as they should.</summary>
internal static class InstanceTable
{
    /// <summary>The same for all slots of such a resource, and different for all others.</summary>
    public static string NameOf(SlotLine slot) =>
        slot is { IsExclusive: false, Group: null, IsRetired: false } ? $"{slot.Kind}:{slot.Nickname}" : slot.Slot;

    public static IEnumerable<Cell[]> Rows(SlotLine[] copies, ClusterStatus status)
    {
        var running = copies.Count(slot => slot.IsRunning);
        var word =
            running == copies.Length
                ? new Cell("running", Tone.Good)
                : new Cell("not everywhere", running == 0 ? Tone.Bad : Tone.Warn);
        yield return
        [
            NameOf(copies[0]),
            "-",
            $"{running} of {copies.Length} nodes",
            word,
            TimeText.Short(copies.Max(slot => slot.Since), status.At),
            copies[0].Description,
            "",
        ];
        foreach (var row in copies.Select(slot => StatusTables.SlotRow(slot, status)))
        {
            if (row[3].Text != "running")
                yield return [row[0] with { Text = $"  {row[0].Text}" }, .. row[1..]];
        }
    }
}
