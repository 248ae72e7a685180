using System.Text.RegularExpressions;

namespace Drcm.Node.Replicas.Databases;

/// <summary>Debounces a problem of this node's database server for <c>LocalReplica</c>, which polls it: reports it only
/// after it has lasted for <see cref="Timeout"/>. During a takeover, connections fail and are retried, which should
/// alarm nobody.</summary>
internal sealed partial class LastingProblem(TimeProvider time)
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private long _fineAt = time.GetTimestamp();
    private (string? Text, long Since) _seen;

    /// <summary>The problem to report; null: there is none. Each new text is an event in the cluster log, so it
    /// replaces another only when it has lasted itself, and differs in more than numbers.</summary>
    public string? Text { get; private set; }

    /// <summary>Whether there has been a problem for twice the timeout. Its cause may have been repaired since the last
    /// retry. A start of the primary (<c>PrimaryWork</c>) therefore gives an old problem one more timeout to clear,
    /// whereas a recent problem fails the start at once.</summary>
    public bool IsOld => Text is not null && time.GetElapsedTime(_fineAt) >= 2 * Timeout;

    /// <summary>Records the problem that a poll has found, or null for none.</summary>
    /// <returns>Whether <see cref="Text"/> has changed.</returns>
    public bool See(string? problem)
    {
        var wording = WithoutNumbers(problem);
        if (wording != _seen.Text)
            _seen = (wording, time.GetTimestamp());
        if (problem is null)
            _fineAt = time.GetTimestamp();
        else if (time.GetElapsedTime(Text is null ? _fineAt : _seen.Since) < Timeout)
            return false;
        if (wording == WithoutNumbers(Text))
            return false;
        Text = problem;
        return true;
    }

    private static string? WithoutNumbers(string? text) =>
        text is null ? null : NameOrNumber().Replace(text, "${name}");

    /// <summary>The digits of a name, such as <c>n2</c> or <c>db-2</c>, are no number. Those of a timestamp in the name
    /// of a folder are.</summary>
    [GeneratedRegex(
        @"(?<name>[a-z]-?[0-9]{1,3}\b)|[0-9]+",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex NameOrNumber();
}
