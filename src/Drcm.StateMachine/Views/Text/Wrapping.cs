namespace Drcm.StateMachine.Views.Text;

/// <summary>Breaks lines between words, for a terminal. A word that is too long is never broken.</summary>
public static class Wrapping
{
    /// <summary>If the last column of a table has less room than this, its text stands below its row.</summary>
    private const int ColumnMin = 36;

    /// <summary>A command stays on one line up to this length, so that it can be copied.</summary>
    private const int CommandMax = 50;

    /// <summary>Wraps each line that is too long. It continues below its last column, or indented.</summary>
    /// <param name="width">Columns of the terminal; 0: unknown, so nothing is wrapped.</param>
    public static string Of(string text, int width) =>
        width <= 0
            ? text
            : string.Join('\n', text.Split('\n').Select(line => line.Length <= width ? line : Line(line, width)));

    /// <summary>One paragraph, without a final line break.</summary>
    /// <param name="first">What stands before the first line.</param>
    /// <param name="indent">Blanks before the other lines.</param>
    /// <param name="width">As for <see cref="Of"/>.</param>
    public static string Fill(string first, string text, int indent, int width)
    {
        var (filled, used, isEmpty) = (new StringBuilder(first), first.Length, true);
        foreach (var word in Words(text))
        {
            var isFull = !isEmpty && width > 0 && used + 1 + word.Length > width;
            if (isFull)
                filled.Append('\n').Append(' ', indent);
            else if (!isEmpty)
                filled.Append(' ');
            used =
                (
                    isFull ? indent
                    : isEmpty ? used
                    : used + 1
                ) + word.Length;
            filled.Append(word);
            isEmpty = false;
        }

        return filled.ToString();
    }

    private static string Line(string line, int width)
    {
        var margin = line.Length - line.TrimStart(' ').Length;
        var column = line.LastIndexOf("  ", StringComparison.Ordinal) + 2;
        if (column <= Math.Max(margin, 1))
            return Fill(line[..margin], line, margin + 2, width);
        if (width - column >= ColumnMin)
            return Fill(line[..column], line[column..], column, width);
        var indent = margin == 0 ? 4 : 8;
        return $"{line[..column].TrimEnd(' ')}\n{Fill(new string(' ', indent), line[column..], indent, width)}";
    }

    private static List<string> Words(string text)
    {
        var words = new List<string>();
        foreach (var word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var isInCommand =
                words is [.., var last]
                && $"{last} ".StartsWith("drcm ", StringComparison.Ordinal)
                && last[^1] is not ('.' or ',' or ';' or ':')
                && last.Length + word.Length < CommandMax;
            if (isInCommand)
                words[^1] += $" {word}";
            else
                words.Add(word);
        }

        return words;
    }
}
