using Drcm.Cli.Shell.Forecasts;

namespace Drcm.Cli.Changing.Drills;

/// <summary>Prints the plan and the result of a drill for people.</summary>
internal static class DrillPage
{
    public static void PrintPlan(Terminal terminal, DrillReport report, DrillOptions options, TextWriter output)
    {
        output.WriteLine(
            $"The drill puts {report.Node} on standby, and brings everything back after "
                + $"{Words.Span(options.Hold)} on the backup nodes. Clients are interrupted in both directions."
        );
        output.Write(terminal.Fit(ForecastPage.Of(report.Plan! with { Notes = [] })));
        List("--force overrules this:", report.Warnings, output);
        output.WriteLine();
    }

    public static void PrintRefusal(DrillReport report, bool mayForce, TextWriter errors)
    {
        errors.WriteLine($"drcm: no drill of {report.Node}; nothing has changed:");
        foreach (var problem in report.Problems)
            errors.WriteLine($"  {problem}");
        if (mayForce)
            errors.WriteLine("Correct that, or give --force to run the drill all the same.");
    }

    public static void PrintResult(DrillReport report, TextWriter output)
    {
        Leg("To the backup nodes", report.Away!, output);
        Leg("Back", report.Back!, output);
        List("What went wrong:", report.Problems, output);
        List("NOT as before the drill:", report.NotRestored, output);
        var verdict = report.Outcome switch
        {
            DrillOutcome.Passed => "passed",
            DrillOutcome.Interrupted => "was interrupted",
            _ => "FAILED",
        };
        output.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"\nThe drill of {report.Node} at {report.At.ToLocalTime():yyyy-MM-dd HH:mm:ss} {verdict}."
            ) + (report.NotRestored.IsEmpty ? " Everything runs where it ran before." : "")
        );
    }

    public static string Seconds(double? milliseconds) =>
        milliseconds is { } time ? string.Create(CultureInfo.InvariantCulture, $"{time / 1000:0.00} s") : "-";

    private static void Leg(string title, DrillLeg leg, TextWriter output)
    {
        output.WriteLine($"\n{title}: {(leg.TookMs is null ? "not completed" : Seconds(leg.TookMs))}");
        if (!leg.Moves.IsEmpty)
            output.Write(PlainTable.Render(Moves(leg.Moves)));
        foreach (var probe in leg.Probes)
            output.WriteLine($"probe {ShellWords.Quoted(probe.Command)}: {Seen(probe)}");
    }

    private static TableModel Moves(ImmutableArray<DrillMove> moves) =>
        new(
            ["RESOURCE", "FROM", "TO", "STOP", "START", "AWAY"],
            [
                .. moves.Select(m =>
                    (IReadOnlyList<Cell>)
                        [m.Slot, m.From ?? "-", m.To ?? "-", Seconds(m.StopMs), Seconds(m.StartMs), Seconds(m.AwayMs)]
                ),
            ]
        );

    private static string Seen(ProbeLine probe) =>
        probe is { Failures: 0, FailedMs: 0 }
            ? $"never failed in {probe.Runs} {(probe.Runs == 1 ? "run" : "runs")}"
            : $"failed for {Seconds(probe.FailedMs)} ({probe.Failures} of {probe.Runs} runs)"
                + (probe.IsGood ? "" : ", and did not recover");

    private static void List(string title, ImmutableArray<string> lines, TextWriter output)
    {
        if (!lines.IsEmpty)
            output.WriteLine($"\n{title}");
        foreach (var line in lines)
            output.WriteLine($"  {line}");
    }
}
