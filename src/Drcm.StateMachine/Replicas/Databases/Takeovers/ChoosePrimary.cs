using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Ends a takeover by choosing the replica to promote, among those that have detached and are proven to have
/// every acknowledged commit (rules 4 to 6 of docs/internals/postgres.md). The target of a switchover wins, then the
/// most WAL, then a node that replicas can reach, then the least backlog, then the one whose last failure is oldest,
/// then the order of the nodes.</summary>
/// <remarks>A detached (silent) server receives no WAL, and answers with the end of its WAL. The successors are n
/// copies of which k have confirmed each commit. The proof: a replica has as much WAL as the last primary, or as n-k+1
/// successors. A primary is set back if it has lost flushed WAL. <c>Lineage.Contains</c> tests that a replica has not
/// diverged. With <c>sync=always</c>, the closed list makes all commits wait. Messages call commits "rows".</remarks>
internal static class ChoosePrimary
{
    public static ReasonedEvent? Next(DatabaseState database, DatabaseView view)
    {
        var answers = Answers(database, view);
        if (Best(database, view, answers) is not { } chosen)
            return null;
        if (Awaited(database, view, answers, chosen).Length > 0)
            return null;
        var (node, report) = chosen;
        var list = ListOf(database, view, answers, chosen);
        // Only for the message: an operator has accepted a loss, or has recovered the cluster without some nodes.
        var mayLack =
            (database.IsLossAccepted && report.Copy != database.Last.Copy)
            || database.IsLaterPrimaryGivenUp
            || (!view.Lost.IsEmpty && database.Successors.IsNobody);
        var rows = mayLack ? "the newest rows that are left" : "every acknowledged row";
        if (database.IsJustRestored)
            rows = database.Restores.IsEmpty ? "the upgraded data" : "the restored rows";
        return new ReasonedEvent(
            new DatabasePromoted(database.Name, database.TakeoverAt, node, report.Copy, report.End, list),
            Preface(database, view, answers, node)
                + $"{node} has {rows} of {database.FullName}; its commits wait for {list}"
        );
    }

    /// <summary>The start of the event's reason: the last primary has lost WAL, or why the target of a switchover was
    /// passed over. Empty: neither applies.</summary>
    private static string Preface(
        DatabaseState database,
        DatabaseView view,
        ReportedReplica[] answers,
        NodeId chosen
    ) =>
        SetBack.Finding(database, view) is { } finding ? $"{finding}; "
        : database.Move is { } move && move.Node != chosen
            ? $"{move.Node} did not take over, "
                + $"because {SwitchoverTarget.WhyPassedOver(database, view, answers, move)}: "
        : "";

    /// <summary>Whose answer a possible promotion still waits for, as a sentence; null: none is held back.</summary>
    public static string? WhyHeldBack(DatabaseState database, DatabaseView view)
    {
        if (!database.AwaitsPrimary)
            return null;
        var answers = Answers(database, view);
        if (Best(database, view, answers) is not { } chosen)
            return null;
        if (Awaited(database, view, answers, chosen) is not [_, ..] awaited)
            return null;
        var (timeout, aim) = AwaitedForTarget(database, view, answers, chosen) is []
            ? (SwitchoverTarget.AnswerTime, $"to check that {database.Last.Node} has lost no WAL")
            : (SwitchoverTarget.Timeout(database), $"so that {database.Move!.Node} can take over");
        return $"{database.FullName} waits up to {Words.Seconds(timeout)} for an answer from "
            + $"{Words.List(awaited)}, {aim}";
    }

    /// <summary>The node that would be promoted but for a full disk, a missing tablespace or its maintenance. The
    /// status names it as the reason for the wait. Null: the takeover waits for none of these.</summary>
    public static NodeId? BlockedCandidate(DatabaseState database, DatabaseView view)
    {
        var answers = Answers(database, view);
        var haveAnswered =
            database.AwaitsPrimary && view.Copies.Where(c => IsCandidate(database, view, c)).All(answers.Contains);
        return haveAnswered && Best(database, view, answers) is null
            ? answers
                .Where(a => view.IsUp(a) && !a.Report.IsHung && !a.IsSetBack && !view.IsBarredAsRemote(database, a))
                .FirstOrDefault(a => Succession.MayBePromoted(database, answers, a))
                ?.Node
            : null;
    }

