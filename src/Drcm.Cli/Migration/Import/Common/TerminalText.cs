using System.Text.RegularExpressions;

namespace Drcm.Cli.Migration.Import.Common;

/// <summary>Text copied from a terminal, or printed by a program that colours its output.</summary>
internal static partial class TerminalText
{
    /// <summary>The text without the codes that leave its characters as they are: colours, titles, modes.</summary>
    /// <exception cref="FormatException">A line has another code. It may hide or move characters, so the line cannot be
    /// trusted.</exception>
    public static string Plain(string text)
    {
        var plain = Harmless().Replace(text, "");
        if (Suspect().Match(plain) is not { Success: true } found)
            return plain;
        var line = plain.AsSpan(0, found.Index).Count('\n') + 1;
        throw new FormatException(
            found.Value.Length > 1
                ? $"line {line}: {found.Value} is the rest of a colour code"
                : $"line {line}: there is a control character, U+{(int)found.Value[0]:X4}"
        );
    }

    /// <summary>Colour, end of line cleared, mode, character set, title or link.</summary>
    [GeneratedRegex(
        @"\e\[[0-9;:]*m|\e\[0?K|\e\[\?[0-9;]*[hl]|\e[()][0-9A-Z]|\e\][^\a\e\n]*(\a|\e\\)|\x0F",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Harmless();

    /// <summary>Control characters except blanks, and colour codes whose escape character was lost or made visible:
    /// <c>[1m</c>, <c>^[[1m</c>, <c>ESC[1m</c>.</summary>
    [GeneratedRegex(
        @"(\^\[|ESC)?\[[0-9]{1,3}(;[0-9]{1,3})*m|[\x00-\x08\x0E-\x1F\x7F\x9B]",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Suspect();
}
