namespace Drcm.Cli.Watching.Excerpts;

/// <summary>What <c>drcm logs</c> has received from one node. Successive requests overlap in time, because a line
/// reaches its log a little after its time. Only the node's own clock counts.</summary>
internal sealed class NodeTail(LogsRequest first)
{
    /// <summary>How late a line may reach its log.</summary>
    private static readonly TimeSpan Overlap = TimeSpan.FromSeconds(10);

    private readonly DateTimeOffset? _since = first.Since;
    private ImmutableArray<LoggedLine> _lines = [];
    private ImmutableArray<string> _notes = [];
    private bool _hasFailed;

    public LogsRequest Next { get; private set; } = first;

    /// <returns>The lines that no earlier answer had. They are marked as cut if there may be a gap.</returns>
    public NodeLogs Take(NodeLogs answer)
    {
        if (answer.ReadAt is not { } readAt)
        {
            var news = _hasFailed ? answer with { Notes = [] } : answer;
            (_hasFailed, Next) = (true, Next with { Since = Next.Since ?? DateTimeOffset.Now });
            return news;
        }
        var known = _lines.CountBy(line => line).ToDictionary();
        var fresh = new List<LoggedLine>();
        foreach (var line in answer.Lines)
        {
            if (known.GetValueOrDefault(line) > 0)
                known[line]--;
            else
                fresh.Add(line);
        }
        ImmutableArray<string> notes = [.. answer.Notes.Except(_notes, StringComparer.Ordinal)];
        (_lines, _notes, _hasFailed) = (answer.Lines, answer.Notes, false);
        Next = Next with { Since = _since > readAt - Overlap ? _since : readAt - Overlap };
        return new(readAt, [.. fresh], answer.IsCut && fresh.Count == answer.Lines.Length, notes);
    }
}
