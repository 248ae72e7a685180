namespace Drcm.Node.Replicas.Databases;

/// <summary>During a takeover, connections fail and are tried again. People hear only of what lasts.</summary>
internal sealed class LastingProblem(TimeProvider time)
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private long _fineAt = time.GetTimestamp();
    private (string Text, long Since) _seen = ("", 0);

    /// <summary>Empty: there is none. Each new text is an event in the log, so it replaces another only when it has lasted itself, and differs in more than figures.</summary>
    public string Text { get; private set; } = "";

    /// <returns>Whether <see cref="Text"/> has changed.</returns>
    public bool See(string problem)
    {
        if (problem != _seen.Text) _seen = (problem, time.GetTimestamp());
        if (problem.Length == 0) _fineAt = time.GetTimestamp();
        else if (time.GetElapsedTime(Text.Length == 0 ? _fineAt : _seen.Since) < Patience) return false;
        if (problem.Where(c => !char.IsDigit(c)).SequenceEqual(Text.Where(c => !char.IsDigit(c)))) return false;
        Text = problem;
        return true;
    }
}
