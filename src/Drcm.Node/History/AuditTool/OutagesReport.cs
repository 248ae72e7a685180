using Drcm.StateMachine.Views.Text;

namespace Drcm.Node.History.AuditTool;

/// <summary><c>drcm audit --outages</c>: all outages, the longest first.</summary>
internal static class OutagesReport
{
    public static void Print(AuditQueries history, AuditQuestion question, AuditArguments arguments, TextWriter output)
    {
        var span = history.Span(question.Since, question.Until);
        var felt = new ClientOutages(history, question, span);
        var slots = history.Slots().Where((question with { Node = null }).IsAbout).SelectMany(felt.Of)
            .Where(o => question.IsAbout(o.Slot) || (question.Resource is null && o.Owner == question.Node)).ToArray();
        var groups = felt.Groups.SelectMany(felt.Of).ToArray();
        var listed = Lines(
            question.Members.IsEmpty && arguments.Format != AuditFormat.Table ? slots : [.. groups, .. slots]);
        var report = new AuditJsonOutages(question.Since, question.Until, listed) { Groups = Lines(groups) };
        if (MachineText.TryWriteReport(
            arguments.Format, output, report, AuditJson.Default.AuditJsonOutages,
            ["slot", "from", "until", "seconds", "silence_seconds", "cause", "owner", "index", "why", "because_of",
                "is_exact"],
            listed.Select(o => new object?[]
            {
                o.Slot, o.From, o.Until, o.Seconds, o.SilenceSeconds, o.Cause, o.Owner, o.Index, o.Why, o.BecauseOf,
                    o.IsExact,
            })))
            return;
        output.Write($"Outages from {TimelineReport.Stamp(question.Since)} to {TimelineReport.Stamp(question.Until)}\n\n");
        if (listed.IsEmpty) output.Write("There were none.\n");
        else
        {
            output.Write(TextColumns.Render(
            [
                ["RESOURCE", "FROM", "LASTED", "CAUSE", "ENDED BY", "WHY"],
                .. listed.Select(o => new[]
                {
                    o.Slot, TimelineReport.Stamp(o.From), Lasted(o), o.Cause.Replace('_', ' '),
                    o.Owner ?? (o.Until is null ? "(it lasts)" : "(configuration)"), o.Why,
                }),
            ], alignsNumbers: true));
        }
        if (listed.Any(o => !o.IsExact))
            output.Write("\nThis node does not know when some repairs ended. Run this on the node that ended them.\n");
        foreach (var hole in TimelineReport.Holes(history, question)) output.Write($"\n{hole}\n");

        ImmutableArray<OutageLine> Lines(OutageRow[] rows) =>
        [
            .. rows.Select(o => OutageLine.Of(o, question.EndAt(arguments.Now)))
                .OrderByDescending(o => o.Seconds).ThenBy(o => o.Index),
        ];
    }

    private static string Lasted(OutageLine outage) => outage.IsExact ? TimelineReport.Seconds(outage.Seconds)
        : outage.Seconds > 0 ? $"over {TimelineReport.Seconds(outage.Seconds)}"
        : "unknown";
}
