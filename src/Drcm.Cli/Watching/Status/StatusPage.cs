using Drcm.Cli.Shell.Output;
using Drcm.StateMachine.Views.Status.Findings;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Drcm.Cli.Watching.Status;

/// <summary>The whole status for a pipe or a terminal: a summary in one line, nodes, resources, then problems and their remedies.</summary>
internal static class StatusPage
{
    /// <summary>Columns that the whole page needs. A narrower terminal shows less, so that no words are broken.</summary>
    private const int WidthForEverything = 130;

    /// <summary>If the terminal is narrower, the tables have no reasons. <c>drcm why</c> shows them.</summary>
    private const int WidthForReasons = 90;

    /// <summary>If the terminal is narrower, the tables show only which resource runs where.</summary>
    private const int WidthForTimes = 75;

    private const string WrongHeading = "What is wrong, and what to do";

    public static string Plain(ClusterStatus status) =>
        $"{Health.Summary(status)}\n"
        + string.Concat(Standing(status).Select(line => line + "\n")) + "\n"
        + $"{PlainTable.Render(StatusTables.Nodes(status))}\n"
        + $"{PlainTable.Render(StatusTables.Resources(status))}\n"
        + (status.Databases.IsEmpty ? "" : $"{PlainTable.Render(DatabaseTable.Of(status))}\n")
        + (status.Disks.IsEmpty ? "" : $"{PlainTable.Render(DiskTable.Of(status))}\n")
        + (Health.Of(status).Level > HealthLevel.Good ? $"{WrongHeading}\n" : "")
        + string.Concat(Health.Of(status).Sentences.Concat(StatusTables.DeadPaths(status)).Select(sentence => sentence + "\n"));

    /// <param name="width">Columns of the terminal.</param>
    public static IRenderable Drawn(ClusterStatus status, int width)
    {
        var health = Health.Of(status);
        var style = TerminalTable.StyleOf(StatusTables.ToneOf(health.Level));
        return new Rows(
        [
            new Text(Health.Summary(status), style),
            .. Standing(status).Select(line => new Text(line)),
            Text.Empty,
            TerminalTable.Render(Fitted(StatusTables.Nodes(status), width, "HOSTNAME", "ADDRESS")),
            Text.Empty,
            TerminalTable.Render(Fitted(StatusTables.Resources(status), width, "WHAT")),
            Text.Empty,
            .. status.Databases.IsEmpty ? (IRenderable[])[] : [TerminalTable.Render(Fitted(DatabaseTable.Of(status), width)), Text.Empty],
            .. status.Disks.IsEmpty ? (IRenderable[])[] : [TerminalTable.Render(Fitted(DiskTable.Of(status), width)), Text.Empty],
            .. health.Level > HealthLevel.Good ? (IRenderable[])[new Text(WrongHeading, new Style(decoration: Decoration.Bold))] : [],
            .. health.Sentences.Select(sentence => new Text(sentence, style)),
            .. StatusTables.DeadPaths(status).Select(sentence => new Text(sentence, TerminalTable.StyleOf(Tone.Bad))),
        ]);
    }

    private static IEnumerable<string> Standing(ClusterStatus status) =>
        ((string[])[StatusTables.Heading(status), StatusTables.Margin(status), StatusTables.Protection(status), StatusTables.Advice(status)]).Where(line => line.Length > 0);

    private static TableModel Fitted(TableModel table, int width, params string[] extras)
    {
        if (width < WidthForEverything) table = extras.Aggregate(table, (fitted, header) => fitted.Without(header));
        if (width < WidthForReasons) table = table.Without("WHY").Without("WHY NOT");
        return width < WidthForTimes ? table.Without("SINCE").Without("HEARD").Without("VERSION").Without("HOME") : table;
    }
}
