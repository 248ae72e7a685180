using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>Carries out the order to follow a primary. Before the replica connects, its data are kept, rewound or
/// replaced by a base backup, as <see cref="RejoinRule"/> decides.</summary>
internal sealed class FollowOrders(Attempt attempt, Follow order)
{
    private static readonly TimeSpan CompareInterval = TimeSpan.FromMilliseconds(200);

    private ReplicaFacts Facts => attempt.Facts;

    private WorkState Work => attempt.Work;

    /// <summary>Makes the data fit for the primary, starts the server as its replica, and ends when it
    /// streams.</summary>
    public async Procedure FollowAsync()
    {
        attempt.RefuseIfHeldStopped();
        if (Work.TakeReinitRequest() is { } answerReinit)
        {
            await ReinitAsync(answerReinit);
        }
        else
        {
            await attempt.DoAsync(new Step.CheckDisks());
            await RejoinAsync(await FindFactsAsync());
        }
        await attempt.RememberAsync(memory => memory.InHistoryAfter(order.Loss).WithoutRunByHand());
        // Data that were just rewound or copied have the history of the primary.
        Work.IsComparedWithPrimary |= Work.Progress.IsRejoining;
        // A server that has ended since its checks is checked again. Somebody may have stopped it to replace its data.
        if (!Work.Progress.IsRejoining && !Facts.IsUnstarted)
            _ = attempt.RunningOrThrow;
        // A takeover may have started the server without sessions. Only a restart allows them again.
        if (Facts.Server is { IsHotStandbyOff: true })
            await attempt.StopAtOnceAsync();
        if (Facts.Server is null)
            await attempt.DoAsync(new Step.StartFollowing(order.Primary));
        attempt.Maintenance.MayStart = false;
        await ReceiveAsync();
        Work.ClearOrderProblems();
        await attempt.DoAsync(new Step.RemoveFormerData());
    }

    /// <summary>Ends when the replica receives WAL from the primary.</summary>
    public async Procedure ReceiveAsync()
    {
        while (await attempt.AskAsync(new Step.Receive(order.Primary)) is { } obstacle)
        {
            if (obstacle == StreamObstacle.WalRemoved)
            {
                await attempt.TellAsync(
                    "the primary no longer has the WAL that this copy needs; copying all data instead"
                );
                await RejoinAsync(KnownFacts(ReplaceReason.WalRemoved));
                Work.IsComparedWithPrimary = true;
            }
            else
            {
                await attempt.TellAsync("the replica restarts: its program was replaced, and it receives no WAL");
                await attempt.StopAtOnceAsync();
            }
            await attempt.DoAsync(new Step.StartFollowing(order.Primary));
            attempt.Maintenance.MayStart = false;
        }
    }

    /// <summary>Replaces the data for <c>drcm postgres reinit</c>. There is one attempt: after a failure, the replica
    /// follows with the data that it has.</summary>
    private async Procedure ReinitAsync(Action<string?> answer)
    {
        try
        {
            await RejoinAsync(KnownFacts(ReplaceReason.Reinit));
            answer(null);
        }
        catch (Exception e)
        {
            answer(e is OperationCanceledException ? WorkState.ReinitInterrupted : e.Message);
            throw;
        }
    }

    /// <summary>Finds the facts that <see cref="RejoinRule"/> asks for.</summary>
    private async Procedure<RejoinFacts> FindFactsAsync()
    {
        var facts = KnownFacts();
        while (true)
        {
            switch (RejoinRule.Decide(order, facts).Step)
            {
                case RejoinStep.Identify:
                    var isReplica = await attempt.AskAsync(new Step.Identify(order.Primary));
                    facts = KnownFacts() with { IsReplicaOfPrimary = isReplica };
                    break;
                case RejoinStep.Detach:
                    if (await TryDetachAsync() is not { } end)
                        return KnownFacts(ReplaceReason.Unusable);
                    if (!attempt.RunningOrThrow.IsReady)
                        Work.Progress = Work.Progress with { FactsWithoutSession = ServerFacts.OfClosed(end) };
                    facts = KnownFacts() with { End = end };
                    break;
                case RejoinStep.AskPrimary:
                    // Until there is a primary to copy from, given-up data count as whole: an operator may need them.
                    await (
                        facts.IsGivenUp
                            ? attempt.DoAsync(new Step.Reach(order.Primary))
                            : CompareAsync(facts.End!.Value)
                    );
                    facts = KnownFacts() with { End = facts.End, HasAskedPrimary = true };
                    break;
                default:
                    return facts;
            }
        }
    }

    /// <summary>What the files and the memory show, without a question to any server.</summary>
    private RejoinFacts KnownFacts(ReplaceReason? demand = null) =>
        new()
        {
            Demand = demand,
            IsDamaged = Facts.IsDamaged,
            HasKnownPosition = attempt.Memory.DurableWalEnd != default,
            IsUnstarted = Facts.IsUnstarted,
            IsForeign = Facts.IsForeign,
            IsRewound = Facts.IsRewound,
            IsRewoundForOrder = Facts.RewoundFor == order.Entry,
            IsGivenUp = attempt.IsGivenUp(order),
            IsStray = attempt.Memory.IsStray,
            HasRunByHand = attempt.Memory.HasRunByHand || (Facts.HasRunByHand && !Facts.IsDamaged),
            IsComparedWithPrimary = Work.IsComparedWithPrimary,
        };

