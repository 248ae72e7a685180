using System.Security.Cryptography;
using Drcm.Node.Host.Files;
using Drcm.StateMachine;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>Records which lines of a crontab missed runs, and whether the catch-up has begun: two files in the run
/// directory, each with the token that it applies to. The beginning is recorded before the first run, so that a daemon
/// that ends in the middle does not run the lines again: at most once.</summary>
internal static class CatchUpRecord
{
    /// <summary>Records the lines that <c>cron.missed</c> will report. Does nothing if a catch-up has already
    /// begun.</summary>
    /// <param name="template">The crontab that the line numbers refer to, one character for each byte.</param>
    public static void Owe(
        string runDir,
        ResourceId resource,
        LogIndex token,
        ImmutableArray<int> lines,
        string template
    )
    {
        if (BegunAt(runDir, resource) >= token)
            return;
        RunFile.Replace(runDir, OwedPath(runDir, resource), $"{token} {Digest(template)} {string.Join(',', lines)}\n");
    }

    /// <summary>Whether runs were missed under this token and their catch-up has not begun.</summary>
    public static bool IsOwed(string runDir, ResourceId resource, LogIndex token) =>
        BegunAt(runDir, resource) < token
        && File.Exists(OwedPath(runDir, resource))
        && Number(OwedWords(runDir, resource)[0]) == token.Value;

    /// <summary>Begins the catch-up. True once for each token, and only if runs were missed under it.</summary>
    /// <param name="template">The crontab as it is now.</param>
    /// <param name="lines">Line numbers, ascending.</param>
    /// <param name="whyNot">Why missed runs are not caught up, as one sentence; null: there was nothing to run.</param>
    public static bool TryBegin(
        string runDir,
        ResourceId resource,
        LogIndex token,
        string template,
        out ImmutableArray<int> lines,
        out string? whyNot
    )
    {
        (lines, whyNot) = ([], null);
        if (!IsOwed(runDir, resource, token) || OwedWords(runDir, resource) is not [_, var digest, var listed])
            return false;
        RunFile.Replace(runDir, BegunPath(runDir, resource), $"{token}\n");
        if (digest != Digest(template))
            whyNot = "the template has changed since the runs were missed";
        else
            lines = [.. listed.Split(',').Select(l => (int)Number(l))];
        return whyNot is null;
    }

    private static string[] OwedWords(string runDir, ResourceId resource) =>
        File.ReadAllText(OwedPath(runDir, resource)).TrimEnd('\n').Split(' ');

    private static LogIndex BegunAt(string runDir, ResourceId resource)
    {
        var path = BegunPath(runDir, resource);
        return new LogIndex(File.Exists(path) ? Number(File.ReadAllText(path).TrimEnd('\n')) : 0);
    }

    /// <summary>A number that cannot be read counts as the highest, so that nothing is run.</summary>
    private static long Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : long.MaxValue;

    private static string Digest(string template) =>
        Convert.ToHexString(SHA256.HashData(Encoding.Latin1.GetBytes(template)));

    private static string OwedPath(string runDir, ResourceId resource) =>
        Path.Combine(runDir, "cron", $"{resource.Nickname}.missed");

    private static string BegunPath(string runDir, ResourceId resource) =>
        Path.Combine(runDir, "cron", $"{resource.Nickname}.begun");
}
