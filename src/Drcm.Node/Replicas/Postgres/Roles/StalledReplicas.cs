using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Finds, on the primary, the replicas that have stopped confirming WAL, so that the leader can remove them
/// from the list of synchronous replicas. A replica whose receiver or disk hangs still reports that it streams. Commits
/// could wait for it forever.</summary>
internal sealed class StalledReplicas
{
    /// <summary>How long a stalled replica without a connection is remembered. By then, it no longer reports that it
    /// streams.</summary>
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(10);

    /// <summary>Each replica's last confirmed position, and the age of that confirmation. <c>Estimated</c> is the part
    /// of that age that is guessed (<c>ConfirmationAge</c>). It counts towards stalled, but not towards late.</summary>
    private readonly Dictionary<string, (long Flushed, TimeSpan UnconfirmedFor, TimeSpan Estimated)> _replicas = [];

    /// <summary>How much longer each replica counts as late.</summary>
    private readonly Dictionary<string, TimeSpan> _lateTimeLeft = [];

    private readonly HashSet<string> _presumedStalled = [];

    /// <summary>The primary has not been polled yet. If this daemon has not seen the promotion either,
    /// <c>ServerWatch</c> calls <c>Doubt</c> first.</summary>
    public bool IsNew { get; private set; } = true;

    /// <summary>The replicas that are unusually slow to confirm. No decision of the leader uses them.</summary>
    public ImmutableArray<string> Late => [.. _lateTimeLeft.Keys.Order(StringComparer.Ordinal).Take(Limits.NodesMax)];

    /// <summary>Counts these replicas as stalled until they confirm more, or have all WAL. A daemon that starts beside
    /// a running primary calls it for the replicas that commits do not wait for: they may have stalled.</summary>
    public void Doubt(IEnumerable<KeyValuePair<string, long>> flushed)
    {
        foreach (var (replica, position) in flushed)
        {
            _replicas[replica] = (position, TimeSpan.Zero, TimeSpan.Zero);
            _presumedStalled.Add(replica);
        }
    }

    /// <summary>Takes the result of one poll.</summary>
    /// <param name="elapsed">Time since the last call.</param>
    /// <param name="primaryWalEnd">End of the primary's flushed WAL.</param>
    /// <param name="flushed">What each connected replica has confirmed.</param>
    /// <returns>The stalled replicas. One that leaves the list stays stalled until it confirms more WAL.</returns>
    public ImmutableArray<string> After(
        TimeSpan elapsed,
        TimeSpan hangTimeout,
        SyncList list,
        long primaryWalEnd,
        IReadOnlyDictionary<string, long> flushed
    )
    {
        IsNew = false;
        // Replicas at the primary's site are not in the list, and may still be the target of a switchover.
        foreach (var replica in list.Members.Union(flushed.Keys.Where(ReplicaName.HasSlot)))
            _ = _replicas.TryAdd(replica, default);
        foreach (var (replica, (flushedBefore, unconfirmedFor, estimated)) in _replicas.ToArray())
        {
            var isConnected = flushed.TryGetValue(replica, out var position);
            var hasConfirmed = isConnected && (position > flushedBefore || position >= primaryWalEnd);
            var age = position < primaryWalEnd ? ConfirmationAge(elapsed, hangTimeout) : TimeSpan.Zero;
            if (hasConfirmed && _presumedStalled.Contains(replica))
                _replicas.Remove(replica);
            else if (hasConfirmed)
                _replicas[replica] = (position, age, age);
            else if (!isConnected && !list.Copies.Contains(replica) && MayForget(replica, unconfirmedFor))
                _replicas.Remove(replica);
            else
                _replicas[replica] = (flushedBefore, unconfirmedFor + elapsed, estimated);
        }
        _presumedStalled.IntersectWith(_replicas.Keys);
        foreach (var (replica, left) in _lateTimeLeft.ToArray())
        {
            if (left > elapsed)
                _lateTimeLeft[replica] = left - elapsed;
            else
                _lateTimeLeft.Remove(replica);
        }
        // A replica without a connection reports that itself.
        foreach (
            var (replica, _) in _replicas.Where(entry =>
                entry.Value.UnconfirmedFor - entry.Value.Estimated > ServerWatch.LateAfter
                && flushed.ContainsKey(entry.Key)
            )
        )
            _lateTimeLeft[replica] = ServerWatch.LateFor;
        var stalled = _replicas
            .Where(entry => entry.Value.UnconfirmedFor >= hangTimeout)
            .Select(entry => entry.Key)
            .Union(_presumedStalled);
        return [.. stalled.Order(StringComparer.Ordinal).Take(Limits.NodesMax)];

        bool MayForget(string replica, TimeSpan unconfirmedFor) =>
            unconfirmedFor < hangTimeout
                ? !_presumedStalled.Contains(replica)
                : unconfirmedFor - hangTimeout > ForgetAfter;
    }

    /// <summary>The likely age of a confirmation that arrived between two polls. It is at most a tenth of the timeout,
    /// so that a replica that has just confirmed is never stalled.</summary>
    private static TimeSpan ConfirmationAge(TimeSpan elapsed, TimeSpan hangTimeout) =>
        TimeSpan.FromTicks(Math.Min(elapsed.Ticks / 2, hangTimeout.Ticks / 10));
}
