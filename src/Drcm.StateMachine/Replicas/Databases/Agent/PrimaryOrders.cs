using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>Carries out the orders for a primary: to be promoted, to serve with a list of synchronous replicas, and to
/// stop for a switchover. The numbered rules are in docs/internals/postgres.md.</summary>
internal sealed class PrimaryOrders(Attempt attempt)
{
    /// <summary>How long the former primary stays stopped after a switchover. Its start would take processor and disk
    /// from the next primary, if both hosts are virtual ones on the same machine.</summary>
    private static readonly TimeSpan SwitchoverPause = TimeSpan.FromSeconds(1);

    /// <summary>How long this replica waits after a failed promotion, so that the others report their WAL first in the
    /// next takeover.</summary>
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(2);

    private WorkState Work => attempt.Work;

    /// <summary>Promotes the server, at most once for each entry of the log (rule 1).</summary>
    public async Procedure PromoteAsync(Promote order)
    {
        if (attempt.Memory.UsedPromotion == order.Entry)
            return;
        attempt.IsPromoting = true;
        // If the server has restarted since it answered the takeover, it may run on other data.
        var isChecked = attempt.Facts.Server is { IsPrimary: false } server && server.Id == Work.CheckedServer;
        if (!isChecked || attempt.Facts.LacksStandbySignal)
            _ = await new Detachment(attempt, order).DetachAsync();
        // The detach renames data that fail its checks. The promotion was not meant for those.
        if (order.History is [.., var promoted] && promoted.Copy != attempt.Memory.Name)
            return;
        Work.Progress = Work.Progress with { IsPromoting = true };
        try
        {
            // Stored first, so that a crash cannot lead to a second start as a primary under this entry.
            await attempt.RememberAsync(memory => memory.Promoting(order.Entry).InHistoryAfter(order.Loss));
            await attempt.DoAsync(new Step.BecomePrimary(order));
            if (await new HistoryCheck(attempt, order).SetAsideIfPromotedEarlyAsync())
                await attempt.StopAtOnceAsync();
            await attempt.RememberAsync(memory => memory.WithoutRunByHand());
        }
        catch (ReplicaException e)
        {
            Work.NoteFailedPromotion(attempt.Facts.Now, e.Logged ?? e.Message);
            Work.PausedUntil = attempt.Facts.Now + FailurePause;
            await attempt.TellAsync(Work.FailedPromotion!);
            throw;
        }
        finally
        {
            Work.Progress = Work.Progress with { IsPromoting = false };
        }
    }

    /// <summary>Gives the running primary its synchronous replicas, and reports the WAL position from which commits are
    /// proven to wait for them. Only then may a failover rely on them (rule 3).</summary>
    public async Procedure ServeAsync(Serve order)
    {
        // Stop a server that was promoted by hand. With synchronous replicas, it would acknowledge commits on a
        // timeline that counts in no takeover (rules 1 and 9).
        if (await new HistoryCheck(attempt, order).WasPromotedByHandAsync())
            _ = await new Detachment(attempt, order).DetachAsync();
        if (!attempt.RunningOrThrow.IsPrimary)
            throw new ReplicaException(Work.FailedPromotion ?? "PostgreSQL is no primary");
        Work.NoteServing();
        var since = await attempt.AskAsync(new Step.Enforce(order));
        Work.ClearOrderProblems();
        Work.Progress = Work.Progress with { List = order.List, InForceSince = since };
        await attempt.RememberAsync(memory => memory with { IsPromoting = false });
        await attempt.DoAsync(new Step.Checkpoint());
    }

    /// <summary>Waits until the target of the switchover has all WAL, and then stops this primary.</summary>
    public async Procedure SwitchOverAsync(DemoteForSwitchover order)
    {
        await attempt.DoAsync(new Step.Drain(order.To));
        Work.Progress = Work.Progress with { IsSwitchedOver = true };
        await attempt.StopAtOnceAsync();
        Work.PausedUntil = attempt.Facts.Now + SwitchoverPause;
    }
}
