using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Decides whether a database may continue without commits that only lost nodes have, and words the advice for
/// that. An operator accepts the loss with <c>accept-loss</c>, or by recovering the cluster. Base backups then replace
/// all other copies (rule 7 of docs/internals/postgres.md).</summary>
/// <remarks>Messages call commits "rows". A copy is a node's data. It is stray if no promotion in the cluster log
/// explains its timeline, and set back if it has lost flushed WAL. A database is in doubt if the other of two nodes may
/// have acknowledged commits alone. In a recovery, an operator makes the cluster continue without lost nodes.</remarks>
internal static class AcceptedLoss
{
    /// <summary>Decides an operator's <c>accept-loss</c>: the event, or why it is refused.</summary>
    /// <param name="node">The node that is to continue with its copy.</param>
    /// <param name="heardBy">Nodes that receive messages from the last primary.</param>
    public static (ReasonedEvent? Accepted, string? WhyNot) Of(
        DatabaseState database,
        DatabaseView view,
        NodeId node,
        ImmutableArray<NodeId> heardBy
    )
    {
        if (WhyNeedless(database, view, heardBy) is { } needless)
            return (null, needless);
        if (WhyUnfit(view, node) is { } unfit)
            return (null, $"{node} cannot continue {database.FullName}: it {unfit}");
        if (ReplicaWithLeastLoss(view) is { } best && !view.Of(node)!.IsStray && best.Report.End > view.Of(node)!.End)
            return (null, $"{best.Node} has newer rows of {database.FullName} than {node}; name {best.Node}");
        return (
            new ReasonedEvent(
                new DatabaseLossAccepted(database.Name, database.Last.At, node, view.Of(node)!.Copy),
                database.IsInDoubt
                        ? $"an operator gave up rows of {database.FullName} that the other node may have acknowledged "
                            + $"alone: {node} continues with its copy"
                    : node == database.Last.Node
                        ? $"an operator chose the data of {database.FullName} that {node} has now, "
                            + "and gave up any rows that they lack"
                    : $"an operator gave up rows of {database.FullName} that only {Holders(database, view)}: "
                        + $"{node} continues with its copy, which {DescribeLoss(database, view, node)}"
            ),
            null
        );
    }

    /// <summary>Accepts the loss after an operator has recovered the cluster without the last primary. The remaining
    /// replica with the most WAL continues.</summary>
    /// <returns>Null: that is not the case, or a node has not shown yet how much it has.</returns>
    public static ReasonedEvent? AfterRecovery(DatabaseState database, DatabaseView view)
    {
        if (database.IsLossAccepted || view.IsMaintained || !view.Lost.Contains(database.Last.Node) || !view.IsRestUp)
            return null;
        if (WhyStillServing(database, view) is not null)
            return null;
        if (
            !view.Up.All(n => view.Of(n) is { Role: ReplicaRole.Standby })
            || ReplicaWithLeastLoss(view) is not { Report.IsStray: false } best
        )
            return null;
        return new ReasonedEvent(
            new DatabaseLossAccepted(database.Name, database.Last.At, best.Node, best.Report.Copy),
            $"an operator recovered the cluster without {database.Last.Node}, so the rows of {database.FullName} that "
                + $"only {database.Last.Node} has are lost: {best.Node} continues with its copy"
        );
    }

    /// <summary>Accepts the loss after a recovery that has kept the last primary. That primary continues, although a
    /// lost node may have replaced it in entries that are lost too.</summary>
    /// <param name="lost">The lost nodes that had a copy.</param>
    /// <returns>Null: there are none, or <see cref="AfterRecovery"/> applies.</returns>
    public static ReasonedEvent? AfterRecoveryWithPrimary(DatabaseState database, ImmutableArray<NodeId> lost)
    {
        var last = database.Last;
        if (database.IsLossAccepted || lost.IsEmpty || lost.Contains(last.Node))
            return null;
        return new ReasonedEvent(
            new DatabaseLossAccepted(database.Name, last.At, last.Node, last.Copy),
            $"an operator recovered the cluster without {Words.List(lost)}: {last.Node} continues with its copy of "
                + $"{database.FullName}; if a lost node was the primary after it, those rows are given up"
        );
    }

    /// <summary>Who has the commits that are given up, as in "n1 has".</summary>
    private static string Holders(DatabaseState database, DatabaseView view) =>
        view.FailingToStart.Except([database.Last.Node]).ToArray() is [_, ..] failing
            ? $"{database.Last.Node} has, and perhaps {Words.List(failing)}, where {database.Server} fails to start"
            : $"{database.Last.Node} has";

