namespace Drcm.Node.Replicas.Databases;

/// <summary>Debounces a problem of this node's database server for <c>LocalReplica</c>, which polls it: reports it only
/// after it has lasted for <see cref="Timeout"/>. During a takeover, connections fail and are retried, which should
/// alarm nobody.</summary>
internal sealed class LastingProblem(TimeProvider time)
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private long _fineAt = time.GetTimestamp();
    private (string? Text, long Since) _seen;

    /// <summary>The problem to report; null: there is none. Each new text is an event in the cluster log, so it
    /// replaces another only when it has lasted itself, and differs in more than digits.</summary>
    public string? Text { get; private set; }

    /// <summary>Whether there has been a problem for twice the timeout. Its cause may have been repaired since the last
    /// retry. A start of the primary (<c>PrimaryWork</c>) therefore gives an old problem one more timeout to clear,
    /// whereas a recent problem fails the start at once.</summary>
    public bool IsOld => Text is not null && time.GetElapsedTime(_fineAt) >= 2 * Timeout;

    /// <summary>Records the problem that a poll has found, or null for none.</summary>
    /// <returns>Whether <see cref="Text"/> has changed.</returns>
    public bool See(string? problem)
    {
        if (problem != _seen.Text)
            _seen = (problem, time.GetTimestamp());
        if (problem is null)
            _fineAt = time.GetTimestamp();
        else if (time.GetElapsedTime(Text is null ? _fineAt : _seen.Since) < Timeout)
            return false;
        if (WithoutDigits(problem) == WithoutDigits(Text))
            return false;
        Text = problem;
        return true;
    }

    private static string? WithoutDigits(string? text) =>
        text is null ? null : string.Concat(text.Where(c => !char.IsDigit(c)));
}
