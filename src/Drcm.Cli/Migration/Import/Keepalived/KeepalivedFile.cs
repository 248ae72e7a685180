namespace Drcm.Cli.Migration.Import.Keepalived;

/// <summary>A line of keepalived.conf and, if it opens a block, the lines in it. It remembers which of its words the
/// import has used. <see cref="KeepalivedRest"/> lists all others.</summary>
/// <param name="source">The line and its block as they were written.</param>
internal sealed class KeepalivedEntry(
    ImmutableArray<string> words,
    ImmutableArray<KeepalivedEntry> block,
    ReadOnlyMemory<char> source
)
{
    private readonly HashSet<int> _used = [];

    public ImmutableArray<string> Words => words;

    public ImmutableArray<KeepalivedEntry> Block => block;

    public string Name => words[0];

    /// <summary>First word after the name; empty: none.</summary>
    public string Value => words.Length > 1 ? words[1] : "";

    /// <summary>The line as it was written, without its block.</summary>
    public string Text => string.Join(' ', words);

    /// <summary>The line and its block, with their quotes and comments.</summary>
    public string Source => source.ToString();

    /// <summary>This line and all lines in its block.</summary>
    public IEnumerable<KeepalivedEntry> All => block.SelectMany(e => e.All).Prepend(this);

    /// <summary>True if the import has used a word of this line, or of a line in its block.</summary>
    public bool IsTouched => _used.Count > 0 || block.Any(e => e.IsTouched);

    public IEnumerable<string> Unused => words.Where((_, i) => !_used.Contains(i));

    public KeepalivedEntry? Find(string name) => block.FirstOrDefault(e => e.Name == name);

    /// <summary>The word after <paramref name="word"/>; null if there is none.</summary>
    public string? After(string word) =>
        words.IndexOf(word) is >= 0 and var at && at + 1 < words.Length ? words[at + 1] : null;

    /// <summary>The line was converted, or is listed in words of its own. Its block may have more.</summary>
    public void Use() => _used.UnionWith(Enumerable.Range(0, words.Length));

    /// <summary>A word was converted, and with a greater <paramref name="count"/> the ones after it.</summary>
    public void Use(string word, int count = 1)
    {
        if (words.IndexOf(word) is >= 0 and var at)
            _used.UnionWith(Enumerable.Range(at, count));
    }

    /// <summary>The line and all that is in its block were converted, or are listed in words of their own.</summary>
    public void Done()
    {
        Use();
        foreach (var entry in block)
            entry.Done();
    }
}

/// <summary>Reads keepalived.conf(5): words, quotes and braces; <c>#</c> and <c>!</c> begin a comment.</summary>
internal static class KeepalivedFile
{
    /// <summary>Most levels of nested blocks. keepalived itself uses three.</summary>
    private const int DepthMax = 16;

    /// <exception cref="FormatException">The braces do not match. The message contains the line.</exception>
    public static ImmutableArray<KeepalivedEntry> Read(string text)
    {
        var lines = new Queue<Piece>(Lines(text));
        var entries = Block(text, lines, depth: 0);
        return lines.Count == 0
            ? entries
            : throw new FormatException($"line {lines.Peek().Line}: a closing brace without its opening one");
    }

    private static ImmutableArray<KeepalivedEntry> Block(string text, Queue<Piece> lines, int depth)
    {
        var entries = ImmutableArray.CreateBuilder<KeepalivedEntry>();
        while (lines.TryPeek(out var next) && next.Words is not ["}"])
        {
            lines.Dequeue();
            var words = next.Words[^1] == "{" ? next.Words.RemoveAt(next.Words.Length - 1) : next.Words;
            var opens = words.Length < next.Words.Length;
            if (!opens && lines.TryPeek(out var following) && following.Words is ["{"])
            {
                lines.Dequeue();
                opens = true;
            }
            if (words.IsEmpty)
                throw new FormatException($"line {next.Line}: an opening brace without a name before it");
            if (opens && depth == DepthMax)
                throw new FormatException($"line {next.Line}: blocks are nested more than {DepthMax} deep");
            var block = opens ? Block(text, lines, depth + 1) : [];
            var last = next;
            if (opens && !lines.TryDequeue(out last))
                throw new FormatException($"line {next.Line}: the block {words[0]} is not closed");
            entries.Add(new KeepalivedEntry(words, block, text.AsMemory(next.Start..last.End)));
        }
        return entries.ToImmutable();
    }

    /// <summary>Splits the text so that each brace is at the end of a line or alone, wherever the file has
    /// it.</summary>
    private static IEnumerable<Piece> Lines(string text)
    {
        var (number, offset) = (0, 0);
        var words = new List<(string Text, int Start, int End)>();
        foreach (var line in text.Split('\n'))
        {
            number++;
            foreach (var word in Words(line))
            {
                if (word.Text == "}" && words.Count > 0)
                    yield return Cut();
                words.Add(word);
                if (word.Text is "{" or "}")
                    yield return Cut();
            }
            if (words.Count > 0)
                yield return Cut();
            offset += line.Length + 1;
        }

        Piece Cut()
        {
            var piece = new Piece(
                [.. words.Select(w => w.Text)],
                number,
                offset + words[0].Start,
                offset + words[^1].End
            );
            words.Clear();
            return piece;
        }
    }

    private static IEnumerable<(string Text, int Start, int End)> Words(string line)
    {
        var word = new System.Text.StringBuilder();
        var quote = '\0';
        var start = 0;
        foreach (var (at, c) in line.Index())
        {
            if (quote != '\0')
            {
                if (c == quote)
                    quote = '\0';
                else
                    word.Append(c);
                continue;
            }
            if (c is '"' or '\'')
            {
                quote = c;
                continue;
            }
            var isEnd = char.IsWhiteSpace(c) || c is '{' or '}' or '#' or '!';
            if (!isEnd)
            {
                word.Append(c);
                continue;
            }
            if (at > start)
                yield return (word.ToString(), start, at);
            word.Clear();
            start = at + 1;
            if (c is '{' or '}')
                yield return (c.ToString(), at, at + 1);
            if (c is '#' or '!')
                yield break;
        }
        if (line.Length > start)
            yield return (word.ToString(), start, line.Length);
    }

    /// <summary>A line, or its part up to a brace, and its place in the text.</summary>
    private readonly record struct Piece(ImmutableArray<string> Words, int Line, int Start, int End);
}
