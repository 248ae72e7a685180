using Spectre.Console;

namespace Drcm.Cli.Shell.Output;

/// <summary>Detects whether standard output is a terminal, and creates the console to draw on.</summary>
internal static class Terminal
{
    /// <summary>This type of terminal has no modes of the keypad, but all that questions need.</summary>
    public const string TypeWithoutKeypad = "ansi";

    public static bool IsPerson =>
        !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("TERM") is not (null or "" or "dumb");

    public static bool HasColour => IsPerson && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"));

    /// <summary>At its first use of a terminal, .NET switches the keypad to application mode, and never switches it
    /// back. It does not for <see cref="TypeWithoutKeypad"/>.</summary>
    public static void KeepKeypad()
    {
        if (Environment.GetEnvironmentVariable("TERM") is not { Length: > 0 } type || type == "dumb")
            return;
        Environment.SetEnvironmentVariable("TERM", TypeWithoutKeypad);
        if (IsPerson)
            _ = Console.WindowWidth;
        Console.Out.Flush();
        Environment.SetEnvironmentVariable("TERM", type);
    }

    public static IAnsiConsole Draw() => Draw(Console.Out, IsPerson);

    /// <param name="isAnsi">The output understands escape sequences.</param>
    public static IAnsiConsole Draw(TextWriter output, bool isAnsi) =>
        AnsiConsole.Create(
            new AnsiConsoleSettings
            {
                Ansi = isAnsi ? AnsiSupport.Yes : AnsiSupport.No,
                ColorSystem = HasColour ? ColorSystemSupport.Standard : ColorSystemSupport.NoColors,
                Interactive = InteractionSupport.No,
                Out = new AnsiConsoleOutput(output),
            }
        );
}
