namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>Finds characters that only look like the intended ones. They come with text from a mail, a web page or
/// another encoding.</summary>
internal static class LookAlikes
{
    /// <summary>Replaces each byte that is not UTF-8.</summary>
    public const char NotUtf8 = '\uFFFD';

    /// <summary>Distance between a character and its full-width form, which East Asian input methods type.</summary>
    private const int FullWidth = 0xFEE0;

    /// <summary>Reports the first such character of a line. The line itself is not changed.</summary>
    /// <param name="at">Position of the first character of the text.</param>
    public static void Report(string text, SourcePosition at, DiagnosticBag bag)
    {
        for (var i = 0; i < text.Length; i++)
        {
            if (char.IsAscii(text[i]))
                continue;
            var place = at with { Column = at.Column + i };
            if (text[i] == NotUtf8)
            {
                bag.Error(
                    place,
                    "this character is not UTF-8",
                    "save the file as UTF-8, for example: iconv -f WINDOWS-1252 -t UTF-8 OLD > NEW"
                );
                return;
            }
            if (Fault(text, i) is not { } fault)
                continue;
            bag.Warn(place, $"{fault.What} (U+{(int)text[i]:X4})", fault.Remedy);
            return;
        }
    }

    private static (string What, string Remedy)? Fault(string text, int i) =>
        text[i] switch
        {
            '\u00A0' or (>= '\u2000' and <= '\u200A') or '\u202F' or '\u205F' or '\u3000' => (
                "this blank does not separate words",
                "type an ordinary blank"
            ),
            '\u00AD'
            or (>= '\u200B' and <= '\u200F')
            or (>= '\u2028' and <= '\u202E')
            or (>= '\u2060' and <= '\u2064')
            or '\uFEFF' => ("there is an invisible character", "delete it"),
            '\u201C' or '\u201D' or '\u201E' => ("a typographic quote does not quote", "type \""),
            >= '\uFF01' and <= '\uFF5E' => ("this is a full-width character", $"type {(char)(text[i] - FullWidth)}"),
            // Greek and Cyrillic, which look the same.
            >= '\u0370' and <= '\u052F' when IsAsciiLetter(text, i - 1) || IsAsciiLetter(text, i + 1) => (
                "this letter is not Latin, as the one beside it is",
                "type it in Latin letters"
            ),
            // For example –type instead of --type.
            '\u2013'
            or '\u2014'
                when (i == 0 || char.IsWhiteSpace(text[i - 1]))
                    && i + 1 < text.Length
                    && !char.IsWhiteSpace(text[i + 1]) => ("this dash begins no option", "type - or --"),
            _ => null,
        };

    private static bool IsAsciiLetter(string text, int i) => i >= 0 && i < text.Length && char.IsAsciiLetter(text[i]);
}
