using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Shell.Output;

/// <summary>Fits text for people to the terminal. A pipe gets whole lines, so that they can be searched.</summary>
internal static class Screen
{
    /// <summary>Columns of the terminal; 0: there is none.</summary>
    public static int Width => Terminal.IsPerson ? Console.WindowWidth : 0;

    public static string Fit(string text) => Wrapping.Of(text, Width);

    public static void Say(string line) => Console.Out.WriteLine(Fit(line));

    /// <summary>Writes to standard error.</summary>
    public static void Complain(string line) => Console.Error.WriteLine(Console.IsErrorRedirected ? line : Fit(line));
}
