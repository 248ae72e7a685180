namespace Drcm.Simulation.Databases;

/// <summary>Checks that drcm deletes data only if their acknowledged rows are elsewhere. That includes rows that an
/// operator has given up: they may be wanted later.</summary>
internal sealed class KeptRows
{
    /// <summary>The longest acknowledged WAL of each history.</summary>
    private readonly List<string> _histories = [""];

    public void Acknowledge(string rows)
    {
        if (rows.StartsWith(_histories[^1], StringComparison.Ordinal))
            _histories[^1] = rows;
        else if (!_histories.Exists(history => history.StartsWith(rows, StringComparison.Ordinal)))
            _histories.Add(rows);
    }

    /// <returns>Why data with this WAL must not have been deleted; null: they may.</returns>
    public string? WhyNeeded(string deleted, IEnumerable<SimulatedData> nodes)
    {
        var acknowledged = _histories.Max(history => deleted.AsSpan().CommonPrefixLength(history));
        var elsewhere = nodes.SelectMany(node => node.Wals).Max(wal => deleted.AsSpan().CommonPrefixLength(wal));
        return acknowledged > elsewhere
            ? $"deletes the only copy of {acknowledged - elsewhere} acknowledged rows"
            : null;
    }
}
