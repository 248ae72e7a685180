namespace Drcm.StateMachine.Configuration.Editing;

/// <summary>Changes single lines of a cm.cfg. Comments, indentation, line ends and all other lines stay as they
/// are.</summary>
internal sealed class EditedText(string text)
{
    /// <summary>Null for a line that was removed, so that the numbers of the others stay valid.</summary>
    private readonly string?[] _lines = LineEnds.Plain(text).Split('\n');

    /// <summary>Replaces a line up to its comment. Call it once for a line.</summary>
    /// <param name="parts">Each gets a line; the comment stays on the last one. None: only the comment stays.</param>
    public void Replace(CmLine line, params string[] parts)
    {
        var whole = _lines[line.At.Line - 1]!;
        var (indent, rest) = (whole[..(line.At.Column - 1)], whole[(line.At.Column - 1 + line.Raw.Length)..]);
        var lineEnd = rest.EndsWith('\r') ? "\r\n" : "\n";
        _lines[line.At.Line - 1] =
            parts.Length > 0 ? indent + string.Join(lineEnd + indent, parts) + rest
            : string.IsNullOrWhiteSpace(rest) ? null
            : indent + rest.TrimStart();
    }

    /// <summary>Removes a section with the comments in it, and a paragraph of comments directly above it.</summary>
    public void Remove(CmSection section)
    {
        var (header, last) = (section.Name.At.Line - 1, section.Lines[^1].At.Line - 1);
        var first = header;
        while (first > 0 && _lines[first - 1]?.TrimStart() is ['#', ..])
            first--;
        // Without a blank line above them, the comments may belong to the section before.
        if (!IsBlank(first - 1))
            first = header;
        if (IsBlank(first - 1) && (IsBlank(last + 1) || last + 1 == _lines.Length))
            first--;
        Array.Clear(_lines, first, last - first + 1);
    }

    public override string ToString() => string.Join('\n', _lines.OfType<string>());

    private bool IsBlank(int index) => _lines.ElementAtOrDefault(index)?.Trim() is "";
}
