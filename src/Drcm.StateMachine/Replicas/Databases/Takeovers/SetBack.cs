using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Detects in a takeover that the last primary has lost flushed WAL, for example to a snapshot or a disk's
/// cache (rule 11). A primary sends only what it has flushed, so a replica with a whole record that the primary lacks
/// proves the loss.</summary>
/// <remarks>Otherwise the leader would trust that primary to have every acknowledged commit. An answer is a node's
/// final WAL position after it has ended replication (<c>IsSilent</c>). <c>view</c> has the nodes' reports on their
/// data (copies), <c>Last</c> is the newest promotion, and the successors are the replicas that may replace that
/// primary. The numbered rules are in docs/internals/postgres.md.</remarks>
internal static class SetBack
{
    /// <summary>The view in which the last primary <see cref="ReportedReplica.IsSetBack"/>, if the answers show that.
    /// </summary>
    public static DatabaseView Marked(DatabaseState database, DatabaseView view)
    {
        if (
            !CanCompareWal(database)
            || view.Copies.FirstOrDefault(c => IsLastPrimary(database, c)) is not { } lastPrimary
        )
            return view;
        return HasAnswered(database, lastPrimary) && NodesAheadOf(database, view, lastPrimary).Length > 0
            ? view with
            {
                Copies = view.Copies.Replace(lastPrimary, lastPrimary with { IsSetBack = true }),
            }
            : view;
    }

    /// <summary>A clause that describes the last primary's loss of WAL; null: no answer shows one.</summary>
    public static string? Finding(DatabaseState database, DatabaseView view) =>
        view.Copies.FirstOrDefault(c => c.IsSetBack) is { } lastPrimary
            ? $"the data of {lastPrimary.Node} were set back: they lack WAL that it has sent to "
                + Words.List(NodesAheadOf(database, view, lastPrimary))
            : null;

    /// <summary>The nodes whose answers could still show a loss of WAL. They are awaited only if the promotion depends
    /// on the answer of the last primary.</summary>
    /// <param name="answers">Reports of this takeover.</param>
    public static NodeId[] Awaited(
        DatabaseState database,
        DatabaseView view,
        ReportedReplica[] answers,
        ReportedReplica chosen
    )
    {
        // The target of a switchover has received all WAL from the running primary.
        var isSwitchedOver = chosen.Node == database.Move?.Node && chosen.Node != database.Last.Node;
        if (!CanCompareWal(database) || isSwitchedOver)
            return [];
        if (Succession.MayBePromoted(database, answers.Where(a => !IsLastPrimary(database, a)), chosen))
            return [];
        var syncReplicas = database.Successors.Members.Union(database.List.Members);
        var isAnyReportMissing = !syncReplicas.IsSubsetOf(view.Copies.Select(c => c.Report.Copy));
        return
        [
            .. view
                .Up.Except(view.Parting)
                .Except(view.WithoutCopy)
                .Except(answers.Select(a => a.Node))
                .Remove(database.Last.Node)
                .Where(MayAnswer),
        ];

        bool MayAnswer(NodeId node) =>
            view.Of(node) is { } report
                ? syncReplicas.Contains(report.Copy) && report is { IsHung: false, CannotAnswer: false, Copied: null }
                : isAnyReportMissing && !view.Remote.Contains(node);
    }

    /// <summary>Whether a takeover is under way in which the comparison is valid. It is not if a replica may have been
    /// a primary in a history that this log lacks (rule 8).</summary>
    private static bool CanCompareWal(DatabaseState database) =>
        database is { AwaitsPrimary: true, IsInDoubt: false, IsLaterPrimaryGivenUp: false };

    private static bool IsLastPrimary(DatabaseState database, ReportedReplica replica) =>
        replica.Node == database.Last.Node && replica.Report.Copy == database.Last.Copy;

    private static bool HasAnswered(DatabaseState database, ReportedReplica replica) =>
        replica.Report.IsSilent && replica.Report.Entry == database.TakeoverAt;

    private static NodeId[] NodesAheadOf(DatabaseState database, DatabaseView view, ReportedReplica lastPrimary) =>
        [
            .. from replica in view.Copies
            where HasAnswered(database, replica) && !replica.Report.IsStray
            let end = replica.Report.End
            let lastRecordEnd = Lineage.EndsRecord(end) ? end : end with { Position = replica.Report.Replayed }
            where lastRecordEnd > lastPrimary.Report.End
            where Lineage.Beginning(database.Promotions, end.Timeline)?.Copy == lastPrimary.Report.Copy
            select replica.Node,
        ];
}
