using System.Text.Unicode;

namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>Turns the bytes of a cm.cfg into text. A byte order mark chooses the encoding; without one, it is UTF-8.
/// A comment that is not UTF-8 is read as Windows-1252, so that it survives when drcm writes the file again. In a
/// value, such a byte becomes <see cref="LookAlikes.NotUtf8"/>, which is an error.</summary>
public static class CmEncoding
{
    private const int Windows1252 = 1252;

    public static string Text(byte[] file)
    {
        using var reader = new StreamReader(new MemoryStream(file));
        var text = reader.ReadToEnd();
        if (reader.CurrentEncoding is not UTF8Encoding || Utf8.IsValid(file))
            return text;
        var result = new StringBuilder();
        var bytes = file.AsSpan().SplitAny("\r\n"u8);
        foreach (var line in text.AsSpan().SplitAny('\r', '\n'))
        {
            bytes.MoveNext();
            result.Append(WithComment(text[line], file.AsSpan(bytes.Current)));
            if (line.End.Value < text.Length)
                result.Append(text[line.End]);
        }
        return result.ToString();
    }

    private static string WithComment(string line, ReadOnlySpan<byte> bytes)
    {
        var start = CmLexer.CommentStart(line);
        if (start == line.Length)
            return line;
        // Positions differ between text and bytes, but both have the same number of # before the comment's own.
        for (var marks = line.AsSpan(0, start).Count('#'); marks >= 0; marks--)
            bytes = bytes[(bytes.IndexOf((byte)'#') + 1)..];
        return Utf8.IsValid(bytes)
            ? line
            : line[..(start + 1)] + CodePagesEncodingProvider.Instance.GetEncoding(Windows1252)!.GetString(bytes);
    }
}
