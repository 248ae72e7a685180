namespace Drcm.Cli.Migration.Import.Heartbeat;

/// <summary>A line of ha.cf. The import marks the ones that it has converted, and lists all others.</summary>
/// <param name="name">In lower case.</param>
internal sealed class HeartbeatDirective(string name, ImmutableArray<string> words)
{
    public string Name => name;

    public ImmutableArray<string> Words => words;

    /// <summary>The words of the line as one text.</summary>
    public string Value => string.Join(' ', words);

    public string Text => words.IsEmpty ? name : $"{name} {Value}";

    public bool IsUsed { get; private set; }

    /// <summary>The line was converted, or is listed in words of its own.</summary>
    public void Use() => IsUsed = true;
}

/// <summary>ha.cf and haresources of Heartbeat (linux-ha.org), cut into words.</summary>
internal static class HeartbeatFiles
{
    /// <summary>Directives with their words, in order.</summary>
    public static ImmutableArray<HeartbeatDirective> Directives(string haCf) =>
        [.. Lines(haCf).Select(words => new HeartbeatDirective(words[0].ToLowerInvariant(), words.RemoveAt(0)))];

    /// <summary>The preferred node and the resources of each line. A backslash continues a line.</summary>
    public static ImmutableArray<(string Node, ImmutableArray<string> Resources)> Groups(string haresources) =>
        [
            .. Lines(
                    haresources
                        .Replace("\\\r\n", " ", StringComparison.Ordinal)
                        .Replace("\\\n", " ", StringComparison.Ordinal)
                )
                .Select(words => (words[0], words.RemoveAt(0))),
        ];

    /// <summary>A time such as <c>2</c> or <c>1500ms</c>, in seconds; null: the text is not a time.</summary>
    public static double? Seconds(string text)
    {
        var isMilliseconds = text.EndsWith("ms", StringComparison.OrdinalIgnoreCase);
        var digits = isMilliseconds ? text[..^2] : text.TrimEnd('s', 'S');
        return double.TryParse(
            digits,
            System.Globalization.NumberStyles.AllowDecimalPoint,
            System.Globalization.CultureInfo.InvariantCulture,
            out var number
        )
            ? isMilliseconds
                ? number / 1000
                : number
            : null;
    }

    private static IEnumerable<ImmutableArray<string>> Lines(string text)
    {
        foreach (var line in text.Split('\n'))
        {
            var comment = line.IndexOf('#', StringComparison.Ordinal);
            ImmutableArray<string> words =
            [
                .. (comment < 0 ? line : line[..comment]).Split(
                    (char[])[' ', '\t', '\r'],
                    StringSplitOptions.RemoveEmptyEntries
                ),
            ];
            if (!words.IsEmpty)
                yield return words;
        }
    }
}
