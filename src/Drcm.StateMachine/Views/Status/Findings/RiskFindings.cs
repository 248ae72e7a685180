using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using static Drcm.StateMachine.Configuration.Syntax.ShellWords;
using static Drcm.StateMachine.Views.Status.Findings.FindingWords;
using static Drcm.StateMachine.Views.Status.Findings.HealthLevel;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Warnings in advance: what has failed lately, and what one more failure would stop.</summary>
internal static class RiskFindings
{
    public static IEnumerable<Finding> Of(ClusterStatus status) =>
        [.. Failures(status), .. Flapping(status), .. status.Cluster.HasQuorum ? LastOnes(status) : []];

    /// <summary>Failures that have healed are a note: monitoring and upgrades wait for the health.</summary>
    private static IEnumerable<Finding> Failures(ClusterStatus status)
    {
        var failed = status.Slots.Where(s => s is { Failures.IsEmpty: false, IsRetired: false, LeftTo: null }).ToList();
        if (failed.Count == 0)
            yield break;
        var first = Quoted(failed[0].Group ?? failed[0].Slot);
        yield return new(
            failed.TrueForAll(HasHealed) ? Good : Degraded,
            "failing",
            [.. failed.Select(s => s.Slot)],
            $"{Count(failed.Count, "resource")} with failures: "
                + Names([.. failed.Select(s => $"{s.Slot} ({Counted(s)})")]),
            $"correct what drcm why {first} shows, then run drcm resource clear {first}"
        )
        {
            SeeWhy = true,
            Incidents = failed.Select(s => new Incident(
                IncidentKind.Failing,
                s.Slot,
                s.Since,
                $"{s.Resource} fails: {Counted(s)}",
                s.LastFailure
            )),
        };

        static string Counted(SlotLine slot) =>
            Incident.List(slot.Failures.Select(f => $"{Sentences.Failures(f.Count)} on {f.Node}"));
    }

    /// <summary>It runs again, or is meant not to, and every node may still get it.</summary>
    private static bool HasHealed(SlotLine slot) =>
        (slot.IsRunning || slot.StoppedWith is not null) && !slot.Failures.Any(f => f.IsBarred);

    /// <summary>Nothing ends it but time, so it does not change the health. A node to which nothing fails back has a
    /// finding that does.</summary>
    private static IEnumerable<Finding> Flapping(ClusterStatus status) =>
        from flap in status.Flapping
        where !status.Nodes.Any(n => n.Name == flap.Subject && n is { IsActive: true, DelaysFailback: true })
        let what = flap.IsNode ? "went down" : "changed its owner"
        let sentence = $"{flap.Subject} {what} {flap.Count} times within an hour"
        let title = flap.IsNode
            ? $"{flap.Subject} comes and goes"
            : $"{FindingWords.ResourceOf(flap.Subject)} moves again and again"
        select new Finding(Good, "flapping", [flap.Subject], sentence)
        {
            Incidents = [new(IncidentKind.Flapping, flap.Subject, flap.Since, title, sentence)],
        };

    private static IEnumerable<Finding> LastOnes(ClusterStatus status)
    {
        foreach (var lines in status.LastHomes.GroupBy(line => line.Node, StringComparer.Ordinal))
        {
            var alone = lines.Select(line => line.Slot).ToHashSet(StringComparer.Ordinal);
            var slots = status.Slots.Where(slot => alone.Contains(slot.Slot)).ToList();
            // That an address for reading avoids a primary that works is no loss, but it leaves no backup.
            var reading = slots.FindAll(slot => slot.AvoidedPrimary is not null && !Missed(status, slot).Any());
            foreach (var slot in reading)
            {
                slots.Remove(slot);
                yield return new(
                    Good,
                    "apart",
                    [slot.Slot],
                    $"Only {lines.Key} can run {slot.Resource}, because {slot.AvoidedPrimary} has the primary",
                    "give it one more node with a replica"
                );
            }

            if (slots.Count == 0)
                continue;
            var names = slots.Select(slot => slot.Slot).ToHashSet(StringComparer.Ordinal);
            var what = Incident.List(slots.Select(slot => slot.Resource));
            var sentence = $"Only {lines.Key} can run {what} now: {Incident.List(lines.SelectMany(line => line.Why))}";
            var title = $"if {lines.Key} fails as well, {what} {(slots.Count == 1 ? "has" : "have")} no node left";
            yield return new(Degraded, "no-backup", Grouped(status, slot => names.Contains(slot.Slot)), sentence)
            {
                Because = slots.SelectMany(slot => Missed(status, slot)),
                Incidents =
                [
                    new(IncidentKind.NoBackup, lines.Key, null, title, sentence)
                    {
                        Others = [.. slots.Select(slot => slot.Slot)],
                    },
                ],
            };
        }

        if (LastVoters(status) is { } voters)
            yield return voters;
    }

    private static IEnumerable<string> Missed(ClusterStatus status, SlotLine slot) =>
        slot
            .Backups.Prepend(slot.Home)
            .Where(node =>
                node != slot.Owner
                && !(node == slot.AvoidedPrimary && status.Databases.Any(database => database.Primary == node))
            );

    private static Finding? LastVoters(ClusterStatus status)
    {
        var voters = status.Nodes.Where(node => node.IsVoter).ToList();
        var missing = voters.Where(node => node.Status != NodeStatus.Up).ToList();
        var up = voters.Count - missing.Count;
        if (missing.Count == 0 || up != (voters.Count / 2) + 1)
            return null;
        ImmutableArray<string> names = [.. missing.Select(node => node.Name)];
        var sentence =
            $"{up} of {voters.Count} voters are up, without {Incident.List(names)}: if one more of them "
            + "fails, there is no majority, and floating addresses and other exclusive resources stop";
        var since = missing.Max(node => node.Since);
        return new(Degraded, "no-spare-voter", [], sentence)
        {
            Because = names,
            Incidents =
            [
                new(IncidentKind.NoSpareVoter, "voters", since, "no other voter may fail", sentence) { Others = names },
            ],
        };
    }
}
