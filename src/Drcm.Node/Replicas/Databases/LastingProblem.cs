namespace Drcm.Node.Replicas.Databases;

/// <summary>During a takeover, connections fail and are tried again. People hear only of what lasts.</summary>
internal sealed class LastingProblem(TimeProvider time)
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private long _fineAt = time.GetTimestamp();
    private (string? Text, long Since) _seen;

    /// <summary>Null: there is none. Each new text is an event in the log, so it replaces another only when it has
    /// lasted itself, and differs in more than figures.</summary>
    public string? Text { get; private set; }

    /// <summary>It has been told for a while. Its cause may be repaired, and the attempt that shows this still under
    /// way.</summary>
    public bool IsOld => Text is not null && time.GetElapsedTime(_fineAt) >= 2 * Timeout;

    /// <returns>Whether <see cref="Text"/> has changed.</returns>
    public bool See(string? problem)
    {
        if (problem != _seen.Text)
            _seen = (problem, time.GetTimestamp());
        if (problem is null)
            _fineAt = time.GetTimestamp();
        else if (time.GetElapsedTime(Text is null ? _fineAt : _seen.Since) < Timeout)
            return false;
        if (WithoutFigures(problem) == WithoutFigures(Text))
            return false;
        Text = problem;
        return true;
    }

    private static string? WithoutFigures(string? text) =>
        text is null ? null : string.Concat(text.Where(c => !char.IsDigit(c)));
}
