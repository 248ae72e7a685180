using System.Text.RegularExpressions;

namespace Drcm.Cli.Migration.Import.Common;

/// <summary>Finds the check that asks the same as a command whose exit code was the answer. A check that starts no
/// program costs less, and learns of the end of a process at once.</summary>
internal static partial class CommandCheck
{
    /// <summary>Options of curl that change nothing about the answer, or say what a check does as well.</summary>
    private static readonly string[] OfCurl = ["--silent", "--show-error", "--fail", "--insecure"];

    /// <summary>Options of curl that a value follows.</summary>
    private static readonly string[] WithValue = ["--output", "--max-time", "--connect-timeout", "-o", "-m"];

    /// <summary>The second column of a row of <c>[CM_CHECKS]</c>.</summary>
    public static string Of(string command)
    {
        var plain = Ending().Replace(command.Trim(), "");
        if (Port().Match(plain) is { Success: true } port)
            return Tcp(port.Groups["host"].Value, port.Groups["port"].Value);
        if (!ShellWords.TrySplit(plain, out var words, out _) || words.IsEmpty || Operator().IsMatch(plain))
            return Shell(command);
        if (BuiltIn(words) is { } check && CheckTarget.Parse(check) is not null)
            return check;
        if (Operator().IsMatch(command))
            return Shell(command);
        return command.StartsWith('/') ? command : $"/usr/bin/env {command}";
    }

    private static string Shell(string command) =>
        $"/bin/{(OfBash().IsMatch(command) ? "bash" : "sh")} -c {ShellWords.Quoted(command)}";

    private static string Tcp(string host, string port) =>
        host.Contains(':', StringComparison.Ordinal) ? $"tcp [{host}]:{port}" : $"tcp {host}:{port}";

    /// <summary>Null: it is a pattern, or a path. A path means one program of that name, such as one of several
    /// java.</summary>
    private static string? Process(string name) =>
        name.All(c => char.IsAsciiLetterOrDigit(c) || "._-".Contains(c, StringComparison.Ordinal))
            ? $"process {name}"
            : null;

    /// <summary>Null: only the program knows what it asks.</summary>
    private static string? BuiltIn(ImmutableArray<string> words)
    {
        var options = words.Skip(1).Where(w => w.StartsWith('-')).ToArray();
        var others = words.Skip(1).Where(w => !w.StartsWith('-')).ToArray();
        var letters = string.Concat(options);
        return (Path.GetFileName(words[0]), options, others) switch
        {
            ("killall", ["-0"], [var process]) => Process(process),
            ("pidof", [], [var process]) => Process(process),
            // Without -x, pgrep also finds a part of a name: redis in redis-server.
            ("pgrep", ["-x"] or ["--exact"], [var process]) => Process(process),
            ("systemctl", [] or ["-q"] or ["--quiet"], ["is-active" or "status", var unit]) => $"service {unit}",
            ("service", [], [var unit, "status"]) => $"service {unit}",
            ("test", ["-e" or "-f"], [var path]) => $"file {path}",
            ("[", ["-e" or "-f"], [var path, "]"]) => $"file {path}",
            ("nc" or "ncat", _, [.., var host, var port]) when letters.Contains('z') && !letters.Contains('u') => Tcp(
                host,
                port
            ),
            ("curl", _, _) => Url(words),
            _ => null,
        };
    }

    /// <summary>The URL that curl asks; null: a check would ask in another way. Without <c>--fail</c>, curl accepts
    /// error pages, and without <c>--insecure</c>, it checks certificates.</summary>
    private static string? Url(ImmutableArray<string> words)
    {
        var (url, letters) = ("", "");
        for (var i = 1; i < words.Length; i++)
        {
            var word = words[i];
            if (OfCurl.Contains(word))
                letters += word == "--insecure" ? 'k' : word[2];
            else if (WithValue.Contains(word))
                i++;
            else if (ShortOptions().IsMatch(word))
            {
                letters += word;
                if (word.EndsWith('o'))
                    i++;
            }
            else if (url.Length == 0 && !word.StartsWith('-'))
                url = word;
            else
                return null;
        }
        var isUnchecked = letters.Contains('k') || url.StartsWith("http://", StringComparison.Ordinal);
        return isUnchecked && letters.Contains('f') ? url : null;
    }

    /// <summary>What follows a command without changing its answer.</summary>
    [GeneratedRegex(
        @"(\s*[12&]?>+\s*(/dev/null|&1))*(\s*(&&\s*exit 0\s*)?\|\|\s*exit 1)?;?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Ending();

    /// <summary>A shell opens a port: <c>&lt;/dev/tcp/127.0.0.1/80</c>.</summary>
    [GeneratedRegex(
        @"^((\S*/)?(ba)?sh -c )?['""(]*(echo|:|true|exec \d)?\s*<?>?\s*/dev/tcp/(?<host>[^/\s]+)/(?<port>\d+)[)'""]*$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Port();

    /// <summary>Something that only a shell understands.</summary>
    [GeneratedRegex(
        @"(^|\s)(\|\|?|&&|[12&]?>|<|!|\[\[)|[;&]\s|\$\(|`",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Operator();

    [GeneratedRegex(@"\[\[|/dev/tcp/", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex OfBash();

    [GeneratedRegex("^-[fsSk]+o?$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex ShortOptions();
}
