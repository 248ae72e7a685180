using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.History;

/// <summary>Turns committed events into <see cref="EventLine"/>s.</summary>
public static class EventLines
{
    /// <summary>Name of the line that replaces events which are no longer available; no event of the log uses
    /// it.</summary>
    public const string GapName = "history.gap";

    /// <summary>The line that replaces the events after <paramref name="after"/> up to <paramref name="upTo"/>. Only a
    /// snapshot has their result.</summary>
    /// <param name="state">The state in the snapshot.</param>
    public static EventLine Gap(LogIndex after, LogIndex upTo, Term term, ClusterState state) =>
        new(
            upTo.Value,
            0,
            term.Value,
            NewestTime(state),
            "log",
            GapName,
            null,
            null,
            null,
            null,
            null,
            after == LogIndex.None
                ? $"events up to index {upTo} are in the snapshot: this node's history begins after it"
                : $"events after index {after} up to {upTo} are in the snapshot: this node has not got them",
            IsEffective: true
        );

    public static EventLine Of(
        LogIndex index,
        int ordinal,
        Term term,
        EventBatch batch,
        ReasonedEvent reasoned,
        bool isEffective
    )
    {
        var subject = reasoned.Event.Type.About(reasoned.Event, index);
        return new EventLine(
            index.Value,
            ordinal,
            term.Value,
            batch.At,
            batch.Actor,
            reasoned.Event.Type.Name,
            subject.Node?.Value,
            (subject.Slot?.Resource ?? subject.Resource)?.ToString(),
            subject.Slot?.ToString(),
            subject.Token,
            // Earlier releases stored these texts with their secrets.
            Secrets.Shown(subject.Detail),
            Secrets.Shown(reasoned.Reason),
            isEffective
        );
    }

    /// <summary>The best estimate for the time of a snapshot: the newest change of a node or slot in it.</summary>
    private static DateTimeOffset NewestTime(ClusterState state) =>
        state.Nodes.Values.Select(n => n.Since).Concat(state.Slots.Values.Select(s => s.Since)).DefaultIfEmpty().Max();
}

/// <summary>Formats an event as one line for people, in the same way for <c>drcm events</c> and <c>drcm log
/// inspect</c>.</summary>
public static class EventSentence
{
    /// <summary>Longest stored name of an event, so that reasons line up.</summary>
    private const int NameWidth = 20;

    /// <param name="time">Time stamp of the event, formatted for the reader.</param>
    /// <param name="isVerbose">With incarnations and rounds, for those who inspect the log.</param>
    public static string Of(EventLine line, string time, bool isVerbose = false)
    {
        var subject = string.Join(" ", new[] { line.Slot ?? line.Resource, line.Node }.Where(part => part is not null));
        var name = line.Event.PadRight(NameWidth);
        var stale = line.IsEffective ? "" : "[no effect] ";
        var isInner =
            !isVerbose && (line.Event == NodeEventTypes.NodeStarted.Name || line.Event == NodeEventTypes.NodeDown.Name);
        // Many reasons already quote the detail.
        var detail =
            isInner || line.Detail is null || line.Reason.Contains(line.Detail, StringComparison.Ordinal)
                ? ""
                : $" ({line.Detail})";
        var about = subject.Length > 0 ? $"{subject}: " : "";
        return $"{line.Index, 6}  {time}  {name} {about}{stale}{line.Reason}{detail}";
    }
}
