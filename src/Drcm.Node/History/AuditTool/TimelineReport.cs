using System.Text.Json;
using Drcm.Node.History.LogTool;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Node.History.AuditTool;

/// <summary><c>drcm audit</c>: availability and incidents of a period, then its events.</summary>
internal static class TimelineReport
{
    /// <summary>Most events at a terminal, so that the incidents do not scroll away.</summary>
    private const int BriefMax = 10;

    /// <param name="setAside">Other histories in the same directory; read only if the report mentions them.</param>
    public static void Print(
        AuditQueries history,
        AuditQuestion question,
        AuditArguments arguments,
        IEnumerable<SetAsideLog> setAside,
        TextWriter output
    )
    {
        var filter = question.Filter;
        var span = history.Span(question.Since, question.Until);
        var events = history.Events(span).Where(filter.Accepts);
        if (arguments.Format == AuditFormat.Csv)
        {
            PrintCsv(events, output);
            return;
        }
        var kept = events.ToArray();
        var felt = question.OutagesIn(history, span);
        var summary = AuditSummary.Of(history, question, span, felt, kept, arguments.Now);
        if (arguments.Format == AuditFormat.Json)
        {
            var report = new AuditJsonReport(
                question.Since,
                question.Until,
                history.Applied,
                history.PrunedUpTo,
                [.. history.Gaps()],
                [.. kept],
                summary,
                [.. setAside]
            );
            output.Write($"{JsonSerializer.Serialize(report, AuditJson.Default.AuditJsonReport)}\n");
            return;
        }
        output.Write($"From {Stamp(question.Since)} to {Stamp(question.Until)}\n");
        foreach (var hole in Holes(history, question))
            output.Write($"\n{hole}\n");
        PrintSummary(summary, question, output);
        output.Write("\nIncidents\n");
        output.Write(OutagesReport.Incidents(history, question, arguments.Now, isLongestFirst: false, felt));
        output.Write("\nTimeline\n");
        var groups = new GroupEvents(question.GroupsOf(felt).Select(group => (group, felt.MembersOf(group))));
        var shown = arguments.IsBrief ? [.. groups.Fold(kept).Where(IsMain).TakeLast(BriefMax)] : kept;
        foreach (var line in shown)
        {
            output.Write(
                arguments.IsBrief
                    ? $"{Stamp(line.At)}  {question.Names.In(line.Reason)}\n"
                    : $"{EventSentence.Of(line, TimeText.Exact(line.At))}\n"
            );
        }
        if (shown.Length < kept.Length)
            output.Write($"These are the newest main events; --verbose shows all {kept.Length}.\n");
        if (kept.Length == 0)
            output.Write("Nothing was committed in this time.\n");
        foreach (var log in setAside)
            output.Write($"\n{log}\n");
    }

    /// <summary>Gaps that the reader has to know of to judge the report.</summary>
    public static IEnumerable<string> Holes(AuditQueries history, AuditQuestion question)
    {
        foreach (var gap in history.Gaps().Where(g => g.Noticed >= question.Since))
            yield return $"Gap: entries {gap.From} to {gap.To} are missing here ({gap.Why}); "
                + $"noticed {Stamp(gap.Noticed)}.";
        if (history.PrunedUpTo is > 0 and var pruned && history.IndexAt(question.Since) == 0)
            yield return $"Events up to entry {pruned} were deleted (audit_days_to_keep, max_audit_size): "
                + "the list begins after them.";
    }

    public static string Stamp(DateTimeOffset at) =>
        at.ToLocalTime().ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);

    /// <summary>False for the steps between a cause and its result.</summary>
    private static bool IsMain(EventLine line) =>
        line.IsEffective
        && line.Event
            is not (
                "slot.assigned"
                or "slot.revoked"
                or "resource.stopped"
                or "node.fit"
                or "node.unfit"
                or "suspicion.closed"
                or "alert.raised"
                or "alert.sent"
                or "database.list_changed"
                or "database.secured"
            );

    private static void PrintSummary(AuditSummary summary, AuditQuestion question, TextWriter output)
    {
        if (summary.Availability.IsEmpty)
            return;
        output.Write("\nAvailability\n");
        output.Write(
            question.Table(
                [
                    ["RESOURCE", "AVAILABLE", "DOWN", "OUTAGES", "LONGEST", "MOVES", "FAILURES"],
                    .. summary
                        .Groups.Union(summary.Availability)
                        .Select(a =>
                            new[]
                            {
                                a.Slot,
                                a.Availability.ToString("0.000 %", CultureInfo.InvariantCulture),
                                Seconds(a.DownSeconds),
                                $"{a.Outages}",
                                Seconds(a.LongestSeconds),
                                $"{a.OwnerChanges}",
                                $"{a.Failures}",
                            }
                        ),
                ],
                alignsNumbers: true
            )
        );
        foreach (var flapping in summary.FlappingByFaults)
        {
            output.Write(
                $"Flapping: faults moved {question.Names.In(flapping.Slot)} {flapping.Moves} times "
                    + $"from {Stamp(flapping.From)} to {Stamp(flapping.To)}\n"
            );
        }
    }

    public static string Seconds(double seconds) =>
        seconds switch
        {
            0 => "0 s",
            < 100 => string.Create(CultureInfo.InvariantCulture, $"{seconds:0.0##} s"),
            < 3600 => string.Create(CultureInfo.InvariantCulture, $"{seconds / 60:0.#} min"),
            _ => string.Create(CultureInfo.InvariantCulture, $"{seconds / 3600:0.#} h"),
        };

    private static void PrintCsv(IEnumerable<EventLine> events, TextWriter output) =>
        MachineText.WriteCsv(
            output,
            [
                "index",
                "ordinal",
                "term",
                "at",
                "actor",
                "event",
                "node",
                "resource",
                "slot",
                "token",
                "detail",
                "reason",
                "is_effective",
            ],
            events.Select(e =>
                new object?[]
                {
                    e.Index,
                    e.Ordinal,
                    e.Term,
                    e.At,
                    e.Actor,
                    e.Event,
                    e.Node,
                    e.Resource,
                    e.Slot,
                    e.Token,
                    e.Detail,
                    e.Reason,
                    e.IsEffective,
                }
            )
        );
}
