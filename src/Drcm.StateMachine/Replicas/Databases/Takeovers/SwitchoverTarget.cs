using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Decides whether a switchover still waits for its target, after the primary has stopped. Waiting only delays
/// a promotion; <see cref="Succession"/> decides who may get it.</summary>
/// <remarks>Without the wait, the leader could promote whichever node answers first. An answer is a node's final WAL
/// position after it has ended replication. <c>view</c> has the nodes' reports on their data (copies), <c>Last</c> is
/// the newest promotion, and the successors are the replicas that may replace that primary. The numbered rules are in
/// docs/internals/postgres.md.</remarks>
internal static class SwitchoverTarget
{
    /// <summary>How long a healthy target may take to answer. It usually needs less than 0.1 s, but seconds on a busy
    /// host. Writes pause meanwhile, and a switchover that is given up has interrupted the clients for
    /// nothing.</summary>
    public static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(5);

    /// <summary>The timeout when an operator starts a stopped database, which the log records as a switchover to the
    /// last primary. That node may still be writing its data, and then has to start its server.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);

    /// <summary>How long this takeover waits for its target.</summary>
    public static TimeSpan Timeout(DatabaseState database) =>
        database.Move?.Node == database.Last.Node ? StartTimeout : AnswerTime;

    /// <summary>Nodes whose answers may still let the target take over: the target, or the replicas that are needed to
    /// prove that it has every acknowledged commit (rule 5).</summary>
    /// <param name="answers">Reports of this takeover, which do not allow its promotion.</param>
    public static NodeId[] Awaited(
        DatabaseState database,
        DatabaseView view,
        ReportedReplica[] answers,
        Switchover move
    )
    {
        if (WhyUnfit(view, move) is not null)
            return [];
        if (answers.FirstOrDefault(a => a.Node == move.Node) is not { } target)
            return [move.Node];
        // The former primary is of no help: it has at least as much WAL as any replica that is ahead of the target.
        ReportedReplica[] unanswered =
        [
            .. view.Copies.Where(c =>
                database.Successors.Copies.Contains(c.Report.Copy)
                && view.IsUp(c)
                && c.Report is { Role: ReplicaRole.Standby, Copied: null }
                && !answers.Any(a => a.Node == c.Node)
            ),
        ];
        return Succession.CoversAllCommits(
            database,
            answers.Where(a => a.Report.End <= target.Report.End).Concat(unanswered)
        )
            ? [.. unanswered.Select(c => c.Node)]
            : [];
    }

    /// <summary>A clause: why another node is promoted.</summary>
    public static string WhyPassedOver(
        DatabaseState database,
        DatabaseView view,
        ReportedReplica[] answers,
        Switchover move
    )
    {
        if (WhyUnfit(view, move) is { } unfit)
            return $"it {unfit}";
        var awaited = Awaited(database, view, answers, move);
        if (awaited.Length == 0)
            return "it may lack the newest rows";
        var silent = awaited[0] == move.Node ? "it" : Words.List(awaited);
        return $"{silent} did not answer within {Words.Seconds(Timeout(database))}";
    }

    /// <summary>Why the target is not waited for, as a clause; null: it is healthy, or a new leader has no report from
    /// it yet.</summary>
    /// <remarks>A server that is reported as down may only be stalled, and one that has ended is started again. Both
    /// get their time.</remarks>
    private static string? WhyUnfit(DatabaseView view, Switchover move) =>
        view.Of(move.Node) switch
        {
            _ when !view.Up.Contains(move.Node) => "is down or no longer listed",
            _ when view.Parting.Contains(move.Node) => "is shutting down",
            _ when view.Copies.Any(c => c.Node == move.Node && c.IsSetBack) => "has lost WAL",
            _ when view.WithoutCopy.Contains(move.Node) => "does not find its data",
            null => null,
            { FailsToStart: true } => "cannot start its server",
            { IsHung: true } => "does not answer",
            { IsUnable: true } unable => unable.Inability,
            { Copied: not null } => "is replacing its copy",
            var report => report.Copy != move.Copy ? "has older or other data than before" : null,
        };
}