    private static string DescribeLoss(DatabaseState database, DatabaseView view, NodeId node)
    {
        var bytes = view.Behind(database, node) switch
        {
            null => "lacks an unknown number of rows",
            0 => $"has all that {database.Last.Node} has reported, but may lack rows from after that report",
            { } behind => $"lacks at least {Words.Size(behind)} of WAL",
        };
        return view.Of(node) is { DelayMs: { } delay }
            ? $"{bytes}; its newest rows are from {Words.Span(TimeSpan.FromMilliseconds(delay))} ago"
            : bytes;
    }

    /// <summary>A clause that suggests <c>accept-loss</c>; empty: the command would be refused.</summary>
    public static string Remedy(DatabaseState database, DatabaseView view, string? lost = null)
    {
        lost ??= view.Up.Contains(database.Last.Node) ? "that copy" : database.Last.Node.Value;
        return Advice(database, view, best => $"if {lost} is lost for good, {best} can continue without them");
    }

    /// <summary>As <see cref="Remedy"/>, when no node is missing.</summary>
    public static string Choice(DatabaseState database, DatabaseView view) =>
        Advice(database, view, best => $"to continue with the newest known WAL, on {best}");

    /// <summary>As <see cref="Remedy"/>, with the caller's words before the command for the best replica.</summary>
    public static string Advice(DatabaseState database, DatabaseView view, Func<NodeId, string> introduction)
    {
        if (ReplicaWithLeastLoss(view) is not { } best || WhyNeedless(database, view, []) is not null)
            return "";
        // A stray replica is on a timeline of its own, so its position does not show whether it has more than the best.
        var stray = view.Copies.Where(c => c.Report.IsStray && WhyUnfit(view, c.Node) is null).MaxBy(c => c.Report.End);
        var strayAdvice = stray is null
            ? ""
            : $"; {stray.Node} has left the history, and may have them, so look there first; "
                + $"to continue with its data: {Command(stray.Node)}";
        return best.Report.IsStray ? strayAdvice : $"{strayAdvice}; {introduction(best.Node)}: {Command(best.Node)}";

        string Command(NodeId on) => database.Id.Kind.Command($"accept-loss {ShellWords.Quoted(database.Name)} {on}");
    }

    /// <summary>Why the last primary may still acknowledge commits although its node is down, with the remedy; null: no
    /// replica receives WAL from it.</summary>
    public static string? WhyStillServing(DatabaseState database, DatabaseView view) =>
        view.StillStreaming(database) is [_, ..] receivers && database.Last.Node is var last
            ? $"{database.Server} still runs on {last}, which counts as down. It sends WAL to {Words.List(receivers)}, "
                + $"and may acknowledge rows of {database.FullName}: start drcm on {last}, repair its network, or "
                + "switch that host off"
            : null;

    /// <summary>The replica that loses the fewest commits; null: none can continue.</summary>
    private static ReportedReplica? ReplicaWithLeastLoss(DatabaseView view) =>
        view.Copies.Where(c => WhyUnfit(view, c.Node) is null).MaxBy(c => (!c.Report.IsStray, c.Report.End));

    /// <summary>Why a loss is needless or unsafe now, as a sentence; null: only with a loss can a node
    /// continue.</summary>
    private static string? WhyNeedless(DatabaseState database, DatabaseView view, ImmutableArray<NodeId> heardBy)
    {
        var (name, last) = (database.FullName, database.Last);
        if (WhyStillServing(database, view) is { } serving)
            return serving;
        var lacksData =
            view.WithoutCopy.Contains(last.Node)
            || view.Copies.Any(c =>
                c.Node == last.Node && (c.Report.Copy != last.Copy || c.IsSetBack || c.Report.FailsToStart)
            );
        if (!database.IsInDoubt && view.Up.Contains(last.Node) && !lacksData)
            return $"{last.Node} is up, and has every acknowledged row of {name}: nothing has to be lost";
        // A node that is up with other data, or without a server, acknowledges nothing.
        if (!heardBy.IsEmpty && !view.Up.Contains(last.Node))
            return $"{last.Node} is reachable from {Words.List(heardBy)}, and may still acknowledge rows of {name}: "
                + "switch it off first";
        return !DatabaseDecider.RisksSplitBrain(database, view) && view.HasAllCommits(database)
            ? $"the nodes that are up have every acknowledged row of {name}: nothing has to be lost"
            : null;
    }

    /// <summary>Why the node cannot continue with its data, as a clause; null: it can.</summary>
    private static string? WhyUnfit(DatabaseView view, NodeId node) =>
        (view.Up.Contains(node), view.Of(node)) switch
        {
            (false, _) => "is not up, or is not listed for it",
            (_, null) => "has not reported its copy yet",
            (_, { Copied: not null } or { End.Timeline: 0 }) => "has no complete copy",
            (_, { IsHung: true }) => "does not answer",
            (_, { FailsToStart: true }) => "cannot start its server",
            (_, { IsUnable: true } report) => report.Inability,
            _ => null,
        };
}
