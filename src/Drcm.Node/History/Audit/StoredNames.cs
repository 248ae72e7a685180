using Drcm.StateMachine;

namespace Drcm.Node.History.Audit;

/// <summary>The numbers that the table <c>names</c> gives to actors, events, nodes and slots.
/// Single-threaded.</summary>
internal sealed class StoredNames(AuditDatabase database) : IDisposable
{
    /// <summary>Enough names for a large cluster. If there are more, they are looked up again.</summary>
    private const int KnownMax = 32_768;

    private readonly Dictionary<SlotId, long> _slots = [];
    private readonly Dictionary<string, long> _names = new(StringComparer.Ordinal);

    /// <summary>Adds a name and returns its number. Returns the stored number if the name is there already.</summary>
    private readonly Statement _find = new(
        database.Connection,
        "insert into names (name) values (?1) on conflict (name) do update set name = excluded.name returning id"
    );

    public long Of(string name)
    {
        if (_names.TryGetValue(name, out var number))
            return number;
        if (_names.Count >= KnownMax)
            _names.Clear();
        return _names[name] = Find(name);
    }

    public long? Of(NodeId? node) => node is { } id ? Of(id.Value) : null;

    public long? Of(SlotId? slot)
    {
        if (slot is not { } id)
            return null;
        if (_slots.TryGetValue(id, out var number))
            return number;
        if (_slots.Count >= KnownMax)
            _slots.Clear();
        return _slots[id] = Find(id.ToString());
    }

    public void Dispose() => _find.Dispose();

    private long Find(string name) => _find.With(1, name).Number()!.Value;
}
