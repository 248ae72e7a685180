using System.Text.RegularExpressions;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Joins the lines that pcs has wrapped because a terminal was attached, also if its output went to a file. It
/// cuts long words at the width of the terminal, such as the numbers of outlets in <c>pcmk_host_map</c>.</summary>
internal static partial class PcsWrapping
{
    /// <summary>pcs indents what continues a line by four, and what is below a line by two.</summary>
    private const int ContinuedStep = 4;
    private const int BelowStep = 2;

    /// <exception cref="FormatException">A line was cut by something else, and cannot be joined. The message contains
    /// the line.</exception>
    public static string Undo(string text)
    {
        var printed = text.Split('\n').Select(l => l.TrimEnd()).ToArray();
        var lines = Indented(printed);
        var continued = Continued(lines).ToHashSet();
        var width = continued.Select(c => printed[c - 1].Length).DefaultIfEmpty().Max();
        var joined = new List<string>();
        for (var i = 0; i < lines.Length; i++)
        {
            if (!continued.Contains(i))
                joined.Add(lines[i]);
            else
                joined[^1] += $"{(IsCut(printed[i - 1], printed[i], width) ? "" : " ")}{lines[i].TrimStart()}";
        }
        return string.Join('\n', joined);
    }

    private static int Indent(string line) => line.Length - line.TrimStart().Length;

    /// <summary>The lines with the indentation that pcs drops if a word only fits without it.</summary>
    private static string[] Indented(string[] printed)
    {
        var lines = printed.ToArray();
        for (var i = 1; i < lines.Length; i++)
        {
            if (
                Indent(lines[i - 1]) == 0
                || Indent(printed[i]) > 0
                || printed[i].Length == 0
                || Heading().IsMatch(printed[i])
            )
                continue;
            // Whatever else cuts lines leaves rests that are no longer than the line before them.
            if (printed[i].Length <= printed[i - 1].Length || !Setting().IsMatch(printed[i]))
                throw new FormatException(
                    $"line {i + 1}: it is the rest of a line that was cut; write the output "
                        + "into a file: pcs config >pcs.txt 2>&1"
                );
            var step = lines[i - 1].Contains('=') ? 0 : BelowStep;
            lines[i] = new string(' ', Indent(lines[i - 1]) + step) + printed[i];
        }
        return lines;
    }

    /// <summary>Numbers of the lines that continue the one before them.</summary>
    private static IEnumerable<int> Continued(string[] lines)
    {
        var first = 0;
        for (var i = 1; i < lines.Length; i++)
        {
            var isBelow = lines[i].Length > 0 && lines[i - 1].Length > 0 && Indent(lines[first]) > 0;
            if (isBelow && Indent(lines[i]) == Indent(lines[first]) + ContinuedStep)
                yield return i;
            else
                first = i;
        }
    }

    /// <summary>True if a word goes on in the next line: after a hyphen in it, or because it was longer than a line.
    /// Only a full line can end in such a word.</summary>
    private static bool IsCut(string line, string next, int width)
    {
        if (line.EndsWith('-'))
            return !line.EndsWith(" -", StringComparison.Ordinal);
        var (word, rest) = (line[(line.LastIndexOf(' ') + 1)..], next.TrimStart().Split(' ')[0]);
        var isWhole = word.EndsWith('\'') || word.EndsWith('"') || rest.StartsWith('(');
        return !isWhole && line.Length == width && word.Length + rest.Length > width - Indent(next);
    }

    [GeneratedRegex(@"^[A-Z][A-Za-z/ ]*:( \S+)*$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex Heading();

    [GeneratedRegex(@"^[\w.-]+=\S", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex Setting();
}
