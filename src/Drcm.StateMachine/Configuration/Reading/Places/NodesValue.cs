namespace Drcm.StateMachine.Configuration.Reading.Places;

/// <summary><c>nodes=n1 n2</c> or <c>nodes=n1,n2</c>, the end of the row of a resource or a group.</summary>
/// <param name="Words">Names of nodes, or <see cref="All"/>; the home node first.</param>
public sealed record NodesValue(SourcePosition At, ImmutableArray<CmToken> Words)
{
    public const string Key = "nodes";

    /// <summary>Every node of the file but the witnesses.</summary>
    public const string All = "all";

    /// <summary>For cm.cfg(5), the template and the configuration page.</summary>
    public const string Remark =
        "To say where a resource or a group runs, end its row with nodes=. With nodes=n1 n3 n2, the home node is "
        + "n1, the first backup node is n3, and the second is n2. nodes=all means every node except witnesses, in the "
        + "order of the file, including nodes that join later. To choose another home node, write nodes=n2 all.";

    internal const string Misplaced = $"write {Key}= as the last value of the row: {Key}=n1 n2";

    /// <summary>True if a comma stands between two names.</summary>
    internal bool HasCommas { get; private init; }

    /// <summary>The value at the end of a row; null if the row has none.</summary>
    internal static NodesValue? Of(CmLine row)
    {
        var values = row.Values();
        var first = values.Length - 1;
        while (first > 0 && values[first].Text.AsSpan().IndexOfAny('=', ':', '/') < 0)
            first--;
        if (first < 1 || !IsOne(row, values[first]))
            return null;
        var words = ImmutableArray.CreateBuilder<CmToken>();
        foreach (var value in values[first..])
        {
            var start = value.Text.IndexOf('=', StringComparison.Ordinal) + 1;
            foreach (var word in value.Text[start..].Split(' ', '\t'))
            {
                if (word.Length > 0)
                    words.Add(new CmToken(word, value.At with { Column = value.At.Column + start }));
                start += word.Length + 1;
            }
        }
        return new NodesValue(values[first].At, words.ToImmutable()) { HasCommas = first < values.Length - 1 };
    }

    /// <summary>True if any value of the row begins with <c>nodes=</c>.</summary>
    internal static bool IsIn(CmLine row) => row.Values().Any(value => IsOne(row, value));

    /// <summary>The row up to this value.</summary>
    internal CmLine Before(CmLine row) =>
        row with
        {
            Raw = row.Raw[..(At.Column - row.At.Column)].TrimEnd(',', ' ', '\t'),
        };

    /// <summary>False for a shell command that sets this variable, as in <c>nodes=3 /opt/ensure</c>.</summary>
    internal bool Names(IReadOnlySet<string> nodes) =>
        Words.Any(word => word.Text == All || nodes.Contains(word.Text))
        && !Words.Any(word => word.Text.Contains('/', StringComparison.Ordinal));

    /// <summary>True if a word follows the first one, and not all words are nodes: <c>nodes=all check</c>.</summary>
    internal bool MayBeCommand(IReadOnlySet<string> nodes) =>
        Words.Length > 1 && !Words.All(word => word.Text == All || nodes.Contains(word.Text));

    /// <summary>A value in quotes is plain text.</summary>
    private static bool IsOne(CmLine row, CmToken value) =>
        row.Raw[value.At.Column - row.At.Column] != '"'
        && value.Text.Split('=', 2) is [var key, _]
        && key.TrimEnd().Equals(Key, StringComparison.OrdinalIgnoreCase);
}
