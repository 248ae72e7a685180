namespace Drcm.Cli.Migration.Import.Common;

/// <summary>A line of text, and the lines below it that are indented further.</summary>
internal sealed record IndentedLine(string Text, List<IndentedLine> Below)
{
    /// <summary>Most levels. pcs uses ten.</summary>
    private const int DepthMax = 64;

    /// <exception cref="FormatException">Lines are nested too deep. The message contains the line.</exception>
    public static IndentedLine Read(string text)
    {
        var root = new IndentedLine("", []);
        var open = new Stack<(int Indent, IndentedLine Line)>([(-1, root)]);
        foreach (var (index, line) in text.Split('\n').Index())
        {
            var words = line.Trim();
            if (words.Length == 0)
                continue;
            var indent = line.Length - line.TrimStart().Length;
            while (open.Peek().Indent >= indent)
                open.Pop();
            if (open.Count > DepthMax)
                throw new FormatException($"line {index + 1}: lines are indented more than {DepthMax} times");
            var next = new IndentedLine(words, []);
            open.Peek().Line.Below.Add(next);
            open.Push((indent, next));
        }
        return root;
    }

    /// <summary>The lines directly below the headings that begin with one of these words.</summary>
    public IEnumerable<IndentedLine> Section(params string[] headings) =>
        Below.Where(l => headings.Any(h => l.Text.StartsWith(h, StringComparison.Ordinal))).SelectMany(l => l.Below);

    /// <summary>This line and all below it.</summary>
    public IEnumerable<IndentedLine> All() => Below.SelectMany(l => l.All()).Prepend(this);
}
