using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.Views.Alerts;
using static Drcm.StateMachine.Configuration.Syntax.ShellWords;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Notes about data that nodes have set aside. They do not change the health: nothing is broken.</summary>
internal static class SetAsideFindings
{
    public const string Code = "set-aside";

    /// <summary>One note for each node. It names the newest path that needs an operator.</summary>
    public static IEnumerable<Finding> Of(ClusterStatus status) =>
        from lines in status.SetAside.GroupBy(line => line.Node, StringComparer.Ordinal)
        let line = lines.OrderBy(l => l.Until is null).ThenBy(l => l.Since).Last()
        let sentence = $"{line.Node} has set aside data of {line.Subject} in {line.Path} ({Words.Size(line.Bytes)}): "
            + line.Reason
        select new Finding(HealthLevel.Good, Code, [line.Node], sentence, Remedy(line, lines.Count() - 1))
        {
            // Nodes below that level do not know the kind of incident.
            Incidents =
                line.Until is null && status.Cluster.FeatureLevel >= FeatureLevel.Fifth
                    ? [new(IncidentKind.SetAside, line.Node, line.Since, $"{line.Node} has set data aside", sentence)]
                    : [],
        };

    private static string Remedy(SetAsideLine line, int others) =>
        (others == 0 ? "" : $"That node keeps {FindingWords.Count(others, "more path")}: see drcm aside list. ")
        + (
            line.Until is { } until
                ? string.Create(CultureInfo.InvariantCulture, $"They are deleted on {until.UtcDateTime:yyyy-MM-dd}")
                : (
                    line.Path.Contains(KeepRule.Mark, StringComparison.Ordinal)
                        ? "Use drcm aside restore for"
                        : "Copy back"
                ) + $" what you need, then run drcm aside remove {Quoted(line.Node)} {Quoted(line.Path)}"
        );
}
