using static Drcm.StateMachine.Views.Status.Findings.FindingWords;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>A cause, and what follows from it.</summary>
/// <param name="Severity">The worst of them.</param>
/// <param name="Cause">Sentences, with the remedy.</param>
/// <param name="Effects">Sentences for the lines below the cause.</param>
public sealed record Brief(HealthLevel Severity, string Cause, ImmutableArray<string> Effects)
{
    /// <summary>True if it stands above the tables: a problem, or the stop of the cluster.</summary>
    public bool IsOnTop { get; init; } = Severity > HealthLevel.Good;

    /// <summary>True for a note that never changes. It is shown only on request.</summary>
    public bool IsPermanent { get; init; }

    /// <summary>The finding that <see cref="Cause"/> tells; null for the stop of the cluster.</summary>
    internal Finding? Root { get; init; }
}

/// <summary>The findings as people read them: each cause first, and what follows from it below. Programs get the
/// plain list of <see cref="Health"/>.</summary>
public static class Briefing
{
    /// <summary>These effects end with their cause, so their own remedies are left out.</summary>
    private static readonly ImmutableArray<string> Passing =
    [
        "away",
        "instance-down",
        "no-backup",
        "no-spare-voter",
        "no-standby",
    ];

    /// <returns>The stop of the cluster, then the worst first.</returns>
    public static ImmutableArray<Brief> Of(ClusterStatus status)
    {
        var stopped = new Stoppages(status);
        var explained = status.Unfit.Where(line => stopped.CauseOf(line) is not null).ToList();
        var findings = Health.Of(WithoutEffects(WithGroupFlaps(status), stopped)).Findings;

        // The first finding that says of a slot that it does not run.
        var stoppers = new Dictionary<string, Finding>(StringComparer.Ordinal);
        foreach (var finding in findings.Where(f => f.Code is "not-running" or "instance-down" or "unknown"))
        {
            foreach (var slot in Lines(status, finding.Subjects))
                stoppers.TryAdd(slot.Slot, finding);
        }

        // Nothing is left out of the list unless it has a place below a cause.
        if (!stopped.HeldUp.Values.Concat(explained.Select(line => stopped.CauseOf(line)!)).All(stoppers.ContainsKey))
            return Plain(status);

        var stop = findings.FirstOrDefault(IsStop);
        var waiting = stopped.HeldUp.ToLookup(held => RootOf(stoppers[held.Value]));
        var unfit = explained.ToLookup(line => RootOf(stoppers[stopped.CauseOf(line)!]));
        return [.. findings.GroupBy(RootOf).OrderBy(all => all.Key != stop).Select(BriefOf)];

        Brief BriefOf(IGrouping<Finding, Finding> all) =>
            all.Key == stop
                ? new(stop.Severity, stop.Told, [.. Meanwhile([.. all.Select(f => f.Unfit).OfType<UnfitLine>()])])
                {
                    IsOnTop = true,
                }
                : new(
                    all.Max(finding => finding.Severity),
                    all.Key.Told,
                    [
                        .. TakenOver(status, all.Key),
                        .. Effects([.. all.Where(finding => finding != all.Key && finding.Code != "failing")]),
                        .. waiting[all.Key].GroupBy(held => held.Value, held => held.Key).Select(Waiting),
                        .. UnfitEffects.Of(all.Key, [.. unfit[all.Key]]),
                        .. all.Where(finding => finding != all.Key && finding.Code == "failing").Select(f => f.Told),
                    ]
                )
                {
                    IsPermanent = all.Key.IsPermanent,
                    Root = all.Key,
                };

        Finding RootOf(Finding finding) =>
            stop is not null && finding is { Severity: HealthLevel.Good, Unfit.Check: not null }
                ? stop
                : NodeCause(findings, finding)
                    ?? (
                        finding.Code is "not-running" or "instance-down" or "failing"
                        && Lines(status, finding.Subjects)
                            .Select(slot => stoppers.GetValueOrDefault(slot.Slot))
                            .Distinct()
                            .ToArray()
                            is [{ } first]
                            ? NodeCause(findings, first) ?? first
                            : finding
                    );
    }

    /// <summary>The findings in one line for monitoring, without the notes that never change.</summary>
    public static string Line(ClusterStatus status) =>
        string.Join(' ', Plain(WithGroupFlaps(status)).Where(brief => !brief.IsPermanent).Select(brief => brief.Cause));

