using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.AuditTool;

/// <summary><c>drcm audit --at</c>: the owner of each resource at a given time.</summary>
internal static class AtReport
{
    public static void Print(AuditQueries history, AuditQuestion question, AuditArguments arguments, TextWriter output)
    {
        var at = arguments.At!.Value;
        var index = history.IndexAt(at);
        var next = history.IndexAfter(index);
        var felt = new Outages(history, AuditSpan.All);
        var isInGap = history.Gaps().Any(g => g.To > index && (next == 0 || g.From < next));
        var owners = history
            .Slots()
            .Select(s => OwnerAt.Of(history, felt, s, index))
            .OfType<OwnerAt>()
            .Where(o =>
                question.IsAbout(o.Slot)
                || (question.Node is { } node && o.Owner == node && (question with { Node = null }).IsAbout(o.Slot))
            )
            .ToArray();
        if (
            MachineText.TryWriteReport(
                arguments.Format,
                output,
                new AuditJsonAt(at, index, isInGap, [.. owners]),
                AuditJson.Default.AuditJsonAt,
                ["slot", "owner", "is_running", "since", "index", "cause", "why"],
                owners.Select(o => new object?[] { o.Slot, o.Owner, o.IsRunning, o.Since, o.Index, o.Cause, o.Why })
            )
        )
            return;
        output.Write($"At {TimelineReport.Stamp(at)}, after entry {index}\n\n");
        if (isInGap)
            output.Write("This moment may be in a gap of the history; the state before the gap is shown.\n\n");
        if (owners.Length == 0)
            output.Write(index == 0 ? "The history does not go back that far.\n" : "There was no such resource.\n");
        else
        {
            output.Write(
                question.Table(
                    [
                        ["RESOURCE", "OWNER", "RUNNING", "SINCE", "CAUSE", "WHY"],
                        .. owners.Select(o =>
                            new[]
                            {
                                o.Slot,
                                o.Owner ?? "nobody",
                                o.IsRunning ? "yes" : "no",
                                TimelineReport.Stamp(o.Since),
                                o.Cause.Replace('_', ' '),
                                o.Why,
                            }
                        ),
                    ],
                    alignsNumbers: true
                )
            );
        }
    }
}
