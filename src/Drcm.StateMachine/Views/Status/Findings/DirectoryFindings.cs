using Drcm.StateMachine.Decisions.Directories;
using Drcm.StateMachine.Views.Text;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about the copies of replicated directories. A node that is not up has one of its own.</summary>
internal static class DirectoryFindings
{
    public static IEnumerable<Finding> Of(ClusterStatus status) =>
        from copy in status.DirectoryCopies
        where copy.IsBehind || copy.AwaitsWriter || copy.HoldsFailback
        where status.Nodes.Any(node => node.Name == copy.Node && node.IsUp)
        select copy.IsBehind || copy.AwaitsWriter ? Old(status, copy) : Futile(copy);

    private static Finding Old(ClusterStatus status, DirectoryCopyLine copy)
    {
        var what = copy switch
        {
            { AwaitsWriter: true } => $"{copy.Node} has booted, and waits some time for the newer copy of {copy.Name}",
            { BehindSince: { } since } =>
                $"{copy.Node} has missed the pushes of {copy.Name} since {TimeText.Short(since, status.At)}",
            _ => $"{copy.Node} has no complete copy of {copy.Name}",
        };
        var group = status.Slots.FirstOrDefault(slot => slot.Slot == copy.Slot)?.Group;
        var (so, remedy) = FindingWords.Lines(status, [group ?? copy.Slot]).All(slot => slot.IsRunning)
            ? (
                "so it would lack files after a failover",
                $"drcm sync run {copy.Name} on {copy.Writer} pushes now, or says why it cannot"
            )
            : (
                $"and {copy.Writer} has the newest files",
                $"{OldCopies.Accepting(group ?? copy.Slot, copy.Node)} serves the old ones"
            );
        return new(HealthLevel.Degraded, "copy-behind", [copy.Node, copy.Slot], $"{what}, {so}", remedy);
    }

    private static Finding Futile(DirectoryCopyLine copy) =>
        new(
            HealthLevel.Degraded,
            "handover-fails",
            [copy.Node, copy.Slot],
            $"{copy.Slot} stays on {copy.Writer}: {OldCopies.Futile(copy.Name, copy.Node)}",
            $"drcm events tail has the cause. Then run {OldCopies.Moving(copy.Slot, copy.Node)}"
        );
}
