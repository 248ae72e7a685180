using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>Condenses the problems of this node's database server, listed most urgent first, for its reports: into
/// their combined consequences (effects), or into one text that fits an entry of the cluster log.</summary>
public static class ProblemLists
{
    public static ProblemEffects AllEffects(this IEnumerable<ReplicaProblem> problems) =>
        problems.Aggregate(ProblemEffects.None, (all, problem) => all | problem.Effects);

    /// <summary>The text of the most urgent problem with that effect; null: there is none. Problems from the periodic
    /// check are joined, as many as the log takes whole. The others appear when these are corrected.</summary>
    public static string? TextFor(this IEnumerable<ReplicaProblem> problems, ProblemEffects effect)
    {
        ReplicaProblem[] matching = [.. problems.Where(problem => problem.Effects.HasFlag(effect))];
        if (matching is not [var first, ..])
            return null;
        return first.IsFromCheck
            ? matching.Where(problem => problem.IsFromCheck).Select(problem => problem.Text).Aggregate(JoinIfRoom)
            : first.Text;
    }

    private static string JoinIfRoom(string all, string next) =>
        $"{all}; {next}" is { Length: <= UnfitReport.DatabaseCharsMax } both ? both : all;
}