    /// <summary>If the server fails, the administrator has to ask for a base backup by removing the memory from the
    /// spool: a base backup would not help against a wrong setting or a disk that is not mounted. Data that have left
    /// the history are replaced in any case.</summary>
    /// <returns>The end of the WAL; null: the server did not start or refuses drcm, and needs a base backup.</returns>
    private async Procedure<WalEnd?> TryDetachAsync()
    {
        var newCopy = $"remove {attempt.Paths.Memory} for a new copy";
        try
        {
            return await new Detachment(attempt, order).DetachAsync();
        }
        catch (ReplicaException e) when (e.IsLockedOut && !attempt.Maintenance.IsOn)
        {
            if (Facts.IsMemoryOnDisk)
                throw new ReplicaException($"{e.Message}; allow that on the primary, then {newCopy}", e);
        }
        catch (Exception e)
            when (e is ReplicaException or IOException
                && !attempt.Maintenance.IsOn
                && Facts.Server is not { IsReady: true }
            )
        {
            if (e is ReplicaException { IsOfAccessRules: true })
                throw new ReplicaException($"{e.Message}; correct {attempt.Paths.AccessRules}", e);
            if (Facts.IsMemoryOnDisk && !(attempt.Memory.IsStray && attempt.IsGivenUp(order)))
                throw new ReplicaException($"{e.Message}; correct that. Only if the data are damaged, {newCopy}", e);
        }
        return null;
    }

    /// <summary>The replica stays detached until the primary has answered.</summary>
    private async Procedure CompareAsync(WalEnd end)
    {
        var server = attempt.RunningOrThrow;
        while (await new PrimaryComparison(attempt, order, end).WhyNotDoneAsync() is { } why)
        {
            var problem = $"the primary cannot be reached: {why}";
            Work.SetWaitReason(problem);
            await attempt.DoAsync(new Step.Wait(CompareInterval));
            if (attempt.RunningOrThrow != server)
                throw new ReplicaException(problem);
        }
    }

    /// <summary>Keeps, rewinds or replaces the data, as <see cref="RejoinRule"/> decides from complete facts.</summary>
    private async Procedure RejoinAsync(RejoinFacts facts)
    {
        switch (RejoinRule.Decide(order, facts))
        {
            case { Step: RejoinStep.Keep }:
                break;
            case { Step: RejoinStep.Retry }:
                throw new ReplicaException("the primary has too many clients to be compared with this copy");
            case { Step: RejoinStep.Restart }:
                ReportRejoining();
                await attempt.StopAtOnceAsync();
                break;
            case { Step: RejoinStep.Rewind, Former: { } former } when facts.End is { } end:
                ReportRejoining();
                if (!await RewindAsync(end, former.Why))
                    await ReplaceAsync(former);
                break;
            case { Step: RejoinStep.Replace, Former: { } former, Reason: var reason }:
                if (reason == ReplaceReason.Foreign)
                    attempt.RefuseIfDataAreMissing();
                // These data are known to be of this database, so the report need not wait for the primary's answer.
                if (reason is ReplaceReason.StaleRewind or ReplaceReason.UnknownFork)
                    ReportRejoining();
                await ReplaceAsync(former);
                break;
            default:
                throw new InvalidOperationException($"the facts are incomplete: {facts}");
        }
    }

    /// <returns>False: the data have to be replaced instead.</returns>
    private async Procedure<bool> RewindAsync(WalEnd end, string evidence)
    {
        var fork = order.History.Last(promotion => promotion.From.Timeline == end.Timeline).From;
        attempt.Maintenance.ThrowIfOn();
        if (!await attempt.AskAsync(new Step.PrepareRewind(order.Primary, fork, end, evidence)))
            return false;
        attempt.Maintenance.ThrowIfOn();
        if (!await attempt.AskAsync(new Step.Rewind(order.Primary, evidence)))
            return false;
        await attempt.RememberAsync(memory => memory with { DurableWalEnd = default });
        await attempt.DoAsync(new Step.MarkRewound(order.History[^1].At));
        return true;
    }

    /// <summary>Replaces the data by a base backup. The copy gets a new name first, so that what the former one has
    /// confirmed does not count for it.</summary>
    private async Procedure ReplaceAsync(FormerData former)
    {
        former = await attempt.AskAsync(new Step.FindOtherDatabase(order)) ?? former;
        ReportRejoining();
        attempt.Maintenance.ThrowIfOn();
        await attempt.DoAsync(new Step.Copy(order.Primary));
        attempt.Maintenance.ThrowIfOn();
        await attempt.DoAsync(new Step.StopAtOnce());
        // If the exchange fails, the next attempt has to know why the former data must be kept.
        await attempt.RenameAsync(
            (blank, memory) => blank with { Loss = memory.Loss, HasRunByHand = memory.HasRunByHand }
        );
        await attempt.DoAsync(new Step.Exchange(former));
    }

    private void ReportRejoining() =>
        Work.Progress = Work.Progress with { FollowedPrimary = null, FactsWithoutSession = null, IsRejoining = true };
}
