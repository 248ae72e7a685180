namespace Drcm.Chaos.Databases;

/// <summary>A fault or a mistake that a run has drawn.</summary>
/// <param name="IsMade">False: its script has failed, for example because drcm was quicker.</param>
/// <param name="HasCut">The primary lost its power before drcm had much time to repair it.</param>
internal sealed record DrawnFault(string Kind, bool IsMade = true, bool HasCut = false);

/// <summary>The result of <see cref="FaultsRun"/>.</summary>
/// <param name="Kinds">All that could be drawn.</param>
/// <param name="Acknowledged">Rows whose commit a client has seen.</param>
/// <param name="Lost">Those of them that are not in the table at the end, the oldest first.</param>
/// <param name="Damaged">Those of the <see cref="SiteFolders"/> that are not intact.</param>
internal sealed record FaultsReport(
    IReadOnlyList<string> Kinds,
    IReadOnlyList<DrawnFault> Drawn,
    int Acknowledged,
    IReadOnlyList<WrittenRow> Lost,
    IReadOnlyList<string> Damaged
)
{
    public bool IsGood => Lost.Count == 0 && Damaged.Count == 0 && !NeverMade.Any();

    /// <summary>A script that fails every time tests nothing. One failure may be a lost race.</summary>
    private IEnumerable<string> NeverMade =>
        Drawn.GroupBy(d => d.Kind).Where(g => g.Count() > 1 && !g.Any(d => d.IsMade)).Select(g => g.Key);

    public override string ToString() => string.Join('\n', Lines());

    private IEnumerable<string> Lines()
    {
        yield return $"{"fault", -34}{"made", 6}{"with a power cut", 18}{"not made", 10}";
        foreach (var kind in Kinds)
        {
            var drawn = Drawn.Where(d => d.Kind == kind).ToArray();
            yield return $"{kind, -34}{drawn.Count(d => d.IsMade), 6}{drawn.Count(d => d.IsMade && d.HasCut), 18}"
                + $"{drawn.Count(d => !d.IsMade), 10}";
        }
        foreach (var kind in NeverMade)
            yield return $"each attempt has failed: {kind}";
        yield return Damaged.Count == 0
            ? "the administrator's folders are intact"
            : $"missing or changed: {string.Join(", ", Damaged)}";
        foreach (var rows in Lost.GroupBy(r => r.Host))
        {
            yield return string.Create(
                CultureInfo.InvariantCulture,
                $"lost: {rows.Count()} rows that {rows.Key} acknowledged from {rows.First().At.TotalSeconds:0.000} to "
                    + $"{rows.Last().At.TotalSeconds:0.000} s"
            );
        }
        yield return $"{Acknowledged} rows acknowledged, {Lost.Count} of them lost";
    }
}
