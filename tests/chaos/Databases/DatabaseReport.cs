namespace Drcm.Chaos.Databases;

/// <param name="Kind">How the database was made to move.</param>
/// <param name="Seconds">For each such move, the time until another host has acknowledged a row.</param>
public sealed record MoveLine(string Kind, IReadOnlyList<double> Seconds);

/// <summary>Results of a run.</summary>
/// <param name="Fenced">Hosts that an agent has switched off.</param>
/// <param name="Confirmed">Hosts that were switched off by hand, because the cluster no longer used their fence
/// agents.</param>
/// <param name="Lost">Acknowledged rows that are not in the table.</param>
/// <param name="Unsure">Rows in the table whose acknowledgement did not arrive.</param>
/// <param name="Problems">Empty: all is well.</param>
public sealed record DatabaseReport(
    double Seconds,
    double MountSeconds,
    IReadOnlyList<MoveLine> Moves,
    int Fenced,
    int Confirmed,
    int Acknowledged,
    int Lost,
    int Unsure,
    long Samples,
    double LongestGapMs,
    IReadOnlyList<string> Problems,
    IReadOnlyList<string> Story
)
{
    public bool IsGood => Problems.Count == 0;

    public override string ToString()
    {
        var text = new StringBuilder();
        text.AppendLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{Moves.Sum(m => m.Seconds.Count)} moves in {Seconds:0} s, of a database on a disk that takes "
                    + $"{MountSeconds:0} s to mount; {Fenced} hosts fenced, {Confirmed} confirmed by hand"
            )
        );
        text.AppendLine($"{"seconds until the next row", -30}{"moves", 7}{"least", 9}{"median", 9}{"most", 9}");
        foreach (var (kind, seconds) in Moves.Where(m => m.Seconds.Count > 0))
            text.AppendLine(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{kind, -30}{seconds.Count, 7}{seconds.Min(), 9:0.0}"
                        + $"{seconds.Order().ElementAt(seconds.Count / 2), 9:0.0}{seconds.Max(), 9:0.0}"
                )
            );
        text.AppendLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{Acknowledged} rows acknowledged, {Lost} of them lost; {Unsure} in the table without "
                    + $"an acknowledgement"
            )
        );
        text.AppendLine(
            string.Create(CultureInfo.InvariantCulture, $"{Samples} samples, longest gap {LongestGapMs:0.0} ms")
        );
        if (IsGood)
            return text.Append("the database ran on one host at a time, always on its disk").ToString();
        text.AppendLine("what is wrong:");
        foreach (var problem in Problems)
            text.Append("  ").AppendLine(problem);
        text.AppendLine("the last that happened:");
        foreach (var line in Story)
            text.Append("  ").AppendLine(line);
        return text.ToString();
    }
}
