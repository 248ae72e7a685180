using Drcm.StateMachine.Views.Text;
using Spectre.Console;

namespace Drcm.Cli.Shell.Output;

internal enum Tone
{
    Plain,
    Good,
    Warn,
    Bad,
    Faint,
}

internal readonly record struct Cell(string Text, Tone Tone = Tone.Plain)
{
    public static implicit operator Cell(string text) => new(text);
}

/// <summary>A table before it is drawn for a terminal or for a pipe.</summary>
internal sealed record TableModel(IReadOnlyList<string> Headers, IReadOnlyList<IReadOnlyList<Cell>> Rows)
{
    public TableModel Without(string header)
    {
        var column = Headers.ToList().IndexOf(header);
        return column < 0
            ? this
            : new TableModel(Except(Headers, column), [.. Rows.Select(row => Except(row, column))]);
    }

    /// <summary>Leaves the column out if no row has text in it.</summary>
    public TableModel WithoutEmpty(string header) =>
        Headers.ToList().IndexOf(header) is >= 0 and var column && Rows.All(row => row[column].Text.Length == 0)
            ? Without(header)
            : this;

    /// <summary>Changes the text of each cell.</summary>
    public TableModel With(Func<string, string> change) =>
        this with
        {
            Rows = [.. Rows.Select(row => row.Select(cell => cell with { Text = change(cell.Text) }).ToList())],
        };

    private static List<T> Except<T>(IReadOnlyList<T> cells, int column) =>
        [.. cells.Where((_, index) => index != column)];
}

/// <summary>Draws a table for a pipe.</summary>
internal static class PlainTable
{
    public static string Render(TableModel table) =>
        TextColumns.Render(
            [table.Headers, .. table.Rows.Select(row => row.Select(cell => cell.Text).ToList())],
            alignsNumbers: false
        );
}

/// <summary>Draws a table for a terminal: in colour, and wrapped to its width.</summary>
internal static class TerminalTable
{
    /// <summary>Columns that may take several lines.</summary>
    private static readonly string[] LongTexts = ["WHAT", "WHY", "WHY NOT"];

    /// <summary>The same in a table without long texts. Spectre leaves out columns if the terminal is too narrow for
    /// what may not be wrapped.</summary>
    private static readonly string[] ShortTexts = ["RESOURCE", "STATUS", "ROLE"];

    public static Table Render(TableModel table)
    {
        var drawn = new Table { Border = TableBorder.None, UseSafeBorder = false };
        var wrapped = table.Headers.Any(LongTexts.Contains) ? LongTexts : ShortTexts;
        foreach (var header in table.Headers)
        {
            var column = new TableColumn(new Text(header, new Style(decoration: Decoration.Bold)))
            {
                Padding = new Padding(0, 0, 2, 0),
            };
            if (!wrapped.Contains(header))
                column.NoWrap();
            drawn.AddColumn(column);
        }
        foreach (var row in table.Rows)
            drawn.AddRow(row.Select(cell => new Text(cell.Text, StyleOf(cell.Tone))));
        return drawn;
    }

    public static Style StyleOf(Tone tone) =>
        tone switch
        {
            Tone.Plain => Style.Plain,
            Tone.Good => new Style(Color.Green),
            Tone.Warn => new Style(Color.Yellow),
            Tone.Bad => new Style(Color.Red, decoration: Decoration.Bold),
            Tone.Faint => new Style(decoration: Decoration.Dim),
        };
}
