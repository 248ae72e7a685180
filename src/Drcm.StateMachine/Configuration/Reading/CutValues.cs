namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Finds a value that was split at its own comma, as in <c>start --ports 80,443</c>, and shows how to quote
/// it.</summary>
internal static class CutValues
{
    /// <summary>Longest remedy in characters. A longer one would fill the terminal.</summary>
    private const int ShownMax = 200;

    /// <summary>The remedy for a row with too many values; empty if none of them looks like a part of a split
    /// value.</summary>
    public static string Remedy(CmLine line, ImmutableArray<CmToken> values)
    {
        var (likeliest, signs) = (0, 0);
        for (var i = 1; i < values.Length - 1; i++)
        {
            var isWithoutBlank = line.Raw[Index(line, values[i + 1]) - 1] == ',';
            var found = (isWithoutBlank ? 1 : 0) + (values[i].Text.Contains(' ', StringComparison.Ordinal) ? 1 : 0);
            if (found > signs)
                (likeliest, signs) = (i, found);
        }
        return signs == 0 ? "" : $"; {Joined(line, values, likeliest)}";
    }

    /// <summary>What is wrong with the columns that name programs; null if nothing is wrong that can be seen without
    /// the host.</summary>
    public static (string What, string Remedy)? Fault(KindLayout kind, CmLine line, ImmutableArray<CmToken> values)
    {
        var first = kind.Fields.Length - kind.Programs;
        for (var i = first; i < values.Length; i++)
        {
            var text = values[i].Text;
            if (ScriptWords.IsWhole(text) && !IsNoProgram(ScriptWords.First(text)))
                continue;
            // The first half of the split value: the unfinished one, or the value before a half that names no program.
            var half = ScriptWords.IsWhole(text) ? i - 1 : i;
            return (
                $"{kind.Fields[i]} {Diagnostic.Shown(text)} "
                    + $"{(ScriptWords.IsWhole(text) ? "names no program" : "ends within quotes or after a backslash")}",
                half >= first && half + 1 < values.Length
                    ? Joined(line, values, half)
                    : "write the program and its arguments"
            );
        }
        return null;
    }

    private static bool IsNoProgram(string word) =>
        word.Length == 0
        || word[0] == '-'
        || (char.IsAsciiDigit(word[0]) && word.All(c => char.IsAsciiDigit(c) || c is '.' or ':' or '-' or '/' or '%'));

    private static string Joined(CmLine line, ImmutableArray<CmToken> values, int index)
    {
        var end = index + 2 < values.Length ? Index(line, values[index + 2]) : line.Raw.Length;
        var written = line.Raw[Index(line, values[index])..end].TrimEnd(',', ' ', '\t');
        if (QuotedValue.WithoutBackslashes(written) is { } mended)
            return "write a double quote inside quotes twice: "
                + $"{(mended.Length > ShownMax ? "\"a \"\"b\"\"\"" : mended)}";
        var quoted = QuotedValue.Add(written);
        return $"put a value with a comma in double quotes: {(quoted.Length > ShownMax ? "\"a,b\"" : quoted)}";
    }

    private static int Index(CmLine line, CmToken value) => value.At.Column - line.At.Column;
}
