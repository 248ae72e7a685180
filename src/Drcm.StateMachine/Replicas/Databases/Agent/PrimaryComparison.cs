using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>Compares a detached replica with the primary before it follows. If it may have commits that the primary
/// lacks, it is set aside: replaced, with its data kept. Each start of daemon or server needs this once, because the
/// data may have changed. If the primary may be the one with the wrong data, the replica waits.</summary>
/// <param name="end">End of the replica's WAL.</param>
internal sealed class PrimaryComparison(Attempt attempt, Follow order, WalEnd end)
{
    private readonly HistoryCheck _history = new(attempt, order);

    /// <summary>The copy is still on the timeline from before <c>drcm postgres init</c>. The first promotion has no
    /// known position (<c>long.MaxValue</c>), so this copy may be newer than the data that init has taken.</summary>
    private bool IsFromBeforeInit =>
        order.History.LastOrDefault(p => p.From.Timeline == end.Timeline) is { From.Position: long.MaxValue };

    /// <returns>Why the comparison has to be repeated; null: the replica may continue.</returns>
    public async Procedure<string?> WhyNotDoneAsync()
    {
        try
        {
            if (!attempt.Work.IsComparedWithPrimary)
                await CompareAsync();
        }
        catch (ReplicaException e)
        {
            // A primary without a free session is not compared: its clients may hold them all because their commits
            // wait for this replica. Streaming needs no such session.
            if (!e.IsFull || IsFromBeforeInit)
                return e.Message;
        }
        await CheckAheadAsync();
        return null;
    }

    private async Procedure CompareAsync()
    {
        var forks = (await attempt.AskAsync(new Step.ReadHistory(end.Timeline))).Forks;
        // A stray copy is already known to have another history, and is replaced anyway.
        var isStray = attempt.Memory.IsStray;
        var primary = await attempt.AskAsync(
            new Step.Compare(order.Primary, history => isStray ? null : SharedEnd(forks, history))
        );
        var why =
            isStray ? null
            : !Continues(primary, forks) ? WhyOtherHistory(primary, forks)
            : IsFromBeforeInit ? WhyNewerThanBeginning(primary)
            : await WhyOwnWalAsync(primary, forks);
        if (why is not null)
            await _history.SetAsideAsync(why);
        attempt.Work.IsComparedWithPrimary = true;
    }

    private static bool Continues(PrimaryHistory primary, ImmutableArray<WalEnd> forks) =>
        primary.IsSameSystem && primary.Forks.AsSpan().StartsWith(forks.AsSpan());

    /// <summary>How far the WAL must be equal. WAL after the fork was never acknowledged, and is rewound.</summary>
    /// <returns>Null: no WAL is compared, as with a primary that is still in recovery (<c>End</c> is null).</returns>
    private WalEnd? SharedEnd(ImmutableArray<WalEnd> forks, PrimaryHistory primary)
    {
        if (!Continues(primary, forks))
            return null;
        if (forks.Length == primary.Forks.Length)
            return !IsFromBeforeInit && end.Position <= primary.End ? end : null;
        var fork = primary.Forks[forks.Length];
        return primary.End is null && !IsFromBeforeInit ? null
            : fork < end ? fork
            : end;
    }

    private string WhyOtherHistory(PrimaryHistory primary, ImmutableArray<WalEnd> forks)
    {
        // Somebody may have restored a backup there. Then this copy is the one with the commits.
        var isPrimaryOlder = primary.IsSameSystem && forks.AsSpan().StartsWith(primary.Forks.AsSpan());
        if (primary.End is null || attempt.Maintenance.IsOn || isPrimaryOlder)
            throw new ReplicaException($"the server at {primary.Host} does not have the history of this copy");
        return primary.IsSameSystem
            ? $"has another timeline {end.Timeline} than the primary"
            : "is another database than the primary";
    }

    private string? WhyNewerThanBeginning(PrimaryHistory primary) =>
        primary.Forks.Where(f => f.Timeline == end.Timeline).ToArray() is not [var fork]
            ? throw new ReplicaException("it is not promoted yet")
        : fork < end ? "has newer rows than the data with which the database began"
        : primary.HasSameWal != true ? "may have rows that the data with which the database began lack"
        : null;

    /// <summary>Somebody may have run the copy as a primary, and made it a replica again. It would confirm commits that
    /// it lacks.</summary>
    private async Procedure<string?> WhyOwnWalAsync(PrimaryHistory primary, ImmutableArray<WalEnd> forks)
    {
        var isLonger = forks.Length == primary.Forks.Length && end.Position > primary.End;
        if (!isLonger && primary.HasSameWal != false)
            return null;
        // A server that has not used this order's promotion may run on a backup. Then this copy has the commits.
        var reports = await attempt.AskAsync(new Step.AskNodes());
        if (attempt.Maintenance.IsOn || !reports.Any(r => r.Role == ReplicaRole.Primary && r.Used == order.Entry))
            throw new ReplicaException($"the server at {primary.Host} lacks WAL that this copy has");
        return $"has WAL on timeline {end.Timeline} that the primary has not written";
    }

    /// <summary>The primary may have lost flushed WAL, as to a snapshot, and this replica has answered too late for the
    /// takeover to notice (rule 11 of docs/internals/postgres.md).</summary>
    private async Procedure CheckAheadAsync()
    {
        if (Lineage.SetBackTo(order.History, end) is null)
            return;
        // After an ordinary crash, a replica may have the first pages of a record that the primary has dropped.
        var whole = Lineage.EndsRecord(end) ? end : await attempt.AskAsync(new Step.FindLastRecord(end));
        if (Lineage.SetBackTo(order.History, whole) is { } fork)
            await _history.SetAsideAsync(
                $"may have acknowledged rows that the primary lacks, which was set back from {whole} to {fork}"
            );
    }
}