    /// <summary>Whether the replica could be promoted now, if it had all commits. A node in maintenance is promoted only
    /// to hand the database over: somebody may be working on its data, so they must not become the only copy.</summary>
    public static bool IsCandidate(DatabaseState database, DatabaseView view, ReportedReplica replica) =>
        view.IsFitForPrimary(replica)
        && !view.IsBarredAsRemote(database, replica)
        && (!view.Maintained.Contains(replica.Node) || CanHandOver(database, view));

    /// <summary>Whether a switchover would have a target. In a takeover, only its answer shows that it runs.</summary>
    private static bool CanHandOver(DatabaseState database, DatabaseView view) =>
        (database.AwaitsPrimary ? Answers(database, view) : [.. view.Copies]).Any(other =>
            !view.Maintained.Union(view.StandingBy).Contains(other.Node) && IsCandidate(database, view, other)
        );

    /// <summary>The answers: reports of replicas that have detached for this takeover. After any other report, a
    /// replica may have confirmed more commits (rule 4).</summary>
    private static ReportedReplica[] Answers(DatabaseState database, DatabaseView view) =>
        [.. view.Copies.Where(c => c.Report.IsSilent && c.Report.Entry == database.TakeoverAt)];

    private static ReportedReplica? Best(DatabaseState database, DatabaseView view, ReportedReplica[] answers) =>
        answers
            .Where(a => IsCandidate(database, view, a))
            .OrderByDescending(a => a.Report.Copy == database.Move?.Copy)
            .ThenByDescending(a => a.Report.End)
            .ThenBy(a => a.Report.RefusesReplicas)
            .ThenBy(a => a.Report.Unreplayed / ReplicaReport.BacklogBytes)
            .ThenBy(a => database.Failed.GetValueOrDefault(a.Node).Value)
            .FirstOrDefault(a => Succession.MayBePromoted(database, answers, a));

    /// <summary>Nodes that get time to answer before the chosen replica is promoted.</summary>
    private static NodeId[] Awaited(
        DatabaseState database,
        DatabaseView view,
        ReportedReplica[] answers,
        ReportedReplica chosen
    ) =>
        AwaitedForTarget(database, view, answers, chosen) is [_, ..] awaited ? awaited
        : view.TakeoverFor >= SwitchoverTarget.AnswerTime ? []
        : SetBack.Awaited(database, view, answers, chosen);

    /// <summary>Nodes whose answers may still let the target of a switchover be promoted.</summary>
    private static NodeId[] AwaitedForTarget(
        DatabaseState database,
        DatabaseView view,
        ReportedReplica[] answers,
        ReportedReplica chosen
    ) =>
        database.Move is { } move && move.Node != chosen.Node && view.TakeoverFor < SwitchoverTarget.Timeout(database)
            ? SwitchoverTarget.Awaited(database, view, answers, move)
            : [];

    /// <summary>The synchronous replicas with which the new primary begins.</summary>
    private static SyncList ListOf(
        DatabaseState database,
        DatabaseView view,
        ReportedReplica[] answers,
        ReportedReplica chosen
    )
    {
        var own = chosen.Report;
        var history = database.Promotions.Add(new Promotion(database.TakeoverAt, chosen.Node, own.Copy, own.End));
        // A replica that has not reported may have WAL of its own, and would confirm what it does not have.
        // After an accepted loss, all others are replaced.
        string[] following =
        [
            .. answers
                .Where(a => a != chosen && !database.IsLossAccepted && view.MayBeSynchronous(a))
                .Where(a => Lineage.Contains(history, a.Report.End))
                .Select(a => a.Report.Copy),
        ];
        var ready = view.ListOf(OtherSiteFirst.Among(view, chosen.Node, following, SyncList.Nobody));
        return view.IsAlways && ready.Needed < view.Needed ? SyncList.Closed : ready;
    }
}
