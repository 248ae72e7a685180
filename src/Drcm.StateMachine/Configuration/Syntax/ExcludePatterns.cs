using System.Text.RegularExpressions;

namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>The patterns of rsync in the value of <c>exclude</c>. A push overwrites what is not excluded, and never
/// copies what is. So only plain patterns, with or without quotes, pass without a finding, and drcm does not guess
/// what another syntax means.</summary>
/// <remarks>The value is stored as it was typed, so that all releases agree on the stored text.</remarks>
internal static partial class ExcludePatterns
{
    private const string Advice =
        "separate patterns by blanks, as in exclude=/cache/ '*.tmp', and write ? for a blank "
        + "or a special character in a name";

    private static readonly char[] Blanks = [' ', '\t'];
    private static readonly char[] Separators = [.. Blanks, ','];
    private static readonly char[] Quotes = ['\'', '"'];

    /// <summary>The patterns for a push. Each word also counts as it was typed, as before feature level 6, because a
    /// quote may be part of a name.</summary>
    public static IEnumerable<string> Of(string value) =>
        value
            .Split(Blanks, StringSplitOptions.RemoveEmptyEntries)
            .Concat(WordsOf(value).SelectMany(word => NamesIn(word).Prepend(word)))
            .Where(pattern => pattern.Length > 0)
            .Distinct(StringComparer.Ordinal);

    /// <summary>The errors and warnings for words that are not plain patterns, or that cannot match.</summary>
    /// <param name="directory">The replicated directory, without a slash at its end.</param>
    public static IEnumerable<(Severity Severity, string What, string Remedy)> Faults(string value, string directory)
    {
        foreach (var word in WordsOf(value).Where(word => word.Length > 0))
        {
            var shown = $"{Diagnostic.Shown(word)} in exclude";
            if (Foreign().IsMatch(word))
                yield return (Severity.Error, $"{shown} is no pattern of rsync, and no shell reads it", Advice);
            else if (word.IndexOfAny(Separators) >= 0)
                yield return (Severity.Error, $"{shown} may be one pattern or several", BothCorrections(word));
            else if (WhyDoubtful(word, directory) is var (why, remedy))
                yield return (Severity.Warning, $"{shown} {why}", remedy);
        }
    }

    private static string BothCorrections(string word) =>
        $"for one name, write {Diagnostic.Shown(string.Join('?', word.Split(Separators)))}; "
        + "for several, write them with blanks between them, and no quotes around the list. Write ? for an apostrophe";

    private static (string Why, string Remedy)? WhyDoubtful(string pattern, string directory)
    {
        if (pattern.StartsWith($"{directory}/", StringComparison.Ordinal) && pattern.Length > directory.Length + 1)
        {
            return (
                $"does not match that path, because / stands for {directory}",
                $"write {Diagnostic.Shown(pattern[directory.Length..])}"
            );
        }
        if (pattern.Contains("//", StringComparison.Ordinal) || pattern.Split('/').Any(name => name is "." or ".."))
            return ("matches nothing", $"leave out ., .. and //; write /NAME for {directory}/NAME");
        if (pattern.TrimStart('/') is "*" or "**" or "*.*")
            return ("matches nearly every file", Advice);
        return Special().Match(pattern) is { Success: true, Groups: [_, { Value: var special }] }
            ? ($"matches only names with {special} in them", Advice)
            : null;
    }

    /// <summary>The words as a shell splits them. A backslash stays for rsync, unless it escapes a blank.</summary>
    private static IEnumerable<string> WordsOf(string value) =>
        Word().Matches(WithPlainQuotes(value)).Select(word => Quoting().Replace(word.Value, "${text}").Trim(Quotes));

    private static string WithPlainQuotes(string value) =>
        string.Concat(
            value.Select(c =>
                c is '\u2018' or '\u2019' ? '\''
                : c is '\u201C' or '\u201D' or '\u201E' ? '"'
                : c
            )
        );

    /// <summary>A row that is in force may have a list in one pair of quotes. Its names without wildcards count too.
    /// The others do not: <c>'Copy of *.html'</c> would stop the copying of all pages.</summary>
    private static IEnumerable<string> NamesIn(string word) =>
        word.Split(Separators).Select(part => part.Trim(Quotes)).Where(part => !part.AsSpan().ContainsAny("*?["));

    [GeneratedRegex("""('[^']*'|"[^"]*"|\\.|[^ \t])+""", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Word();

    [GeneratedRegex("""'(?<text>[^']*)'|"(?<text>[^"]*)"|\\(?<text> )""", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Quoting();

    /// <summary>An option, braces, a separator of other tools, a home directory, or a variable.</summary>
    [GeneratedRegex(@"^--|^exclude=|[{};|]|^~/|^\$\w+(/|$)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Foreign();

    /// <summary>The first character that is no wildcard, and unusual in a name.</summary>
    [GeneratedRegex(@"^(?>(\[[^\]]+\]|[\w*?/.~#=+%@-])*)(?<special>.)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Special();
}
