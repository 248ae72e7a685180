using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Finds the replicas that leave WAL of the primary unconfirmed. One whose receiver or disk hangs takes itself
/// for streaming.</summary>
internal sealed class StalledReplicas
{
    /// <summary>By then, a receiver that has lost its connection no longer takes itself for streaming.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, (long Flushed, TimeSpan Still)> _copies = [];

    /// <summary>How much longer each copy counts as late.</summary>
    private readonly Dictionary<string, TimeSpan> _late = [];

    private readonly HashSet<string> _doubted = [];

    /// <summary>There has been no look at this server yet.</summary>
    public bool IsNew { get; private set; } = true;

    /// <summary>See <see cref="ReplicaReport.Late"/>.</summary>
    public ImmutableArray<string> Late => [.. _late.Keys.Order(StringComparer.Ordinal).Take(Limits.NodesMax)];

    /// <summary>These copies count as stalled until they confirm more, or have all WAL. A daemon that starts beside a
    /// running primary does not know why they are missing from the list.</summary>
    public void Doubt(IEnumerable<KeyValuePair<string, long>> flushed)
    {
        foreach (var (copy, position) in flushed)
        {
            _copies[copy] = (position, TimeSpan.Zero);
            _doubted.Add(copy);
        }
    }

    /// <param name="passed">Time since the last call.</param>
    /// <param name="end">End of the primary's flushed WAL.</param>
    /// <param name="flushed">What each connected copy has confirmed.</param>
    /// <returns>The stalled copies. They stay so outside of the list, until they confirm something.</returns>
    public ImmutableArray<string> After(
        TimeSpan passed,
        TimeSpan limit,
        SyncList list,
        long end,
        IReadOnlyDictionary<string, long> flushed
    )
    {
        IsNew = false;
        foreach (var copy in list == SyncList.Closed ? [] : list.Copies)
            _ = _copies.TryAdd(copy, default);
        foreach (var (copy, (before, still)) in _copies.ToArray())
        {
            var isConnected = flushed.TryGetValue(copy, out var position);
            var hasConfirmed = isConnected && (position > before || position >= end);
            if (hasConfirmed && _doubted.Contains(copy))
                _copies.Remove(copy);
            else if (hasConfirmed)
                _copies[copy] = (position, TimeSpan.Zero);
            else if (!isConnected && !list.Copies.Contains(copy) && IsOver(copy, still))
                _copies.Remove(copy);
            else
                _copies[copy] = (before, still + passed);
        }
        _doubted.IntersectWith(_copies.Keys);
        foreach (var (copy, left) in _late.ToArray())
        {
            if (left > passed)
                _late[copy] = left - passed;
            else
                _late.Remove(copy);
        }
        // A replica without a connection reports that itself.
        foreach (
            var (copy, _) in _copies.Where(c => c.Value.Still > ServerWatch.LateAfter && flushed.ContainsKey(c.Key))
        )
            _late[copy] = ServerWatch.LateFor;
        var stalled = _copies.Where(c => c.Value.Still >= limit).Select(c => c.Key).Union(_doubted);
        return [.. stalled.Order(StringComparer.Ordinal).Take(Limits.NodesMax)];

        bool IsOver(string copy, TimeSpan still) => still < limit ? !_doubted.Contains(copy) : still - limit > Memory;
    }
}
