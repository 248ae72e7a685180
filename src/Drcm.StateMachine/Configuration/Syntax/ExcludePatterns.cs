using System.Text.RegularExpressions;

namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>The patterns of rsync in the value of <c>exclude</c>. No shell reads that value, but people quote as for
/// one. If quotes can be read in several ways, all readings count, because a push overwrites what is not excluded. Any
/// other syntax of a shell or of a list is refused.</summary>
/// <remarks>The value is stored as it was typed, so that all releases agree on the stored text.</remarks>
internal static partial class ExcludePatterns
{
    private static readonly char[] Blanks = [' ', '\t'];
    private static readonly char[] Separators = [.. Blanks, ','];
    private static readonly char[] Quotes = ['\'', '"', '\u2018', '\u2019', '\u201C', '\u201D', '\u201E'];

    /// <summary>All readings. A word also counts as it was typed, because a quote may be part of a name.</summary>
    public static IEnumerable<string> Of(string value) =>
        value
            .Split(Blanks, StringSplitOptions.RemoveEmptyEntries)
            .Concat(WordsOf(value).SelectMany(word => PartsOf(word).Prepend(word)))
            .Where(pattern => pattern.Length > 0)
            .Distinct(StringComparer.Ordinal);

    /// <summary>The first word that has the syntax of something else than a pattern; null: there is none.</summary>
    public static string? ForeignWord(string value) =>
        value.Split(Blanks).Concat(WordsOf(value)).FirstOrDefault(word => Foreign().IsMatch(word));

    /// <summary>The patterns that probably exclude more or less than their author expects.</summary>
    /// <param name="directory">The replicated directory, without a slash at its end.</param>
    public static IEnumerable<(string What, string Remedy)> Doubts(string value, string directory)
    {
        foreach (var word in WordsOf(value))
        {
            if (word.IndexOfAny(Separators) >= 0)
            {
                var parts = string.Concat(PartsOf(word).Select(part => $", {Diagnostic.Shown(part)}"));
                yield return (
                    $"{Diagnostic.Shown(word)} in exclude may be one pattern or several, so all of these are excluded: "
                        + $"{Diagnostic.Shown(word)}{parts}",
                    "separate patterns by blanks outside of quotes, and write ? for a blank or a comma in a name"
                );
            }
            foreach (var part in PartsOf(word))
            {
                if (WhyNoMatch(part, directory) is { } doubt)
                    yield return doubt;
            }
        }
    }

    private static (string What, string Remedy)? WhyNoMatch(string pattern, string directory)
    {
        var shown = Diagnostic.Shown(pattern);
        if (pattern.StartsWith($"{directory}/", StringComparison.Ordinal) && pattern.Length > directory.Length + 1)
        {
            return (
                $"{shown} in exclude does not match that path, because / stands for {directory}",
                $"write {Diagnostic.Shown(pattern[directory.Length..])}"
            );
        }
        return pattern.Contains("//", StringComparison.Ordinal) || pattern.Split('/').Any(name => name is "." or "..")
            ? ($"{shown} in exclude matches nothing", $"leave out ., .. and //; write /NAME for {directory}/NAME")
            : null;
    }

    /// <summary>The words as a shell splits them. A backslash stays for rsync, unless it escapes a blank.</summary>
    private static IEnumerable<string> WordsOf(string value) =>
        Word().Matches(value).Select(word => Quoting().Replace(word.Value, "${text}"));

    /// <summary>The word read as a list. Nobody lists mere wildcards, as in <c>'Copy of *.*'</c>: they would exclude
    /// nearly everything.</summary>
    private static IEnumerable<string> PartsOf(string word) =>
        word.Split(Separators)
            .Concat(WordsOf(word))
            .Select(part => part.Trim(Quotes))
            .Where(part => part == word || part.AsSpan().ContainsAnyExcept("*?./"))
            .Distinct(StringComparer.Ordinal);

    /// <summary>An option, a list in braces or brackets, a separator of other tools, a home directory, or a variable.
    /// </summary>
    [GeneratedRegex("""^--|^exclude=|[{}]|^\[['"]|[;|]|^~/|^\$\w+/.""", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Foreign();

    [GeneratedRegex("""('[^']*'|"[^"]*"|\\.|[^ \t])+""", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Word();

    [GeneratedRegex("""'(?<text>[^']*)'|"(?<text>[^"]*)"|\\(?<text> )""", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Quoting();
}
