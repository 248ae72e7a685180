using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>Makes this node's server a replica that receives no WAL, and finds the end of its WAL. That is the answer
/// to a takeover (rule 4 of docs/internals/postgres.md), and the first part of each other change of role.</summary>
/// <remarks>Only then is the end of the WAL final. So this is also the time to check that the promotions in the cluster
/// log explain the timeline of the data, and that no WAL was lost.</remarks>
internal sealed class Detachment(Attempt attempt, ReplicaOrder order)
{
    private readonly HistoryCheck _history = new(attempt, order);

    private ReplicaFacts Facts => attempt.Facts;

    /// <summary>Detaches the server, and reports the end of its WAL, from which the leader chooses the next primary.
    /// Incomplete or given-up data report none.</summary>
    public async Procedure AnswerTakeoverAsync()
    {
        attempt.RefuseIfHeldStopped();
        if (Facts.IsForeign)
            attempt.RefuseIfDataAreMissing();
        // A stored position shows that somebody has restored a backup: drcm clears it for its own rewinds and copies.
        if (Facts.IsUnstarted && attempt.Memory.DurableWalEnd != default)
            await attempt.RenameAsync();
        if (Facts.IsDamaged || Facts.IsUnstarted || Facts.IsForeign || await IsRewoundAndClosedAsync())
            throw new ReplicaException(ReplicaAgent.IncompleteCopy);
        // After a switchover or a failed promotion, the others answer first, even if this order is repeated.
        if (attempt.Work.PausedUntil - Facts.Now is { Ticks: > 0 } rest)
            await attempt.DoAsync(new Step.Wait(rest));
        var end = await DetachOrStopAsync();
        if (attempt.IsGivenUp(order))
        {
            throw new ReplicaException(
                attempt.Memory.IsStray
                    ? "this copy has left the history of the database; it needs a primary to copy from"
                    : "an operator has given up the rows of this copy; it needs a primary to copy from"
            );
        }
        attempt.Work.Progress = attempt.Work.Progress with { FinalWalEnd = end };
    }

    /// <summary>Stops a primary, and runs the server as a replica that receives nothing, even if restarted.</summary>
    /// <returns>The end of its WAL.</returns>
    public async Procedure<WalEnd> DetachAsync()
    {
        try
        {
            return await DetachAsync(isWithoutSessions: false);
        }
        catch (ReplicaException e) when (e.IsCatalogLocked)
        {
            await attempt.TellAsync("PostgreSQL restarts, because sessions wait for a lock from the WAL");
            await attempt.StopAtOnceAsync();
            return await DetachAsync(isWithoutSessions: true);
        }
    }

    /// <summary>Whether rewound data accept no session until they get WAL from a primary.</summary>
    private async Procedure<bool> IsRewoundAndClosedAsync() =>
        Facts is { IsRewound: true, Server.IsReady: false } && await attempt.AskAsync(new Step.Inspect());

    private async Procedure<WalEnd> DetachOrStopAsync()
    {
        try
        {
            return await DetachAsync();
        }
        catch (ReplicaException e) when (e.IsOfLostFile && !attempt.Maintenance.IsOn)
        {
            await attempt.TellAsync($"PostgreSQL restarts, because it accepts no session: {e.Message}");
            await attempt.StopAtOnceAsync();
            throw;
        }
    }

    private async Procedure<WalEnd> DetachAsync(bool isWithoutSessions)
    {
        await StopIfNeededAsync();
        var started = Facts.Server is null ? await StartAsync(isWithoutSessions) : null;
        await attempt.RememberAsync(memory => memory with { IsPromoting = false });
        attempt.Maintenance.MayStart = false;
        if (started is { IsReady: false } && Facts.IsRewound)
            throw new ReplicaException(ReplicaAgent.IncompleteCopy);
        var server = attempt.RunningOrThrow;
        var end = await attempt.AskAsync(new Step.Detach(order, started));
        await _history.CheckDetachedAsync(end);
        attempt.Work.CheckedServer = server.Id;
        return end;
    }

    private async Procedure StopIfNeededAsync()
    {
        // In maintenance, leave the administrator's shutdown alone. Completing it would let drcm restart the server.
        if (Facts.Server is { IsStopping: true })
            attempt.Maintenance.ThrowIfStartForbidden();
        if (Facts.HasRunByHand)
        {
            attempt.Maintenance.ThrowIfOn();
            await attempt.RememberAsync(memory => memory with { HasRunByHand = true });
        }
        // A promotion may have succeeded although drcm has received no answer to it.
        var mayBePrimary =
            attempt.Memory.IsPromoting || Facts.LacksStandbySignal || Facts.Server is { IsPrimary: true };
        if (mayBePrimary || (Facts.Server is not null && await attempt.AskAsync(new Step.Inspect())))
            await attempt.StopAtOnceAsync();
    }

    private async Procedure<RunningServer> StartAsync(bool isWithoutSessions)
    {
        attempt.Maintenance.ThrowIfStartForbidden();
        await _history.CheckStoppedAsync();
        await attempt.DoAsync(new Step.StartDetached(isWithoutSessions));
        return attempt.RunningOrThrow;
    }
}
