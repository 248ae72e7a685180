using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>What the status page shows before anything is unfolded.</summary>
/// <param name="Word">HEALTHY, STOPPED, DEGRADED or CRITICAL.</param>
/// <param name="Clients">A sentence: whether clients are served.</param>
/// <param name="Advice">The first cause with its first remedy; empty if the cluster is healthy.</param>
public sealed record Headline(string Word, string Clients, string Advice)
{
    /// <summary>Number of names in a sentence, so that it fits on a phone.</summary>
    private const int NamesMax = 2;

    /// <param name="first">The first of the status's <see cref="Briefing"/>.</param>
    public static Headline Of(Health health, Brief first)
    {
        var names = ShortNames.Of(health.Status);
        var word = health.Level switch
        {
            HealthLevel.Good => health.Status.ClusterStop is null ? "HEALTHY" : "STOPPED",
            HealthLevel.Degraded => "DEGRADED",
            HealthLevel.Critical => "CRITICAL",
        };
        return new(word, names.In(ClientsOf(health.Status)), names.In(AdviceOf(first)));
    }

    /// <summary>Further sentences of a remedy are last resorts, such as giving up hosts or data. A finding without a
    /// remedy may have one in its text, so it stays whole.</summary>
    private static string AdviceOf(Brief brief) =>
        brief.Root switch
        {
            { Code: "healthy" } => "",
            { Remedy.Length: > 0 } root => (
                root with
                {
                    Sentence = FirstSentence(root.Sentence),
                    Remedy = FirstSentence(root.Remedy),
                }
            ).Text,
            _ => brief.Cause,
        };

    /// <summary>A quoted path may contain a full stop, and a command must not be cut.</summary>
    private static string FirstSentence(string text)
    {
        var end = text.IndexOf(". ", StringComparison.Ordinal);
        return end < 0 || text.AsSpan(0, end).Count('\'') % 2 == 1 ? text : text[..end];
    }

    private static string ClientsOf(ClusterStatus status)
    {
        // The other nodes may have a quorum, and run everything.
        if (!status.Cluster.HasQuorum || status.IsRemoved || status.Recovery is { IsLeftBehind: true })
            return $"{status.Cluster.Node} cannot tell whether clients are served.";
        var slots = status.Slots.Where(slot => !slot.IsRetired && slot.Kind != ResourceKind.Cron.Word()).ToList();
        var useless = status
            .Unfit.SelectMany(line => line.Slots)
            .Concat(status.Links.SelectMany(line => line.Slots))
            .ToHashSet(StringComparer.Ordinal);
        var blocked = status
            .Databases.Where(line => (line.WhyNoPrimary ?? line.WhyCommitsWait) is not null)
            .Select(line => line.Database)
            .ToHashSet(StringComparer.Ordinal);
        var instances = new InstanceFindings(status);
        slots.RemoveAll(slot => !slot.IsRunning && instances.IsCovered(slot));
        var wanted = slots.FindAll(slot => StateValues.Of(slot) != SlotValue.Stopped);
        var unseen = wanted.ToLookup(slot =>
            slot.IsUnconfirmed
            || slot.LeftTo is not null
            || slot.Phase == SlotPhase.Unknown
            || Health.IsLeft(status, slot)
        );
        var down = unseen[false].Where(s => !s.IsRunning || useless.Contains(s.Slot) || blocked.Contains(s.Resource));
        if (down.Any())
            return $"Clients of {Units(down)} are not served.";
        if (unseen[true].Any())
            return $"{status.Cluster.Node} cannot tell whether clients of {Units(unseen[true])} are served.";
        if (wanted.Count == 0)
            return "No resource serves clients.";
        return wanted.Count == slots.Count
            ? "Clients are served, as far as drcm checks."
            : $"Clients are served, as far as drcm checks, except those of {Units(slots.Except(wanted))} (stopped).";
    }

    /// <summary>Clients need all members of a group, so one member stands for it.</summary>
    private static string Units(IEnumerable<SlotLine> slots) =>
        Words.List<string>(
            [.. slots.Select(slot => slot.Group ?? slot.Slot).Distinct(StringComparer.Ordinal)],
            NamesMax
        );
}