    /// <summary>Members move together, so their group has one note, with the moves that all of them made.</summary>
    private static ClusterStatus WithGroupFlaps(ClusterStatus status)
    {
        var groups = status.Slots.ToLookup(slot => slot.Slot, slot => slot.Group, StringComparer.Ordinal);
        var flaps = status
            .Flapping.GroupBy(flap => groups[flap.Subject].FirstOrDefault() ?? flap.Subject, StringComparer.Ordinal)
            .Select(all => all.Skip(1).Any() ? all.MinBy(flap => flap.Count)! with { Subject = all.Key } : all.First());
        return status with { Flapping = [.. flaps] };
    }

    private static ClusterStatus WithoutEffects(ClusterStatus status, Stoppages stopped) =>
        status with
        {
            Slots = status.Slots.RemoveAll(slot => stopped.HeldUp.ContainsKey(slot.Slot)),
            Unfit = status.Unfit.RemoveAll(line => stopped.CauseOf(line) is not null),
            Databases = [.. status.Databases.Select(d => d.Failing(status) is null ? d : d with { Doubts = [] })],
        };

    /// <summary>Every finding on its own, as programs get them.</summary>
    public static ImmutableArray<Brief> Plain(ClusterStatus status) =>
        [
            .. Health
                .Of(status)
                .Findings.Select(finding => new Brief(finding.Severity, finding.Text, [])
                {
                    IsOnTop = finding.Severity > HealthLevel.Good || IsStop(finding),
                    IsPermanent = finding.IsPermanent,
                    Root = finding,
                }),
        ];

    private static bool IsStop(Finding finding) => finding.Code == "cluster-stopped";

    private static IEnumerable<string> Meanwhile(UnfitLine[] lines) =>
        lines.Where(line => line.Check == line.What).Select(line => line.What).Distinct().ToArray() is [_, ..] checks
            ? [$"Bad meanwhile: {Names([.. checks])}."]
            : [];

    /// <summary>What has left its home node has a finding of its own. If it stays away, that is only a note, which
    /// is too little for the failover of a database.</summary>
    private static IEnumerable<string> TakenOver(ClusterStatus status, Finding cause) =>
        from node in status.Nodes
        where cause.Code == "node-down" && cause.Subjects.Contains(node.Name)
        let slots = NodeFindings
            .TakenFrom(status, node)
            .Where(slot =>
                slot.Home != node.Name
                || (slot.StaysAway && slot.Since > node.Since && status.Databases.Any(d => d.Database == slot.Resource))
            )
            .ToList()
        where slots.Count > 0
        select $"Since {node.Name} is down, {Names(Places(status, slots))}.";

    /// <summary>Where the slots run. A whole group is named once.</summary>
    private static ImmutableArray<string> Places(ClusterStatus status, List<SlotLine> slots)
    {
        var ids = slots.Select(slot => slot.Slot).ToHashSet(StringComparer.Ordinal);
        var names = Grouped(status, slot => ids.Contains(slot.Slot)).ToHashSet(StringComparer.Ordinal);
        var places = slots.Select(slot =>
            $"{(names.Contains(slot.Slot) ? slot.Slot : slot.Group)} runs on {slot.Owner}"
        );
        return [.. places.Distinct(StringComparer.Ordinal)];
    }

    /// <summary>The finding about a node that explains this one; null: there is none.</summary>
    private static Finding? NodeCause(ImmutableArray<Finding> findings, Finding effect) =>
        effect.CausedBy is null or "failing"
            ? null
            : findings.FirstOrDefault(cause => cause.Code == effect.CausedBy && Explains(cause, effect));

    /// <summary>Each resource is away, or lacks a backup, for a reason of its own. So one cause has to cover all.</summary>
    private static bool Explains(Finding cause, Finding effect) =>
        effect.Code is "away" or "no-backup"
            ? effect.Because.All(cause.Subjects.Contains)
            : cause.Subjects.Contains(effect.Because.First());

    private static IEnumerable<string> Effects(Finding[] effects)
    {
        var passing = effects.ToLookup(effect => Passing.Contains(effect.Code, StringComparer.Ordinal));
        foreach (var effect in passing[false])
            yield return effect.Told;
        if (passing[true].Any())
            yield return string.Join(' ', passing[true].Select(effect => $"{effect.Sentence}."));
    }

    private static string Waiting(IGrouping<string, string> slots) =>
        $"{Names([.. slots])} {(slots.Count() == 1 ? "does" : "do")} not run without {slots.Key}.";
}
