namespace Drcm.Cli.Shell.Output;

/// <summary>Wraps long text between words.</summary>
internal static class Paragraphs
{
    /// <summary>Longer lines are hard to read, however wide the terminal is.</summary>
    private const int WidthMax = 100;

    /// <param name="indent">Blanks before each line.</param>
    public static string Wrap(string text, int indent)
    {
        var width = Math.Min(WidthMax, Terminal.Draw().Profile.Width) - indent;
        return string.Concat(text.Split('\n').SelectMany(p => Lines(p, width)).Select(l => l.Length == 0 ? "\n" : $"{new string(' ', indent)}{l}\n"));
    }

    private static IEnumerable<string> Lines(string paragraph, int width)
    {
        var line = "";
        foreach (var word in paragraph.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.Length > 0 && line.Length + 1 + word.Length > width)
            {
                yield return line;
                line = "";
            }
            line = line.Length == 0 ? word : $"{line} {word}";
        }
        yield return line;
    }
}
