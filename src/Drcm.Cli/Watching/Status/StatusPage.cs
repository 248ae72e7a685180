using Drcm.StateMachine.Views.Status.Findings;
using Drcm.StateMachine.Views.Text;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Drcm.Cli.Watching.Status;

/// <summary>The whole status for a pipe or a terminal: a summary, problems and remedies, then the tables.</summary>
internal static class StatusPage
{
    /// <param name="isVerbose">Also shows how drcm works inside, and each finding on its own.</param>
    public static string Plain(ClusterStatus status, bool isVerbose = false)
    {
        var briefs = Briefs(status, isVerbose);
        string[] parts =
        [
            Lines([Health.Summary(status), .. briefs[true].Select(brief => Told(brief, ShortNames.None, 0))]),
            Lines(Standing(status, isVerbose)),
            .. Tables(status, isVerbose).Select(PlainTable.Render),
            Lines(briefs[false].Select(brief => brief.Cause).Concat(StatusTables.DeadPaths(status))),
        ];
        return string.Join('\n', parts.Where(part => part.Length > 0));

        static string Lines(IEnumerable<string> lines) => string.Concat(lines.Select(line => line + "\n"));
    }

    /// <param name="width">Columns of the terminal.</param>
    /// <param name="isVerbose">As for <see cref="Plain"/>, and with the full names of slots.</param>
    public static IRenderable Drawn(ClusterStatus status, int width, bool isVerbose = false)
    {
        var (briefs, names) = (Briefs(status, isVerbose), isVerbose ? ShortNames.None : ShortNames.Of(status));
        Text[] notes =
        [
            .. briefs[false].Select(brief => new Text(Wrapping.Of(names.In(brief.Cause), width))),
            .. StatusTables.DeadPaths(status).Select(path => Painted(Wrapping.Of(path, width), HealthLevel.Critical)),
        ];
        return new Rows([
            Painted(Wrapping.Of(Health.Summary(status), width), Health.Of(status).Level),
            .. briefs[true].Select(brief => Painted(Told(brief, names, width), brief.Severity)),
            Text.Empty,
            .. Standing(status, isVerbose).Select(line => new Text(Wrapping.Of(names.In(line), width))),
            .. Tables(NarrowTables.Shortened(status, width), isVerbose)
                .Select(table => NarrowTables.Fitted(table.With(names.In), status, width, isVerbose))
                .SelectMany(table => (IRenderable[])[Text.Empty, TerminalTable.Render(table)]),
            .. notes.Length == 0 ? [] : notes.Prepend(Text.Empty),
        ]);
    }

    private static Text Painted(string text, HealthLevel level) =>
        new(text, TerminalTable.StyleOf(StatusTables.ToneOf(level)));

    /// <summary>True: problems; false: notes. The first line of the page says whether the cluster is healthy.</summary>
    private static ILookup<bool, Brief> Briefs(ClusterStatus status, bool isVerbose) =>
        (isVerbose ? Briefing.Plain(status) : Briefing.Of(status).RemoveAll(brief => brief.IsPermanent))
            .Skip(Health.Of(status).Findings is [{ Code: "healthy" }, ..] ? 1 : 0)
            .ToLookup(brief => brief.IsOnTop);

    private static string Told(Brief brief, ShortNames names, int width) =>
        string.Join(
            '\n',
            brief
                .Effects.Select(effect => Wrapping.Fill("  - ", names.In(effect), 4, width))
                .Prepend(Wrapping.Fill("* ", names.In(brief.Cause), 2, width))
        );

    private static IEnumerable<TableModel> Tables(ClusterStatus status, bool isVerbose)
    {
        yield return StatusTables.Nodes(status, isVerbose).WithoutEmpty("WHY");
        yield return StatusTables.Resources(status, isVerbose).WithoutEmpty("WHY");
        if (!status.Databases.IsEmpty)
            yield return DatabaseTable.Of(status);
        if (!status.Disks.IsEmpty)
            yield return DiskTable.Of(status);
    }

    private static IEnumerable<string> Standing(ClusterStatus status, bool isVerbose) =>
        (
            (string[])
                [
                    StatusTables.Heading(status, isVerbose),
                    StatusTables.Margin(status),
                    isVerbose ? StatusTables.Protection(status) : "",
                    StatusTables.Advice(status),
                ]
        ).Where(line => line.Length > 0);
}
