using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases;

/// <summary>The rule that decides whether a replica keeps its data, is rewound, or is replaced by a base backup.
/// The daemon and the simulation both call it. The numbered rules are in docs/internals/postgres.md.</summary>
/// <remarks>It runs before a node follows a primary; <c>order</c> names that primary and all promotions so far. Data
/// that may have the only copy of a commit are kept for the operator (set aside); retired data stay for some days.
/// Foreign data were not set up by drcm. Stray data have a history that the promotions do not explain.</remarks>
public static class RejoinRule
{
    private static readonly FormerData NoReplica = FormerData.Kept("they were no copy of this database");

    public static RejoinDecision Decide(Follow order, RejoinFacts facts)
    {
        ArgumentNullException.ThrowIfNull(order);
        ArgumentNullException.ThrowIfNull(facts);
        if (facts.Demand is { } demand)
            return Replace(order, facts, demand);
        return facts.End is { } end ? DecideByWal(order, facts, end) : DecideByFiles(order, facts);
    }

    private static RejoinDecision DecideByFiles(Follow order, RejoinFacts facts) =>
        facts switch
        {
            { IsDamaged: true } => Replace(order, facts, ReplaceReason.Damaged),
            { IsUnstarted: true, IsGivenUp: true } => Replace(
                order,
                facts with
                {
                    IsComparedWithPrimary = false,
                },
                ReplaceReason.GivenUp
            ),
            { IsForeign: true, IsReplicaOfPrimary: null } => new(RejoinStep.Identify),
            { IsForeign: true, IsReplicaOfPrimary: false } => Replace(order, facts, ReplaceReason.Foreign),
            { IsRewound: true, IsRewoundForOrder: true } => new(RejoinStep.Restart),
            { IsRewound: true } => Replace(order, facts, ReplaceReason.StaleRewind),
            { IsUnstarted: true } => new(RejoinStep.Keep),
            _ => new(RejoinStep.Detach),
        };

    private static RejoinDecision DecideByWal(Follow order, RejoinFacts facts, WalEnd end)
    {
        if (!facts.HasAskedPrimary)
            return new(RejoinStep.AskPrimary);
        if (facts.IsGivenUp)
            return Replace(order, facts, ReplaceReason.GivenUp);
        if (Lineage.Contains(order.History, end))
            return new(RejoinStep.Keep);
        if (!facts.IsComparedWithPrimary)
            return new(RejoinStep.Retry);
        // A rewind keeps nothing but the diverged WAL.
        var former = FateOf(order, facts, DataFate.Retired);
        if (former.Fate == DataFate.SetAside)
            return Replace(order, facts, ReplaceReason.OwnCommits);
        return order.History.Any(promotion => promotion.From.Timeline == end.Timeline)
            ? new(RejoinStep.Rewind, former)
            : Replace(order, facts, ReplaceReason.UnknownFork);
    }

    private static RejoinDecision Replace(Follow order, RejoinFacts facts, ReplaceReason reason)
    {
        var former = reason switch
        {
            ReplaceReason.Foreign => NoReplica,
            // Only compared data are rewound, and the stored WAL position stays until the rewind ends. It is cleared
            // before a base backup is swapped in. So damaged data with a position have been compared.
            ReplaceReason.Damaged => FateOf(
                order,
                facts with
                {
                    IsComparedWithPrimary = facts.HasKnownPosition,
                },
                DataFate.Retired
            ),
            ReplaceReason.StaleRewind => FateOf(order, facts with { IsComparedWithPrimary = true }, DataFate.Older),
            ReplaceReason.Unusable => FateOf(order, facts with { IsComparedWithPrimary = false }, DataFate.Retired),
            ReplaceReason.WalRemoved => FateOf(order, facts, DataFate.Older),
            _ => FateOf(order, facts, DataFate.Retired),
        };
        return new(RejoinStep.Replace, former, reason);
    }

    /// <summary>What becomes of the present data. Rules 4 to 6 give each later primary every acknowledged commit of
    /// the log's history. That helps only if the data are proven to belong to that history.</summary>
    private static FormerData FateOf(Follow order, RejoinFacts facts, DataFate ifProven) =>
        facts switch
        {
            { IsForeign: true, IsComparedWithPrimary: false } => NoReplica,
            { HasRunByHand: true } => FormerData.Kept(
                "somebody has run them as a primary, so they may have commits that no other node has"
            ),
            { IsStray: true } => FormerData.Kept(
                "they had left the history of the database, and may have commits that no other node has"
            ),
            { IsGivenUp: true } => FormerData.Kept(
                "they are from before a restore or an accepted loss, and may have the lost commits"
            ),
            { IsComparedWithPrimary: true } => new(ifProven, $"{order.Primary} has every acknowledged commit"),
            _ => FormerData.Kept("drcm could not compare them with those of the primary"),
        };
}
