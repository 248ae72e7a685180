using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.AuditTool;

/// <summary><c>drcm audit --outages</c>: all outages, the longest first.</summary>
internal static class OutagesReport
{
    public static void Print(AuditQueries history, AuditQuestion question, AuditArguments arguments, TextWriter output)
    {
        var span = history.Span(question.Since, question.Until);
        var felt = question.OutagesIn(history, span);
        var (slots, groups) = Asked(history, question, felt);
        var listed = Lines(question.Members.IsEmpty ? slots : [.. groups, .. slots]);
        var report = new AuditJsonOutages(question.Since, question.Until, listed) { Groups = Lines(groups) };
        if (
            MachineText.TryWriteReport(
                arguments.Format,
                output,
                report,
                AuditJson.Default.AuditJsonOutages,
                [
                    "slot",
                    "from",
                    "until",
                    "seconds",
                    "silence_seconds",
                    "cause",
                    "owner",
                    "index",
                    "why",
                    "because_of",
                    "is_exact",
                ],
                listed.Select(o =>
                    new object?[]
                    {
                        o.Slot,
                        o.From,
                        o.Until,
                        o.Seconds,
                        o.SilenceSeconds,
                        o.Cause,
                        o.Owner,
                        o.Index,
                        o.Why,
                        o.BecauseOf,
                        o.IsExact,
                    }
                )
            )
        )
            return;
        output.Write(
            $"Outages from {TimelineReport.Stamp(question.Since)} to {TimelineReport.Stamp(question.Until)}\n\n"
        );
        output.Write(Incidents(history, question, arguments.Now, isLongestFirst: true, felt));
        foreach (var hole in TimelineReport.Holes(history, question))
            output.Write($"\n{hole}\n");

        ImmutableArray<OutageLine> Lines(OutageRow[] rows) =>
            [
                .. rows.Select(o => OutageLine.Of(o, question.EndAt(arguments.Now)))
                    .OrderByDescending(o => o.Seconds)
                    .ThenBy(o => o.Index),
            ];
    }

    /// <summary>The table for people, with a row for each incident.</summary>
    public static string Incidents(
        AuditQueries history,
        AuditQuestion question,
        DateTimeOffset now,
        bool isLongestFirst,
        Outages felt
    )
    {
        var (slots, groups) = Asked(history, question, felt);
        var lines = groups.Concat(slots).Select(o => OutageLine.Of(o, question.EndAt(now))).ToList();
        return new IncidentTable(history, history.Span(question.Since, question.Until), felt, lines).Render(
                question,
                isLongestFirst
            )
            + (
                lines.TrueForAll(o => o.IsExact || o.Cause == "reboot")
                    ? ""
                    : "\nThis node does not know when some repairs ended. Run this on the node that ended them.\n"
            );
    }

    private static (OutageRow[] Slots, OutageRow[] Groups) Asked(
        AuditQueries history,
        AuditQuestion question,
        Outages felt
    ) =>
        (
            [
                .. history
                    .Slots()
                    .Where((question with { Node = null }).IsAbout)
                    .SelectMany(felt.Of)
                    .Where(o => question.IsAbout(o.Slot) || (question.Resource is null && o.Owner == question.Node)),
            ],
            [.. question.GroupsOf(felt).SelectMany(felt.Of)]
        );
}
