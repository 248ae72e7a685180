using Drcm.StateMachine.State;
using static Drcm.StateMachine.Views.Status.Findings.FindingWords;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>What nodes cannot serve because a resource does not run, as lines below that cause.</summary>
internal static class UnfitEffects
{
    /// <summary>One line for each reason of the copies, and one for each check. That a check fails again and again, or
    /// that a bad copy was not promoted, adds nothing.</summary>
    public static IEnumerable<string> Of(Finding cause, ImmutableArray<UnfitLine> lines) =>
        [
            .. lines
                .Where(IsCopy)
                .GroupBy(line => (line.What, line.Why))
                .Select(alike =>
                    cause.Told.Contains(alike.Key.Why, StringComparison.Ordinal)
                        ? $"{alike.Key.What} is bad on {Nodes(alike)} for that reason."
                        : $"{alike.Key.What} is bad on {Nodes(alike)}: {alike.Key.Why}."
                ),
            .. from line in lines
            where line.Check is null && !lines.Any(other => IsCopy(other) && other.Node == line.Node)
            select $"{UnfitNode.ProblemOf(line.Node, line.What, line.Why)}.",
            .. lines
                .Where(line => line.Check == line.What)
                .GroupBy(line => line.What)
                .OrderBy(check => check.Key, StringComparer.Ordinal)
                .Select(Check),
        ];

    private static bool IsCopy(UnfitLine line) => line.What == line.Database;

    private static string Nodes(IEnumerable<UnfitLine> lines) => Names([.. lines.Select(line => line.Node)]);

    private static string Check(IGrouping<string, UnfitLine> lines)
    {
        var felt = lines.OrderBy(line => line.Slots.IsEmpty).First();
        var affected = felt.Slots.IsEmpty ? "" : $" That affects {Names([.. lines.SelectMany(line => line.Slots)])}.";
        // drcm does not know what a check without a database depends on, so it names only a possible cause.
        return felt.Database is { } database
            ? $"{lines.Key} is bad without {database}.{affected}"
            : $"Perhaps because of that, {lines.Key} is bad on {Nodes(lines)} ({felt.Why}).{affected}";
    }
}
