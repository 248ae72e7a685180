using System.Text.RegularExpressions;

namespace Drcm.Node.Replicas.Postgres.Restores;

/// <summary>The shell text with which a site calls pgBackRest, without a subcommand. It may contain secrets.</summary>
/// <param name="Program">The program, with all that precedes it, such as <c>nice</c> or variables.</param>
/// <param name="Options">The options that name the stanza and its repositories.</param>
internal sealed partial record PgBackRestCommand(string Program, string Options)
{
    private const string Push = "archive-push";

    /// <summary>Prefixes of the options that name the repository. The other options of <c>archive-push</c> are not
    /// valid for a restore.</summary>
    private static readonly string[] RepositoryOptions =
    [
        "--stanza",
        "--config",
        "--repo",
        "--cmd-ssh",
        "--no-config",
        "--no-repo",
    ];

    /// <summary>The options of <c>timeout</c> and <c>flock</c> whose value is the next word.</summary>
    private static readonly string[] LimitOptions =
    [
        "-k",
        "-s",
        "-w",
        "-E",
        "--kill-after",
        "--signal",
        "--wait",
        "--timeout",
        "--conflict-exit-code",
    ];

    /// <summary>Takes the value of the option <c>pgbackrest</c> in cm.cfg as it is.</summary>
    public static PgBackRestCommand OfOption(string text)
    {
        var at = Token().Matches(text).FirstOrDefault(word => NamesRepository(word.Value))?.Index ?? text.Length;
        return new PgBackRestCommand(text[..at].Trim(), text[at..].Trim());
    }

    /// <summary>Finds the call in an <c>archive_command</c>. Of the commands before it, only those that set variables
    /// are kept, because the others may archive a file.</summary>
    /// <returns>Null: the text shows no call of pgBackRest.</returns>
    public static PgBackRestCommand? OfArchiveCommand(string text)
    {
        var setup = new StringBuilder();
        foreach (var words in SimpleCommands(text.Replace("%%", "%", StringComparison.Ordinal)))
        {
            if (words is ["." or "export" or "set", ..])
                setup.AppendJoin(' ', words).Append("; ");
            // A folder or an account may have the same name, but no option follows it.
            var at = Enumerable
                .Range(0, Math.Max(0, Array.IndexOf(words, Push)))
                .FirstOrDefault(i => NameOf(words[i]) == "pgbackrest" && words[i + 1] is Push or ['-', '-', _, ..], -1);
            if (at < 0)
                continue;
            var options = words.Where((word, i) => i > at && (NamesRepository(word) || IsValue(words[i - 1], word)));
            setup.AppendJoin(' ', WithoutLimits(words[..at]).Append(words[at]));
            return new PgBackRestCommand(setup.ToString(), string.Join(' ', options));
        }
        return null;
    }

    private static string NameOf(string word) => Path.GetFileName(word.Trim('"', '\''));

    private static bool NamesRepository(string word) =>
        RepositoryOptions.Any(name => word.TrimStart('"', '\'').StartsWith(name, StringComparison.Ordinal));

    private static bool IsValue(string option, string word) =>
        NamesRepository(option)
        && !option.Contains('=', StringComparison.Ordinal)
        && word.Trim('"', '\'') is not (Push or ['-' or '%', ..]);

    /// <summary>Leaves out <c>timeout</c> and <c>flock</c>, each with its options and its operand. They are meant for
    /// one WAL file: the first would end a restore, and the second would stop the archiver meanwhile.</summary>
    private static IEnumerable<string> WithoutLimits(string[] prefix)
    {
        var at = 0;
        while (at < prefix.Length)
        {
            var word = prefix[at++];
            if (NameOf(word) is not ("timeout" or "flock"))
            {
                yield return word;
                continue;
            }
            while (at < prefix.Length && prefix[at].StartsWith('-'))
                at += LimitOptions.Contains(prefix[at]) && (NameOf(word), prefix[at]) is not ("flock", "-s") ? 2 : 1;
            at++;
        }
    }

    /// <summary>Splits shell text at its operators. The words keep their quotes.</summary>
    private static IEnumerable<string[]> SimpleCommands(string text)
    {
        var words = new List<string>();
        foreach (var token in Token().Matches(text).Select(m => m.Value).TakeWhile(t => t[0] != '#').Append(";"))
        {
            if (token is ";" or "&" or "|" or "(" or ")")
            {
                yield return [.. words.SkipWhile(word => word is "if" or "then" or "else" or "do" or "!" or "{")];
                words.Clear();
            }
            else
                words.Add(token);
        }
    }

    /// <summary>A word of the shell, or one character of an operator.</summary>
    [GeneratedRegex(
        """('[^']*'|"(\\.|[^"\\])*"|`[^`]*`|\$\([^()]*\)|\\.|[^\s;&|()])+|\S""",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Token();
}
