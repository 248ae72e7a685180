using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>Checks that the promotions in the cluster log explain the history of this node's data. Otherwise the copy
/// becomes stray: it counts in no takeover unless an operator chooses it, and is kept when it is replaced.</summary>
/// <remarks>Timeline numbers are not enough: somebody may have promoted a replica, or started it as a primary, and then
/// the next promotion of the log takes the same number. This is rule 9 of docs/internals/postgres.md.</remarks>
internal sealed class HistoryCheck(Attempt attempt, ReplicaOrder order)
{
    private ReplicaFacts Facts => attempt.Facts;

    /// <summary>Sets the copy aside if it was a primary without a promotion in the log. Call before the server starts
    /// as a replica, which hides that it was a primary.</summary>
    public async Procedure CheckStoppedAsync()
    {
        if (order.History.IsEmpty || Facts.HasBackupLabel || Facts.IsRewound || Facts.IsForeign)
            return;
        var (hasRunByHand, lastRun) = (Facts.HasRunByHand, await attempt.AskAsync(new Step.ReadLastRun()));
        // In doubt: after a split brain of two nodes, drcm may have promoted this copy in entries that were discarded.
        if (!hasRunByHand && (lastRun.WasReplica || order.IsInDoubt))
            return;
        var newest = await attempt.AskAsync(new Step.ReadHistory());
        if (WasPromotedByLog(newest))
            return;
        // A server that was started by hand uses the administrator's archive_command.
        var warning =
            lastRun.HasArchived && newest.Timeline > attempt.Memory.DurableWalEnd.Timeline
                ? $", and has archived its timeline {newest.Timeline} (remove these files from the WAL archive, "
                    + "and take a new backup)"
                : "";
        await SetAsideAsync(
            hasRunByHand
                ? $"has run as a primary without an order of the cluster{warning}"
                : "was a primary in a history that the cluster does not continue"
        );
    }

    /// <summary>Whether somebody else has begun the timeline of the running primary.</summary>
    public async Procedure<bool> WasPromotedByHandAsync() =>
        Facts.HasRunByHand
        && !order.History.IsEmpty
        && !WasPromotedByLog(await attempt.AskAsync(new Step.ReadHistory()));

    /// <summary>Sets the copy aside if no promotion in the log has begun its timeline. Renames it if it has lost WAL.
    /// </summary>
    /// <param name="end">End of the WAL of the detached replica.</param>
    public async Procedure CheckDetachedAsync(WalEnd end)
    {
        if (!order.IsInDoubt)
            await CheckTimelineAsync(await attempt.AskAsync(new Step.ReadHistory(end.Timeline)));
        // Such data come from a backup or a snapshot, and may lack commits that the copy has confirmed.
        // A replica stores the timeline of its last checkpoint, so a newer timeline proves nothing.
        if (
            attempt.Memory is not { IsStray: false, DurableWalEnd: var known }
            || (end >= known && end.Position >= known.Position)
        )
            return;
        await attempt.RenameAsync();
        await attempt.TellAsync(
            $"the data of this node were set back: their WAL ends at {end}, and has reached {known} before. "
                + "They count as a new copy"
        );
    }

    /// <summary>After a promotion: sets the copy aside if its replay has ended before the WAL that it had reported. It
    /// may lack acknowledged commits then.</summary>
    public async Procedure<bool> SetAsideIfPromotedEarlyAsync()
    {
        if (
            order.History is not [.., var last]
            || (await attempt.AskAsync(new Step.ReadHistory())).Forks is not [.., var fork]
            || !Lineage.IsEarly(fork, last.From)
        )
            return false;
        await SetAsideAsync($"was promoted at {fork}, although it had WAL up to {last.From}");
        return true;
    }

    /// <summary>Makes the copy stray.</summary>
    /// <param name="why">What follows "the copy" in a sentence.</param>
    public async Procedure SetAsideAsync(string why)
    {
        if (attempt.Memory.IsStray)
            return;
        await attempt.RenameAsync(
            (blank, memory) => blank with { Loss = StoredReplica.Stray, WasUnmanaged = memory.WasUnmanaged }
        );
        var text = $"the copy of this node {why}. It counts for nothing, and is replaced; its data will be kept";
        await attempt.DoAsync(new Step.Tell(text, SetAsideBecause: why));
    }

    private async Procedure CheckTimelineAsync(TimelineHistory own)
    {
        if (!Lineage.Parents(own.Forks).Any(parent => Lineage.Explains(order.History, own.Timeline, parent)))
            await SetAsideAsync($"is on timeline {own.Timeline}, which no promotion of the cluster has begun");
        // A takeover trusts a copy on the newest timeline to have all WAL that the promotion names.
        if (
            order is DetachReplica { History: [.., var last] }
            && attempt.Memory.IsInHistoryAfter(order.Loss)
            && own.Forks is [.., var fork]
            && Lineage.IsEarly(fork, last.From)
        )
            await SetAsideAsync(
                $"is on a timeline that began at {fork}, although the database had WAL up to {last.From}"
            );
    }

    private bool WasPromotedByLog(TimelineHistory own) =>
        Lineage
            .Parents(own.Forks)
            .Any(parent =>
                Lineage.HasPromoted(
                    order.History,
                    attempt.Memory.Name,
                    attempt.Memory.UsedPromotion,
                    own.Timeline,
                    parent
                )
            );
}
