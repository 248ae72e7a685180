namespace Drcm.StateMachine.Views.Protocol;

/// <summary>The part of one node in <c>drcm logs</c>.</summary>
/// <param name="ReadAt">The node's clock before it read its logs; null: it has not read them.</param>
/// <param name="Lines">The newest lines, the oldest first.</param>
/// <param name="IsCut">Earlier lines did not fit.</param>
/// <param name="Notes">What could not be read, and why.</param>
public sealed record NodeLogs(
    DateTimeOffset? ReadAt,
    ImmutableArray<LoggedLine> Lines,
    bool IsCut,
    ImmutableArray<string> Notes
)
{
    /// <summary>Most lines of an answer. A daemon has them in its memory.</summary>
    public const int LinesMax = 1000;

    /// <summary>Most bytes of the lines as JSON, so that they do not occupy a slow link for long.</summary>
    public const int BytesMax = 256 * 1024;

    public static NodeLogs Missing(string why) => new(null, [], false, [$"its logs are missing: {why}"]);
}

/// <summary>A line that a resource or one of its scripts has logged.</summary>
/// <param name="At">By the clock of its node.</param>
/// <param name="Resource"><c>kind:nickname</c>.</param>
/// <param name="Source"><c>script</c>, <c>journal</c> or <c>server</c>.</param>
public sealed record LoggedLine(DateTimeOffset At, string Node, string Resource, string Source, string Text);
