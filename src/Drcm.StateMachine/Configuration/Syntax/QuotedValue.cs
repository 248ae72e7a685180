namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>Values of cm.cfg in double quotes, as in CSV. A comma and a <c>#</c> inside are plain text, and a quote
/// inside is written twice. Quotes around only a part of a value belong to the value.</summary>
public static class QuotedValue
{
    /// <summary>Position after the quoted value that begins at <paramref name="start"/>; -1 if the value there is not
    /// quoted.</summary>
    internal static int End(ReadOnlySpan<char> line, int start)
    {
        var close = Close(line, start);
        if (close < 0)
            return -1;
        var rest = line[(close + 1)..].TrimStart();
        return rest.IsEmpty || rest[0] is ',' or '#' ? close + 1 : -1;
    }

    /// <summary>True if a reader of cm.cfg would misread the value without quotes when other values follow
    /// it.</summary>
    internal static bool IsNeeded(string value) =>
        value.Contains(',')
        || (value.StartsWith('"') && Close(value, 0) is var close && (close < 0 || close == value.Length - 1));

    internal static string Add(string value) => $"\"{value.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <param name="quoted">The value with its quotes. Blanks at the ends of a value never count.</param>
    internal static string Remove(string quoted) =>
        quoted[1..^1].Replace("\"\"", "\"", StringComparison.Ordinal).Trim();

    /// <summary>The value as it should be written, if its author put backslashes before the quotes inside; null if
    /// not.</summary>
    /// <param name="written">The value with its quotes.</param>
    internal static string? WithoutBackslashes(string written) =>
        written is ['"', _, .., '"'] && written.Contains("\\\"", StringComparison.Ordinal)
            ? written.Replace("\\\"", "\"\"", StringComparison.Ordinal)
            : null;

    /// <summary>Warns of a value in single quotes that no shell will read. It may be a password, so it is neither shown
    /// nor changed.</summary>
    internal static void ReportSingleQuotes(string name, CmToken value, DiagnosticBag bag)
    {
        if (value.Text is ['\'', .., '\''])
            bag.Warn(value.At, $"the single quotes in {name} are part of its value", "remove them");
    }

    /// <summary>A row or a list of cm.cfg with these values; <c>#</c> is left as it is.</summary>
    public static string Join(IEnumerable<string> values) =>
        string.Join(", ", values.Select(v => IsNeeded(v) ? Add(v) : v));

    private static int Close(ReadOnlySpan<char> text, int start)
    {
        if (start >= text.Length || text[start] != '"')
            return -1;
        for (var i = start + 1; i < text.Length; i++)
        {
            if (text[i] != '"')
                continue;
            if (i + 1 == text.Length || text[i + 1] != '"')
                return i;
            i++;
        }
        return -1;
    }
}
