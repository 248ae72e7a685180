namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>The <c>key = value</c> pairs of one section or options row, by canonical spelling. If a key occurs more
/// than once, the last value counts.</summary>
internal sealed class KeyValues(KeyTable table, CmToken owner, DiagnosticBag bag)
{
    private readonly SortedDictionary<string, (CmToken Value, CmLine Line)> _pairs = new(StringComparer.Ordinal);

    /// <summary>Position of the section header or row, for findings about absent keys.</summary>
    public SourcePosition At => owner.At;

    public DiagnosticBag Bag => bag;

    public IEnumerable<KeyValuePair<string, SourcePosition>> Positions =>
        _pairs.Select(p => KeyValuePair.Create(p.Key, p.Value.Value.At));

    public void AddLine(CmLine line)
    {
        if (line.KeyAndValue() is not { } pair)
            bag.Error(line.At, $"a line of {owner.Text} is not key = value", "write key = value, or # before a remark");
        else
            Add(pair.Key, pair.Value, line);
    }

    /// <summary>Adds one <c>key=value</c> of a row.</summary>
    /// <param name="example">Ends the remedy "write key=value".</param>
    public void AddPiece(CmToken token, string example)
    {
        var piece = new CmLine(token.Text, token.At);
        if (piece.KeyAndText() is { } pair)
            Add(pair.Key, pair.Value, piece);
        else
            bag.Error(
                token.At,
                $"{Diagnostic.Shown(token.Text)} is not key=value",
                $"write key=value, {example}; if it has a comma, in double quotes, and a double quote in it twice: "
                    + "\"key=a,b\""
            );
    }

    private void Add(CmToken key, CmToken value, CmLine line)
    {
        if (table.Reserved.Contains(key.Text))
        {
            bag.Warn(key.At, $"{key.Text} is accepted, without effect", table.RemedyForReserved);
            return;
        }
        if (table.Find(key.Text) is not { Name: var name } known)
        {
            var what = $"unknown key {Diagnostic.Shown(key.Text)}";
            bag.Add(Diagnostic.Warning(key.At, what, table.RemedyForUnknown(key.Text)) with { IsUnknownName = true });
            return;
        }
        if (_pairs.TryGetValue(name, out var earlier))
        {
            var what = key.Text == name ? $"{name} is given twice" : $"{key.Text} means {name}, which is given already";
            bag.Warn(key.At, $"{what} (line {earlier.Value.At.Line})", "keep one of them; the last one counts");
        }
        else if (name != key.Text)
        {
            bag.Warn(
                key.At,
                $"{key.Text} is another spelling of {name}",
                $"write {name}; it counts as that{known.SpellingRemark}"
            );
        }
        _pairs[name] = (value, line);
    }

    /// <summary>Adds the keys that only <paramref name="others"/> has.</summary>
    public void AddMissing(KeyValues others)
    {
        foreach (var (key, pair) in others._pairs)
            _pairs.TryAdd(key, pair);
    }

    /// <summary>See <see cref="RefuseRow"/>.</summary>
    public bool IsRowRefused { get; private set; }

    /// <summary>Reports a bad value because of which the whole row is left out.</summary>
    public void RefuseRow(string key, string what, string remedy)
    {
        IsRowRefused = true;
        bag.Error(PositionOf(key), what, $"{remedy}; the row is left out");
    }

    public bool Has(string key) => _pairs.ContainsKey(key);

    public SourcePosition PositionOf(string key) => _pairs.TryGetValue(key, out var pair) ? pair.Value.At : owner.At;

    /// <summary>The value of a key; null if it is absent or empty.</summary>
    public CmToken? Find(string key) =>
        _pairs.TryGetValue(key, out var pair) && pair.Value.Text.Length > 0 ? pair.Value : null;

    /// <summary>The values of a list; empty if the key is absent.</summary>
    public ImmutableArray<CmToken> List(string key)
    {
        if (!_pairs.TryGetValue(key, out var pair))
            return [];
        var values = pair.Line.ListValues();
        if (values.Length <= CmLimits.ListMax)
            return values;
        bag.Error(pair.Value.At, $"{key} has more than {CmLimits.ListMax} values", "shorten it; the rest is left out");
        return values[..CmLimits.ListMax];
    }
}
