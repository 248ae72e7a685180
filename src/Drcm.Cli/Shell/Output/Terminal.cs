using Spectre.Console;

namespace Drcm.Cli.Shell.Output;

/// <summary>Detects whether standard output is a terminal, and creates the console to draw on.</summary>
internal static class Terminal
{
    public static bool IsPerson => !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("TERM") is not (null or "" or "dumb");

    public static bool HasColour => IsPerson && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"));

    public static IAnsiConsole Draw() => Draw(Console.Out, IsPerson);

    /// <param name="isAnsi">The output understands escape sequences.</param>
    public static IAnsiConsole Draw(TextWriter output, bool isAnsi) => AnsiConsole.Create(new AnsiConsoleSettings
    {
        Ansi = isAnsi ? AnsiSupport.Yes : AnsiSupport.No,
        ColorSystem = HasColour ? ColorSystemSupport.Standard : ColorSystemSupport.NoColors,
        Interactive = InteractionSupport.No,
        Out = new AnsiConsoleOutput(output),
    });
}
