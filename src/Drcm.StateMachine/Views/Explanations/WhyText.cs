using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.StateMachine.Views.Explanations;

/// <summary>An explanation as lines for people.</summary>
public static class WhyText
{
    /// <param name="time">Formats a time stamp for the reader, including the separator after it.</param>
    /// <param name="clock">Formats a time within a sentence.</param>
    /// <param name="isVerbose">With the names of rules, and with the log index and the name of each event.</param>
    public static IEnumerable<string> Lines(
        Explanation explanation,
        Func<DateTimeOffset, string> time,
        Func<DateTimeOffset, string> clock,
        bool isVerbose = true
    )
    {
        yield return $"{explanation.Now[0]}.";
        foreach (var sentence in explanation.Now.Skip(1))
            yield return $"  {sentence}";
        // A finding that refers to this command says nothing new here.
        var wrong = explanation.Findings.Where(f => f is { Severity: > HealthLevel.Good, SeeWhy: false }).ToArray();
        if (wrong.Length > 0)
            yield return "What is wrong, and what to do:";
        foreach (var finding in wrong)
            yield return $"  {finding.Text}";
        if (!explanation.Wishes.IsEmpty)
            yield return "What operators want:";
        foreach (var wish in explanation.Wishes)
            yield return $"  {wish.What}: {wish.Details(clock)}";
        if (!explanation.Waits.IsEmpty)
            yield return "At this moment:";
        foreach (var sentence in explanation.Waits)
            yield return $"  {sentence}";
        if (!explanation.Nodes.IsEmpty)
            yield return "Where it may run:";
        var width = explanation.Nodes.Select(n => n.Node.Length).DefaultIfEmpty(0).Max();
        foreach (var node in explanation.Nodes)
        {
            var rule = isVerbose ? $"{node.Rule, -11}  " : "";
            yield return $"  {node.Node.PadRight(width)}  {node.Role, -6}  {rule}{node.Sentence}";
        }
        if (!explanation.Checks.IsEmpty)
            yield return "Its checks:";
        foreach (var check in explanation.Checks)
            yield return $"  {check}";
        yield return explanation.Nodes.IsEmpty ? "What would change it:" : "What would move it:";
        foreach (var sentence in explanation.Changes)
            yield return $"  {sentence}";
        if (!explanation.Chain.IsEmpty)
            yield return "How it came to this:";
        foreach (var line in explanation.Chain)
        {
            if (isVerbose)
                yield return $"  {line.Index, 6}  {time(line.At)}{line.Event}: {line.Reason}";
            else if (!explanation.Chain.Any(next => Replaces(next, line)))
                yield return $"  {time(line.At)}{line.Reason}";
        }
    }

    /// <summary>Whether one entry ends a finding only to record it again with a new reason.</summary>
    private static bool Replaces(EventLine next, EventLine line) =>
        (line.Event, next.Event) is ("node.fit", "node.unfit")
        && (line.Index, line.Node, line.Detail) == (next.Index, next.Node, next.Detail);
}
