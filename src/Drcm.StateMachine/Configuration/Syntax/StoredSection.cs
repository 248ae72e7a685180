namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>One line of a stored text: a pair <c>key = value</c> or a row <c>a, b, c</c>.</summary>
/// <param name="Text">The line with <c>#</c> instead of <c>\#</c>.</param>
/// <param name="HasQuotes">See <see cref="StoredSection.QuotedHead"/>.</param>
internal readonly record struct StoredLine(int Number, string Text, bool HasQuotes)
{
    private const string Comma = ", ";

    public string[] Values() => Split(Text);

    /// <summary>The values of this line, or of a list in it.</summary>
    public string[] Split(string text)
    {
        if (!HasQuotes)
            return text.Split(Comma);
        var values = new List<string>();
        for (var start = 0; ; start += Comma.Length)
        {
            var isQuoted = start < text.Length && text[start] == '"';
            var end = isQuoted ? AfterQuotes(text, start) : text.IndexOf(Comma, start, StringComparison.Ordinal);
            if (end < 0)
                end = text.Length;
            values.Add(
                isQuoted
                    ? text[(start + 1)..(end - 1)].Replace("\"\"", "\"", StringComparison.Ordinal)
                    : text[start..end]
            );
            if (end == text.Length)
                return [.. values];
            if (!text.AsSpan(end).StartsWith(Comma))
                throw Damaged("text after a quoted value");
            start = end;
        }
    }

    private int AfterQuotes(string text, int start)
    {
        for (var i = start + 1; i < text.Length; i++)
        {
            if (text[i] != '"')
                continue;
            if (i + 1 == text.Length || text[i + 1] != '"')
                return i + 1;
            i++;
        }
        throw Damaged("a quoted value without its end");
    }

    public StoredTextException Damaged(string what) => new(Number, what);

    public StoredTextException Unknown(string what) => new(Number, what, isOfLaterRelease: true);
}

/// <summary>A header and the lines up to the next one.</summary>
internal sealed record StoredSection(string Name, StoredLine Header, ImmutableArray<StoredLine> Lines)
{
    /// <summary>Beginning of a text without quotes.</summary>
    public const string Head = "[CM_SERVER]\n";

    /// <summary>Beginning of a text with quotes. In such a text, values of rows and lists that have a comma, or begin
    /// with a double quote, are in double quotes, and a quote inside is doubled. In every other text, no value is
    /// quoted.</summary>
    public const string QuotedHead = $"{Head}quotes = 1\n";

    /// <exception cref="StoredTextException">The text is no stored text.</exception>
    public static ImmutableArray<StoredSection> Cut(string text)
    {
        var sections = ImmutableArray.CreateBuilder<StoredSection>();
        var lines = ImmutableArray.CreateBuilder<StoredLine>();
        StoredLine? header = null;
        var number = 0;
        var hasQuotes = text.StartsWith(QuotedHead, StringComparison.Ordinal);
        foreach (var range in text.AsSpan().Split('\n'))
        {
            number++;
            var line = new StoredLine(number, text[range].Replace("\\#", "#", StringComparison.Ordinal), hasQuotes);
            if (line.Text.Length == 0 || (hasQuotes && number == 2))
                continue;
            if (line.Text[0] == '[')
            {
                Close();
                header = line;
            }
            else if (header is null)
                throw line.Damaged("text before the first section");
            else
                lines.Add(line);
        }
        Close();
        return sections.ToImmutable();

        void Close()
        {
            if (header is not { } open)
                return;
            if (open.Text[^1] != ']')
                throw open.Damaged("a section header without its end");
            sections.Add(new StoredSection(open.Text[1..^1], open, lines.ToImmutable()));
            lines.Clear();
        }
    }
}

/// <summary>A stored text cannot be read. The message names the line.</summary>
/// <param name="isOfLaterRelease">True if the text has a section, key or word that this release does not know.</param>
public sealed class StoredTextException(int line, string what, bool isOfLaterRelease = false)
    : Exception($"line {line}: {what}{(isOfLaterRelease ? "; install the release that wrote it" : "")}")
{
    public bool IsOfLaterRelease { get; } = isOfLaterRelease;
}
