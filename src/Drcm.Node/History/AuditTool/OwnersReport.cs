using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.AuditTool;

/// <summary><c>drcm audit --owners</c>: the owners of each resource, and from when to when.</summary>
internal static class OwnersReport
{
    /// <summary>Most rows in one answer, the newest ones. They cover weeks of a large cluster, and a page can still
    /// draw them.</summary>
    private const int RowsMax = 10_000;

    public static void Print(AuditQueries history, AuditQuestion question, AuditArguments arguments, TextWriter output)
    {
        var owners = history
            .Slots()
            .SelectMany(s => history.Owners(s, question.Since, question.Until))
            .Where(question.IsAbout)
            .OrderByDescending(o => o.Token)
            .ThenBy(o => o.Slot, StringComparer.Ordinal)
            .Take(RowsMax)
            .ToArray();
        var report = new AuditJsonOwners(question.Since, question.Until, history.Applied, [.. owners])
        {
            Outages = arguments.Format == AuditFormat.Json ? Outages(history, question, arguments.Now) : [],
        };
        if (
            MachineText.TryWriteReport(
                arguments.Format,
                output,
                report,
                AuditJson.Default.AuditJsonOwners,
                ["slot", "token", "owner", "kind", "cause", "why", "from", "started", "until", "until_cause"],
                owners.Select(o =>
                    new object?[]
                    {
                        o.Slot,
                        o.Token,
                        o.Owner,
                        o.Kind,
                        o.Cause,
                        o.Why,
                        o.From,
                        o.Started,
                        o.Until,
                        o.UntilCause,
                    }
                )
            )
        )
            return;
        PrintText(history, question, owners, output);
    }

    private static void PrintText(
        AuditQueries history,
        AuditQuestion question,
        OwnershipRow[] owners,
        TextWriter output
    )
    {
        output.Write(
            $"Owners from {TimelineReport.Stamp(question.Since)} to {TimelineReport.Stamp(question.Until)}\n\n"
        );
        if (owners.Length == 0)
            output.Write("Nobody owned anything.\n");
        else
        {
            output.Write(
                question.Table(
                    [
                        ["RESOURCE", "OWNER", "STARTED", "UNTIL", "WHAT", "CAUSE", "WHY"],
                        .. owners.Select(o =>
                            new[]
                            {
                                o.Slot,
                                o.Owner,
                                o.Started is { } started ? TimelineReport.Stamp(started) : "never",
                                o.Until is { } until ? TimelineReport.Stamp(until) : "(now)",
                                o.Kind,
                                o.Cause.Replace('_', ' '),
                                o.Why,
                            }
                        ),
                    ],
                    alignsNumbers: true
                )
            );
        }
        foreach (var hole in TimelineReport.Holes(history, question))
            output.Write($"\n{hole}\n");
    }

    private static ImmutableArray<OutageLine> Outages(AuditQueries history, AuditQuestion question, DateTimeOffset now)
    {
        var felt = question.OutagesIn(history, history.Span(question.Since, question.Until));
        return
        [
            .. history
                .Slots()
                .Where(question.IsAbout)
                .SelectMany(felt.Of)
                .OrderByDescending(o => o.FromIndex)
                .Take(RowsMax)
                .Select(o => OutageLine.Of(o, question.EndAt(now))),
        ];
    }
}
