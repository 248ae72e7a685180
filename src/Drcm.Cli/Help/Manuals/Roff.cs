namespace Drcm.Cli.Help.Manuals;

/// <summary>Writes a manual page in the macros of man(7); every text is escaped.</summary>
internal sealed class Roff
{
    private readonly StringBuilder _page = new();

    public Roff(string title, int section, string version) => Macro($".TH {title} {section} \"\" \"drcm {version}\"");

    public Roff Section(string name) => Macro($".SH {Escape(name)}");

    public Roff Subsection(string name) => Macro($".SS {Escape(name)}");

    public Roff Text(string text)
    {
        foreach (var line in text.Split('\n'))
            _page.Append(Escape(line)).Append('\n');
        return this;
    }

    /// <summary>Begins a new paragraph.</summary>
    public Roff Paragraph(string text) => Macro(".PP").Text(text);

    /// <summary>A term, and its meaning indented below it.</summary>
    public Roff Item(string term, string text) => Macro(".TP").Macro($"\\fB{Escape(term)}\\fR").Text(text);

    /// <summary>Text that keeps its line breaks.</summary>
    public Roff Example(string text) => Macro(".PP").Macro(".EX").Text(text.TrimEnd('\n')).Macro(".EE");

    public override string ToString() => _page.ToString();

    private Roff Macro(string line)
    {
        _page.Append(line).Append('\n');
        return this;
    }

    /// <summary>A dot or an apostrophe at the beginning of a line would start a macro, and a bare hyphen would become a
    /// dash.</summary>
    private static string Escape(string text)
    {
        var escaped = text.Replace("\\", "\\e", StringComparison.Ordinal)
            .Replace("-", "\\-", StringComparison.Ordinal)
            .Replace("^", "\\(ha", StringComparison.Ordinal)
            .Replace("~", "\\(ti", StringComparison.Ordinal)
            .Replace("`", "\\(ga", StringComparison.Ordinal)
            .Replace("…", "...", StringComparison.Ordinal);
        return escaped is ['.' or '\'', ..] ? "\\&" + escaped : escaped;
    }
}
