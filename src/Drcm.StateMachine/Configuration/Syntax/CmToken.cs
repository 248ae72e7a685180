namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>A trimmed part of a line, without its quotes and escapes, and its position.</summary>
public readonly record struct CmToken(string Text, SourcePosition At);

/// <summary>One line of a section without its comment. It still has its escapes, so that columns stay
/// correct.</summary>
public readonly record struct CmLine(string Raw, SourcePosition At)
{
    /// <summary>The line split at its first <c>=</c>; null if it has none.</summary>
    public (CmToken Key, CmToken Value)? KeyAndValue() =>
        KeyAndText() is var (key, value)
            ? (
                key,
                QuotedValue.End(value.Text, 0) == value.Text.Length
                    ? value with
                    {
                        Text = QuotedValue.Remove(value.Text),
                    }
                    : value
            )
            : null;

    /// <summary>Like <see cref="KeyAndValue"/>, for one value of a row. There, quotes are around all of
    /// <c>key=value</c>, and other quotes belong to the text.</summary>
    public (CmToken Key, CmToken Value)? KeyAndText()
    {
        var equals = Raw.IndexOf('=', StringComparison.Ordinal);
        return equals < 0 ? null : (Cut(0, equals), Cut(equals + 1, Raw.Length));
    }

    /// <summary>The comma-separated values of the line; empty ones are dropped unless they are quoted.</summary>
    public ImmutableArray<CmToken> Values(int from = 0)
    {
        var values = ImmutableArray.CreateBuilder<CmToken>();
        for (var start = from; start <= Raw.Length; )
        {
            while (start < Raw.Length && char.IsWhiteSpace(Raw[start]))
                start++;
            var quoted = QuotedValue.End(Raw, start);
            var comma = Raw.IndexOf(',', Math.Max(start, quoted));
            var end = comma < 0 ? Raw.Length : comma;
            var token = Cut(start, end);
            if (quoted >= 0)
                values.Add(token with { Text = QuotedValue.Remove(token.Text) });
            else if (token.Text.Length > 0)
                values.Add(token);
            start = end + 1;
        }
        return values.ToImmutable();
    }

    /// <summary>The comma-separated values after the first <c>=</c>, without empty ones. People also put the whole list
    /// in quotes, as in a shell; no first value of a list has a comma of its own.</summary>
    public ImmutableArray<CmToken> ListValues()
    {
        var values = Values(Raw.IndexOf('=', StringComparison.Ordinal) + 1);
        if (values is [var list] && list.Text.Contains(',', StringComparison.Ordinal))
            values = new CmLine(list.Text, list.At with { Column = list.At.Column + 1 }).Values();
        return values.RemoveAll(v => v.Text.Length == 0);
    }

    /// <summary>The line split at its first comma, so that the rest needs no quotes; null if it has none.</summary>
    public (CmToken First, CmToken Text)? FirstAndRest()
    {
        var comma = Raw.IndexOf(',', StringComparison.Ordinal);
        if (comma < 0)
            return null;
        var rest = Cut(comma + 1, Raw.Length);
        var isQuoted = QuotedValue.End(rest.Text, 0) == rest.Text.Length;
        return (Cut(0, comma), isQuoted ? rest with { Text = QuotedValue.Remove(rest.Text).Trim() } : rest);
    }

    private CmToken Cut(int start, int end)
    {
        while (start < end && char.IsWhiteSpace(Raw[start]))
            start++;
        while (end > start && char.IsWhiteSpace(Raw[end - 1]))
            end--;
        var text = Raw[start..end].Replace("\\#", "#", StringComparison.Ordinal);
        return new CmToken(text, At with { Column = At.Column + start });
    }
}

/// <summary>A section header and the lines up to the next one.</summary>
public sealed record CmSection(CmToken Name, ImmutableArray<CmLine> Lines);
