using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.Cli.Shell.Forecasts;

/// <summary>Prints what would happen: each step with its reason, the time without service, and where resources run
/// afterwards.</summary>
internal static class ForecastPage
{
    /// <summary>Longer lists end with the number of lines that are left out; <c>--json</c> has all of them.</summary>
    private const int LinesMax = 200;

    public static string Of(ForecastAnswer answer, ShortNames? names = null)
    {
        using var page = new StringWriter();
        Write(answer, page);
        return (names ?? ShortNames.None).In(page.ToString());
    }

    private static void Write(ForecastAnswer answer, TextWriter output)
    {
        foreach (var note in answer.Notes)
            output.WriteLine(note);
        if (answer.Steps.IsEmpty)
            output.WriteLine($"No resource would {(answer.Outages.IsEmpty ? "stop, " : "")}start or move.");
        else
        {
            var steps = Tried(answer);
            output.WriteLine();
            output.Write(PlainTable.Render(Steps(steps)));
            LeftOut(steps.Length, output);
        }
        Paragraph(Gaps(answer), output);
        Paragraph(Owners(answer), output);
        if (!answer.HasQuorum)
            output.WriteLine(
                "\nNo majority of the voters would be left: no exclusive resource runs, and nothing is taken over."
            );
        if (!answer.IsSettled)
            output.WriteLine("\nThis would not come to rest: resources would move again and again.");
    }

    /// <summary>The result in one line.</summary>
    public static string Summary(ForecastAnswer answer)
    {
        var nameOf = Names(answer);
        string[] down = [.. answer.Outages.Where(o => o.LastsMs is null).Select(o => nameOf(o.Slot)).Distinct()];
        var gaps = answer.Outages.Where(o => o.LastsMs is not null).ToArray();
        var longest = gaps.OrderBy(o => o.LastsMs).LastOrDefault();
        var words =
            down.Length > 0 ? $"{string.Join(", ", down)} {(down.Length == 1 ? "stays" : "stay")} down"
            : answer.Outages.IsEmpty ? "nothing stops"
            : "everything runs again";
        if (!answer.HasQuorum)
            words = $"there is no majority: {words}";
        if (longest is null)
            return words;
        var time = $"{(gaps.All(g => g.IsExact) ? "" : "at least ")}{Seconds(longest.LastsMs!.Value)}";
        return $"{words}; {nameOf(longest.Slot)} is away the longest, for {time}";
    }

    private static TableModel Steps(IEnumerable<(ForecastStepLine First, int Tries)> steps) =>
        new(
            ["AT", "STEP", "RESOURCE", "NODE", "TAKES", "WHY"],
            [
                .. steps
                    .Take(LinesMax)
                    .Select(s =>
                        (IReadOnlyList<Cell>)
                            [
                                Seconds(s.First.AtMs),
                                s.First.Action == StepKind.Stop ? "stop" : "start",
                                Short(s.First.Slot),
                                s.First.Node,
                                (s.First.TakesMs is { } takes ? Seconds(takes) : "unknown") + Fails(s.First, s.Tries),
                                s.First.Reason,
                            ]
                    ),
            ]
        );

    private static string Fails(ForecastStepLine step, int tries) =>
        !step.Fails ? ""
        : tries == 1 ? ", fails"
        : $", fails {tries} times";

    /// <summary>A step that fails again and again is one line.</summary>
    private static (ForecastStepLine First, int Tries)[] Tried(ForecastAnswer answer) =>
        [
            .. answer
                .Steps.GroupBy(s => s.Fails ? s with { AtMs = 0, TakesMs = null, Reason = "" } : s)
                .Select(g => (g.First(), g.Count())),
        ];

    /// <summary>The time without service of each resource; the longest first, and before them what does not start
    /// again.</summary>
    private static IEnumerable<string> Gaps(ForecastAnswer answer)
    {
        var nameOf = Names(answer);
        foreach (var down in answer.Outages.Where(o => o.LastsMs is null))
            yield return $"{nameOf(down.Slot)} stays down: {down.Why}";
        var gaps = answer.Outages.Where(o => o.LastsMs is not null).GroupBy(o => o.Slot, StringComparer.Ordinal);
        foreach (var slot in gaps.OrderByDescending(g => g.Max(o => o.LastsMs)))
            yield return $"{nameOf(slot.Key)} is away for "
                + $"{string.Join(", then for ", slot.OrderBy(o => o.BeginsMs).Select(Length))}";
    }

    private static string Length(ForecastOutageLine gap) =>
        (
            gap.IsLongest ? "up to "
            : gap.IsExact ? ""
            : "at least "
        ) + Seconds(gap.LastsMs!.Value);

    private static IEnumerable<string> Owners(ForecastAnswer answer)
    {
        var changed = answer
            .Owners.Where(o => o.Before != o.After)
            .GroupBy(o => Short(o.Slot), StringComparer.Ordinal)
            .SelectMany(WithNewHome)
            .ToArray();
        if (changed.Length == 0)
            yield break;
        var table = new TableModel(
            ["RESOURCE", "NOW", "AFTERWARDS"],
            [.. changed.Select(o => (IReadOnlyList<Cell>)[Short(o.Slot), o.Before ?? "-", o.After ?? "-"])]
        );
        foreach (var line in PlainTable.Render(table).TrimEnd('\n').Split('\n'))
            yield return line;
        var others = answer.Owners.Count(o => o.Before == o.After);
        if (others > 0)
            yield return $"{(others == 1 ? "1 other stays where it is" : $"{others} others stay where they are")}.";
    }

    /// <summary>A resource that gets another home has two slots: one that ends, and one that begins. People see one
    /// resource that moves.</summary>
    private static ForecastOwnerLine[] WithNewHome(IEnumerable<ForecastOwnerLine> slots)
    {
        ForecastOwnerLine[] all = [.. slots];
        return
            all.Length == 2
            && Array.Find(all, s => s.After is null) is { } ended
            && Array.Find(all, s => s.Before is null) is { } begun
            ? [ended with { After = begun.After }]
            : all;
    }

    private static void Paragraph(IEnumerable<string> lines, TextWriter output)
    {
        var all = lines.ToArray();
        if (all.Length == 0)
            return;
        output.WriteLine();
        foreach (var line in all.Take(LinesMax))
            output.WriteLine(line);
        LeftOut(all.Length, output);
    }

    private static void LeftOut(int count, TextWriter output)
    {
        if (count > LinesMax)
            output.WriteLine($"and {count - LinesMax} more; --json has all of them");
    }

    /// <summary>Names for sentences about what does not run. If several nodes run a resource, the others go on
    /// serving.</summary>
    private static Func<string, string> Names(ForecastAnswer answer)
    {
        var running = answer
            .Owners.Where(o => o.Before is not null)
            .ToLookup(o => Short(o.Slot), StringComparer.Ordinal);
        return slot => running[Short(slot)].Skip(1).Any() ? slot : Short(slot);
    }

    /// <summary>Without the home node, which matters only for a resource that several nodes list as their
    /// own.</summary>
    private static string Short(string slot) => slot[..slot.LastIndexOf('@')];

    /// <summary><c>7.5 s</c>, or <c>2 h 30 min</c> if seconds no longer matter.</summary>
    private static string Seconds(double milliseconds) =>
        TimeSpan.FromMilliseconds(milliseconds) is { TotalMinutes: >= 10 } time
            ? $"{(int)time.TotalHours} h {time.Minutes} min"
            : string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1000:0.0} s");
}
