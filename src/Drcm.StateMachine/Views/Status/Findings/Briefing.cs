using static Drcm.StateMachine.Views.Status.Findings.FindingWords;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>A cause, and what follows from it.</summary>
/// <param name="Severity">The worst of them.</param>
/// <param name="Cause">Sentences, with the remedy.</param>
/// <param name="Effects">Sentences for the lines below the cause.</param>
public sealed record Brief(HealthLevel Severity, string Cause, ImmutableArray<string> Effects);

/// <summary>The findings as people read them: each cause first, and what follows from it below. Programs get the
/// plain list of <see cref="Health"/>.</summary>
public static class Briefing
{
    /// <summary>These effects end with their cause, so their own remedies are left out.</summary>
    private static readonly ImmutableArray<string> Passing = ["away", "no-backup", "no-spare-voter", "no-standby"];

    /// <returns>The worst first.</returns>
    public static ImmutableArray<Brief> Of(ClusterStatus status)
    {
        var stopped = new Stoppages(status);
        var suspected = status.Unfit.Where(line => stopped.Suspect is not null && !line.Slots.IsEmpty)
            .Select(line => line.What).ToHashSet(StringComparer.Ordinal);
        var findings = Health.Of(status with
        {
            Slots = status.Slots.RemoveAll(slot => stopped.HeldUp.ContainsKey(slot.Slot)),
            Unfit = status.Unfit.RemoveAll(line => suspected.Contains(line.What)),
        }).Findings;

        // The first finding that says of a slot that it does not run.
        var stoppers = new Dictionary<string, Finding>(StringComparer.Ordinal);
        foreach (var finding in findings.Where(f => f.Code is "not-running" or "unknown"))
        {
            foreach (var slot in Lines(status, finding.Subjects)) stoppers.TryAdd(slot.Slot, finding);
        }

        // Nothing is left out of the list unless it has a place below a cause.
        if (stopped.HeldUp.Values.Append(stopped.Suspect).Any(slot => slot is not null && !stoppers.ContainsKey(slot)))
            return Plain(status);

        var waiting = stopped.HeldUp.ToLookup(held => RootOf(stoppers[held.Value]));
        var suspect = stopped.Suspect is null ? null : RootOf(stoppers[stopped.Suspect]);
        return
        [
            .. findings.GroupBy(RootOf).Select(all => new Brief(
                all.Max(finding => finding.Severity),
                all.Key.Told,
                [
                    .. Effects([.. all.Where(finding => finding != all.Key)]),
                    .. waiting[all.Key].GroupBy(held => held.Value, held => held.Key).Select(Waiting),
                    .. all.Key == suspect ? suspected.Order(StringComparer.Ordinal).Select(c => Check(status, c)) : [],
                ])),
        ];

        Finding RootOf(Finding finding) => NodeCause(findings, finding) ?? (
            finding.Code == "not-running"
            && Lines(status, finding.Subjects).Select(slot => stoppers[slot.Slot]).Distinct().ToArray() is [var first]
                ? NodeCause(findings, first) ?? first
                : finding);
    }

    /// <summary>Every finding on its own, as programs get them.</summary>
    public static ImmutableArray<Brief> Plain(ClusterStatus status) =>
        [.. Health.Of(status).Findings.Select(finding => new Brief(finding.Severity, finding.Text, []))];

    /// <summary>The finding about a node that explains this one; null: there is none.</summary>
    private static Finding? NodeCause(ImmutableArray<Finding> findings, Finding effect) =>
        effect.CausedBy is null or "failing" ? null : findings.FirstOrDefault(
            cause => cause.Code == effect.CausedBy && cause.Subjects.Contains(effect.Because.First()));

    private static IEnumerable<string> Effects(Finding[] effects)
    {
        var passing = effects.ToLookup(effect => Passing.Contains(effect.Code, StringComparer.Ordinal));
        foreach (var effect in passing[false]) yield return effect.Told;
        if (passing[true].Any()) yield return string.Join(' ', passing[true].Select(effect => $"{effect.Sentence}."));
    }

    private static string Waiting(IGrouping<string, string> slots) =>
        $"{Names([.. slots])} {(slots.Count() == 1 ? "does" : "do")} not run without {slots.Key}.";

    private static string Check(ClusterStatus status, string check)
    {
        var lines = status.Unfit.Where(line => line.What == check).ToList();
        var felt = lines.First(line => !line.Slots.IsEmpty);
        return $"Perhaps because of that, {check} is bad on {Names([.. lines.Select(line => line.Node)])} "
            + $"({felt.Why}). That affects {Names([.. lines.SelectMany(line => line.Slots)])}.";
    }
}
