using System.Text.RegularExpressions;

namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>Control characters and escape sequences in the output of other programs. They would act on a terminal, and
/// a colour between a name and its value would keep <see cref="Secrets"/> from finding a password.</summary>
public static partial class TerminalCodes
{
    /// <summary>Tabs and line feeds stay.</summary>
    public static string Without(string text) => Codes().Replace(text, "");

    /// <summary>The forms of ECMA-48: a control sequence, a control string such as a title, another escape sequence,
    /// and a single character.</summary>
    [GeneratedRegex(
        @"(\e\[|\x9b)[0-?]*[ -/]*[@-~]|\e[\]PX^_][^\a\e\x9c\n]*|\e[ -/]*[0-~]|[\p{Cc}-[\t\n]]",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Codes();
}
