using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Directories;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Text;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about the copies of replicated directories. A node that is not up has one of its own.</summary>
internal static class DirectoryFindings
{
    public static IEnumerable<Finding> Of(ClusterStatus status) =>
        OfOthers(status)
            .Concat(
                from copy in status.DirectoryCopies
                where copy.WhyNotPushed is not null
                select new Finding(
                    HealthLevel.Degraded,
                    "copy-behind",
                    [copy.Node, copy.Slot],
                    $"{copy.Name} is not pushed, because {copy.WhyNotPushed}"
                )
            )
            .Concat(
                from copy in status.DirectoryCopies
                where copy.LacksChangesOf is not null
                let isHeld = status.DirectoryCopies.Any(other => other.Name == copy.Name && other.IsHeld)
                select new Finding(
                    status.Nodes.Any(node => node.Name == copy.LacksChangesOf && node.IsUp)
                        ? HealthLevel.Good
                        : HealthLevel.Degraded,
                    "copy-taken-over",
                    [copy.Node, copy.Slot],
                    isHeld && copy.Through is null
                        ? $"{copy.Node} serves {copy.Name} without files that {copy.LacksChangesOf} has"
                        : Lack(copy, status.At),
                    isHeld ? "" : $"the next push to {copy.LacksChangesOf} sets them aside there"
                )
            );

    /// <summary>What the new owners lack of the files of a node that is down, as sentences.</summary>
    public static string[] LacksOf(ClusterStatus status, string node) =>
        [.. status.DirectoryCopies.Where(copy => copy.LacksChangesOf == node).Select(copy => Lack(copy, null))];

    /// <param name="now">Null: the text must not change with the time.</param>
    private static string Lack(DirectoryCopyLine copy, DateTimeOffset? now) =>
        $"{copy.Node} lacks any changes that {copy.LacksChangesOf} has made in {copy.Name} since "
        + (
            copy.Through is not { } through ? "the last push"
            : now is { } at ? TimeText.Short(through, at)
            : WishEnd.TimeOf(through)
        )
        + (copy.WasInterrupted ? ", apart from those of an interrupted push" : "");

    private static IEnumerable<Finding> OfOthers(ClusterStatus status) =>
        from copy in status.DirectoryCopies
        where (copy.IsBehind && copy.Node != copy.Writer) || copy.AwaitsWriter || copy.HoldsFailback
        where status.Nodes.Any(node => node.Name == copy.Node && node.IsUp)
        select copy.IsHeld ? Held(status, copy)
        : copy.IsBehind || copy.AwaitsWriter ? Old(status, copy)
        : Futile(copy);

    private static Finding Held(ClusterStatus status, DirectoryCopyLine copy) =>
        new(
            HealthLevel.Degraded,
            "copy-held",
            [copy.Node, copy.Slot],
            $"{OldCopies.Diverged(copy.Name, copy.Node, copy.Writer)}, so it gets no pushes",
            $"{OldCopies.Accepting(UnitOf(status, copy), copy.Node)} serves its files, and "
                + $"{ReplicatedFiles.Pushing(copy.Name, overwrites: true)} on {copy.Writer} replaces them. The other "
                + "files are set aside"
        );

    private static string UnitOf(ClusterStatus status, DirectoryCopyLine copy) =>
        status.Slots.FirstOrDefault(slot => slot.Slot == copy.Slot)?.Group ?? copy.Slot;

    private static Finding Old(ClusterStatus status, DirectoryCopyLine copy)
    {
        var what = copy switch
        {
            { AwaitsWriter: true } => $"{copy.Node} waits some time for a newer copy of {copy.Name}",
            { BehindSince: { } since } =>
                $"{copy.Node} has missed the pushes of {copy.Name} since {TimeText.Short(since, status.At)}",
            _ => $"{copy.Node} has no complete copy of {copy.Name}",
        };
        var unit = UnitOf(status, copy);
        var lines = FindingWords.Lines(status, [unit]).ToList();
        // A briefing has no line for a slot that waits for another one.
        var serves =
            lines.Count > 0
            && lines.TrueForAll(slot =>
                slot.IsRunning
                && !status.Unfit.Any(line => line.Slots.Contains(slot.Slot))
                && !status.Links.Any(line => line.Slots.Contains(slot.Slot))
            );
        var (so, remedy) = serves
            ? (
                "so it would lack files after a failover",
                $"{ReplicatedFiles.Pushing(copy.Name)} on {copy.Writer} pushes now, or says why it cannot"
            )
            : (
                $"and {copy.Writer} has the newest files",
                $"{OldCopies.Accepting(unit, copy.Node)} serves the old ones"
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
