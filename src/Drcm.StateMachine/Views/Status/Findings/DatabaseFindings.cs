namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>What an operator has to know about replicated databases.</summary>
public static class DatabaseFindings
{
    /// <summary>What happens if the primary's host fails now; empty: there is no primary.</summary>
    public static string Takeover(DatabaseLine line) => line switch
    {
        { Primary: null } => "",
        { WhyNoSuccessor: { } why } => $"If {line.Primary} fails now, no node takes over {line.Database}: {why}{Lacks(line)}.",
        _ => $"If {line.Primary} fails now, {string.Join(" or ", line.Successors)} takes over {line.Database}, and "
            + (line.IsHasty ? "rows of clients with a lower synchronous_commit may be lost." : "no acknowledged row is lost."),
    };

    /// <summary>Bytes as PostgreSQL writes them: <c>12 MB</c>.</summary>
    public static string Size(long bytes) => Words.Size(bytes);

    internal static IEnumerable<Finding> Of(ClusterStatus status)
    {
        foreach (var line in status.Databases)
        {
            var slots = FindingWords.Slots(status, slot => $"{slot.Kind}:{slot.Nickname}" == line.Database);
            if ((line.WhyNoPrimary ?? line.WhyCommitsWait) is { } why) yield return new(HealthLevel.Critical, "not-running", slots, why);
            else if (line.WhyNoSuccessor is not null) yield return new(HealthLevel.Degraded, "no-standby", slots, Takeover(line).TrimEnd('.'));
            if (line.WhyNoPrimary is not null) continue;
            foreach (var doubt in line.Doubts) yield return new(HealthLevel.Degraded, "degraded", slots, doubt);
        }
    }

    private static string Lacks(DatabaseLine line) =>
        line.Missing is { } missing and > 0 ? $"; the newest other copy lacks {Size(missing)} of WAL" : "";
}
