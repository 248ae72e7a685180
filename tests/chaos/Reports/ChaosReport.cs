using System.Text.Json;

namespace Drcm.Chaos.Reports;

/// <summary>Results of a run. Times in milliseconds.</summary>
/// <param name="Faults">Number of injected faults, by kind.</param>
/// <param name="Overlaps">Longest time on two hosts, by sight.</param>
/// <param name="Ownerless">Times without an owner, by kind of step.</param>
/// <param name="Problems">Overlaps, services without their file system, resources that no row names, lost events, and
/// resources that did not recover after the faults ended.</param>
public sealed record ChaosReport(
    int Seed,
    int Hosts,
    int DeadAfterMs,
    double Seconds,
    SortedDictionary<string, int> Faults,
    long Samples,
    double LongestGapMs,
    long LateSamples,
    bool IsRealTime,
    IReadOnlyList<OverlapLine> Overlaps,
    IReadOnlyList<OwnerlessLine> Ownerless,
    int Events,
    int EventsLost,
    IReadOnlyList<string> Problems,
    IReadOnlyList<string> Story,
    string Replay
)
{
    public int FaultCount => Faults.Values.Sum();

    public bool IsGood => Problems.Count == 0;

    private static readonly JsonSerializerOptions Names = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        WriteIndented = true,
    };

    public string Json() => JsonSerializer.Serialize(this, Names);

    public override string ToString()
    {
        var text = new StringBuilder();
        text.AppendLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{FaultCount} faults in {Seconds:0} s on {Hosts} hosts, seed {Seed}, D = {DeadAfterMs} ms"
            )
        );
        text.AppendLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"  {string.Join(", ", Faults.Select(f => $"{f.Key} {f.Value}"))}"
            )
        );
        text.AppendLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{Samples} samples{(IsRealTime ? ", real-time priority" : "")}; longest gap {LongestGapMs:0.0} ms, "
                    + $"{LateSamples} of them late"
            )
        );
        text.AppendLine();
        text.AppendLine($"{"on two hosts at once", -40}{"longest, ms", 12}{"samples", 10}{"moves", 8}");
        foreach (var o in Overlaps.Where(o => o.MustBeZero || o.Samples > 0))
            text.AppendLine(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{o.What, -40}{o.LongestMs, 12:0.0}{o.Samples, 10}{o.Moves, 8}{(o.MustBeZero ? "" : "   may be")}"
                )
            );
        text.AppendLine();
        text.AppendLine(
            $"{"longest without an owner, ms", -30}{"steps", 7}{"budget", 9}{"address", 9}{"client", 9}"
                + $"{"own script", 12}{"crontab", 9}{"exclusive", 11}{"service", 9}"
        );
        foreach (var o in Ownerless)
            text.AppendLine(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{o.Kind, -30}{o.Steps, 7}{o.BudgetMs, 9:0}{o.AddressMs, 9:0}{o.ClientMs, 9:0}{o.CustomMs, 12:0}"
                        + $"{o.CrontabMs, 9:0}{o.ExclusiveMs, 11:0}{o.ServiceMs, 9:0}"
                )
            );
        text.AppendLine();
        text.AppendLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"events: {Events} reported by any node, {EventsLost} lost or different somewhere"
            )
        );
        if (IsGood)
            return text.Append("nobody owned twice, nothing was lost, nothing was left").ToString();
        text.AppendLine().AppendLine("what is wrong:");
        foreach (var problem in Problems)
            text.Append("  ").AppendLine(problem);
        text.AppendLine("the last that happened:");
        foreach (var line in Story)
            text.Append("  ").AppendLine(line);
        return text.Append("again: ").Append(Replay).ToString();
    }
}

/// <param name="Moves">Number of changes from a single holder to another single holder.</param>
/// <param name="MustBeZero">The resource is exclusive: gate, lease and guard must prevent any overlap.</param>
public sealed record OverlapLine(string What, double LongestMs, long Samples, long Moves, bool MustBeZero);

/// <summary>Longest times without an owner after faults of one kind, until after healing and failback. Counts only
/// steps after which everything was at home in time.</summary>
/// <param name="BudgetMs">Limit for the address and the crontab from docs/timing.md, without the delays of a busy
/// machine.</param>
/// <param name="ClientMs">Longest silence as a client of the address saw it.</param>
public sealed record OwnerlessLine(
    string Kind,
    int Steps,
    double BudgetMs,
    double AddressMs,
    double ClientMs,
    double CustomMs,
    double CrontabMs,
    double ExclusiveMs,
    double ServiceMs
);
