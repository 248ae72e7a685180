using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>The quorum rule for a promotion that loses no acknowledged commit (rule 5). If k of the n successors have
/// confirmed each commit, any n - k + 1 of them include one that has it. The new primary needs at least as much WAL as
/// that many successors, or as the last primary.</summary>
/// <remarks>The leader checks it before a failover. The successors are the synchronous replicas that are proven to have
/// caught up. <c>Copy</c> names a node's data. A last primary that <c>IsSetBack</c> has lost flushed WAL, and does not
/// count. The numbered rules are in docs/internals/postgres.md.</remarks>
internal static class Succession
{
    /// <summary>Whether these replicas include one that has every acknowledged commit: the last primary, or n - k + 1
    /// successors. Until successors are proven, the synchronous replicas since the promotion (<c>EarlySuccessors</c>)
    /// count, if one of them has WAL of the new timeline. After a possible split brain, the last primary and all
    /// successors are needed.</summary>
    public static bool CoversAllCommits(DatabaseState database, IEnumerable<ReportedReplica> replicas)
    {
        var successors = database.Successors.Members;
        if (database.IsInDoubt)
        {
            return successors
                .Remove(DatabaseState.Doubt)
                .Add(database.Last.Copy)
                .IsSubsetOf(replicas.Select(c => c.Report.Copy));
        }
        ReportedReplica[] intact = [.. replicas.Where(c => !c.IsSetBack)];
        var early = database.EarlySuccessors;
        return intact.Any(c => c.Node == database.Last.Node && c.Report.Copy == database.Last.Copy)
            || AreEnoughOf(database.Successors, intact)
            || (
                AreEnoughOf(early, intact)
                && intact.Any(c => early.Copies.Contains(c.Report.Copy) && IsPast(database.Last.From, c.Report.End))
            );
    }

    /// <summary>Whether a replica may be promoted: it has at least as much WAL as enough others.</summary>
    /// <param name="answers">Reports of this takeover.</param>
    public static bool MayBePromoted(
        DatabaseState database,
        IEnumerable<ReportedReplica> answers,
        ReportedReplica replica
    ) => CoversAllCommits(database, answers.Where(a => a.Report.End <= replica.Report.End));

    private static bool AreEnoughOf(SyncList list, ReportedReplica[] replicas) =>
        !list.IsNobody && replicas.Count(c => list.Copies.Contains(c.Report.Copy)) > list.Members.Count - list.Needed;

    /// <summary>Whether a copy has WAL of the timeline that began at the fork. It then has all older commits, and its
    /// own promotion would not repeat the number of that timeline (rule 6).</summary>
    private static bool IsPast(WalEnd fork, WalEnd end) => end.Timeline > fork.Timeline && end.Position > fork.Position;
}
