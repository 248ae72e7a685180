using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Shell.Output;

/// <summary>Wraps long text between words.</summary>
internal static class Paragraphs
{
    /// <summary>Longer lines are hard to read, however wide the terminal is.</summary>
    private const int WidthMax = 100;

    /// <param name="indent">Blanks before each line.</param>
    public static string Wrap(string text, int indent)
    {
        var (width, margin) = (Math.Min(WidthMax, Terminal.Draw().Profile.Width), new string(' ', indent));
        return string.Concat(text.Split('\n').Select(p => $"{Wrapping.Fill(margin, p, indent, width).TrimEnd()}\n"));
    }
}
