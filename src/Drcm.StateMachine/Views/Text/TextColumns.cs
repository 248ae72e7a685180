namespace Drcm.StateMachine.Views.Text;

/// <summary>Formats a table: columns are padded with blanks, with two blanks between them. Lines are never wrapped, so
/// that they can be searched.</summary>
public static class TextColumns
{
    /// <param name="rows">The first one is the heading.</param>
    /// <param name="alignsNumbers">True to align columns of numbers at the right.</param>
    public static string Render(IReadOnlyList<IReadOnlyList<string>> rows, bool alignsNumbers)
    {
        var columns = Enumerable.Range(0, rows[0].Count).ToArray();
        var widths = columns.Select(c => rows.Max(r => r[c].Length)).ToArray();
        var isNumber = columns
            .Select(c => alignsNumbers && rows.Skip(1).All(r => r[c].All(char.IsAsciiDigit)))
            .ToArray();
        var text = new StringBuilder();
        foreach (var row in rows)
            text.Append(
                    string.Join(
                            "  ",
                            columns.Select(c => isNumber[c] ? row[c].PadLeft(widths[c]) : row[c].PadRight(widths[c]))
                        )
                        .TrimEnd(' ')
                )
                .Append('\n');
        return text.ToString();
    }
}
