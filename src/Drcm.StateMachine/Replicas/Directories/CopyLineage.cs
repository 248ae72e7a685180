namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>The history of a node's copy of a directory: the fencing tokens under which it was written, oldest first. A
/// token has one owner, so two copies with the same newest token have the same past. <c>CopyRule</c> compares two
/// lineages before each rsync, so that a stale copy does not overwrite a newer one.</summary>
public sealed class CopyLineage
{
    /// <summary>Number of tokens kept; an older copy is refused instead of overwritten.</summary>
    public const int TokensMax = 128;

    private CopyLineage(ImmutableArray<LogIndex> tokens) => Tokens = tokens;

    /// <summary>The lineage of a copy that nobody has written to yet.</summary>
    public static CopyLineage None { get; } = new([]);

    /// <summary>The tokens in ascending order.</summary>
    public ImmutableArray<LogIndex> Tokens { get; }

    public LogIndex Newest => Tokens.IsEmpty ? LogIndex.None : Tokens[^1];

    public bool Contains(LogIndex token) => Tokens.Contains(token);

    /// <summary>The lineage when the copy's node begins to write, as the owner under this token. It must be on disk
    /// before the first write.</summary>
    public CopyLineage Writing(LogIndex token) => token <= Newest ? this : new CopyLineage(Bounded(Tokens.Add(token)));

    /// <summary>Reads ascending numbers, separated by blanks; null if the text is anything else.</summary>
    public static CopyLineage? Parse(string text)
    {
        var words = text.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (words.Length > TokensMax)
            return null;
        var tokens = ImmutableArray.CreateBuilder<LogIndex>(words.Length);
        foreach (var word in words)
        {
            if (
                !long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var token)
                || token <= (tokens.Count == 0 ? 0 : tokens[^1].Value)
            )
                return null;
            tokens.Add(new LogIndex(token));
        }
        return new CopyLineage(tokens.ToImmutable());
    }

    /// <summary>The text that <see cref="Parse"/> reads.</summary>
    public override string ToString() =>
        string.Join(' ', Tokens.Select(t => t.Value.ToString(CultureInfo.InvariantCulture)));

    private static ImmutableArray<LogIndex> Bounded(ImmutableArray<LogIndex> tokens) =>
        tokens.Length <= TokensMax ? tokens : tokens.RemoveRange(0, tokens.Length - TokensMax);
}
