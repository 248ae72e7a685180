using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Explains to an operator why no node takes over a database.</summary>
/// <remarks>drcm waits rather than lose acknowledged commits ("rows" in messages), so the status has to name what it
/// waits for. <c>view</c> has the nodes' reports on their data (copies), <c>Last</c> is the newest promotion, and the
/// successors are the replicas that may replace that primary. <c>IsInDoubt</c> means that a split brain is
/// possible.</remarks>
internal static class WhyNoPrimary
{
    /// <summary>The explanation, preceded by the remedy if cm.cfg has dropped a node that is still needed.</summary>
    /// <param name="listed">The nodes of the database.</param>
    public static string? Of(DatabaseState database, DatabaseView view, ImmutableArray<NodeId> listed)
    {
        var (why, lastPrimary) = (Of(database, view), database.Last.Node);
        return why is null || listed.Contains(lastPrimary) || view.HasAllCommits(database)
            ? why
            : $"cm.cfg no longer lists {lastPrimary} for {database.FullName}, "
                + $"so list it again or use drcm config rollback; {why}";
    }

    /// <summary>Why there is no primary, with the remedy; null: one serves, or will without help.</summary>
    public static string? Of(DatabaseState database, DatabaseView view)
    {
        var why = database.AwaitsPrimary ? "its former primary has stopped" : BeginTakeover.WhyReplaced(database, view);
        var (name, lastPrimary) = (database.FullName, database.Last.Node);
        if (why is null)
        {
            // A server that receives no WAL shows only what it has replayed. The log has the end of its WAL.
            if (
                view.Of(lastPrimary) is { Role: ReplicaRole.Promoting, Replayed: > 0 and var replayed }
                && database.Last.From.Position - replayed >= ReplicaReport.BacklogBytes
            )
                return $"{lastPrimary} has a backlog of WAL to replay before it can be the primary of {name}";
            return view.Serving(database) is { IsHung: true } hung
                ? $"{BeginTakeover.Hangs(database, hung)}, and no replica can take over"
                : null;
        }
        var unmanaged = UnmanagedPrimary.Finding(database, view);
        if (view.IsMaintained && !database.AwaitsPrimary)
        {
            return unmanaged is null
                ? $"{name} has no primary and is in maintenance: {why}"
                : $"{unmanaged}; when the maintenance ends, drcm stops that server, and you may have to choose a copy";
        }
        if (database.IsJustRestored && !view.HasAllCommits(database))
        {
            // An upgrade of PostgreSQL is recorded like a restore, but empties Restores.
            return database.Restores.IsEmpty
                ? $"{name} waits for the upgraded data on {lastPrimary}; if that node is lost, "
                    + "the manual has the way back"
                : $"{name} waits for the restored data on {lastPrimary}; if that node is lost, run "
                    + $"{database.Id.Kind.Command("restore")} on another one";
        }
        if (!view.HasAllCommits(database))
        {
            if (AcceptedLoss.WhyStillServing(database, view) is { } serving)
                return serving;
            if (SetBack.Finding(database, view) is { } finding)
                return ExplainLostWal(database, view, finding);
            var isOnlyChoiceLeft = view.IsRestUp && view.Up.All(node => view.Of(node) is { IsStray: true });
            if (unmanaged is not null || (isOnlyChoiceLeft && view.Up.Contains(lastPrimary)))
            {
                return $"{name} waits for {(view.Up.Contains(lastPrimary) ? "your choice" : lastPrimary.Value)}: "
                    + (unmanaged ?? "no copy is proven to have all acknowledged rows")
                    + AcceptedLoss.Advice(database, view, best => $"to continue without them, on {best}");
            }
        }
        var remedy = AcceptedLoss.Remedy(database, view) is { Length: > 0 } loss ? loss : RestoreAdvice(database, view);
        if (database.IsInDoubt && !view.HasAllCommits(database))
        {
            if (view.Up.Count > 1 && view.Up.All(node => view.Of(node) is not null))
            {
                return $"{name} waits for your choice: a node is back with a new spool or other data, so drcm cannot "
                    + $"prove which copy has every acknowledged row{AcceptedLoss.Choice(database, view)}";
            }
            return $"{name} waits for the other node, which may have continued alone with newer rows"
                + AcceptedLoss.Remedy(database, view, "that node");
        }
        if (DatabaseDecider.RisksSplitBrain(database, view))
            return $"{name} waits for {lastPrimary}, which may have continued alone with newer rows: {why}{remedy}";
        if (view.HasAllCommits(database))
        {
            if (!view.Copies.Any(c => ChoosePrimary.IsCandidate(database, view, c)))
            {
                return $"{name} has no node that can be its primary at present: {why}"
                    + string.Concat(view.Maintained.Intersect(view.Up).Select(node => $"; {node} is in maintenance"));
            }
            if (ChoosePrimary.BlockedCandidate(database, view) is not { } unable)
                return null;
            var lacking = view.Of(unable) switch
            {
                { LacksTablespace: true } => "a tablespace",
                { IsUnable: false } when view.Maintained.Contains(unable) => "the end of the maintenance",
                _ => "room on the disk",
            };
            return $"{name} waits for {lacking} of {unable}, which has the newest rows";
        }
        if (Succession.CoversAllCommits(database, view.Copies.Where(view.IsUp)))
        {
            // Without another copy to continue with, the status names only the failed start.
            return AcceptedLoss.Remedy(database, view, "that copy") is [_, ..] way
                ? $"{name} waits for {Words.List(view.FailingToStart)}, where {database.Server} fails to start, and "
                    + $"which may have the newest rows{way}"
                : null;
        }
        if (
            database.Successors.IsNobody
            && view.Copies.Any(c => view.IsUp(c) && c.Node == lastPrimary && c.Report.Copy != database.Last.Copy)
            && AcceptedLoss.Choice(database, view) is [_, ..] choice
        )
        {
            return $"{name} waits for your choice: {lastPrimary} has other data than at its promotion, so no copy is "
                + "proven to have all acknowledged rows"
                + $"{(view.IsRestUp ? "" : "; first start the nodes that are down, which may have more")}{choice}";
        }
        return database.Successors.IsNobody
            ? $"{name} waits for {lastPrimary}, which alone has the newest rows: {why}{remedy}"
            : $"{name} waits for {lastPrimary}, or for more of {string.Join(", ", database.Successors.Members)}: "
                + $"only together they have every acknowledged row; {why}{remedy}";
    }

    private static string ExplainLostWal(DatabaseState database, DatabaseView view, string finding)
    {
        var missing = database.Successors.Members.Except(view.Copies.Where(view.IsUp).Select(c => c.Report.Copy));
        return $"{database.FullName} waits{(missing.IsEmpty ? "" : $" for {Words.List([.. missing])}")}, because "
            + $"{finding}, and the other copies may lack acknowledged rows"
            + AcceptedLoss.Remedy(database, view, "the newest WAL");
    }

    /// <summary>A clause that suggests a restore if no node that is up has a complete copy; otherwise empty.</summary>
    private static string RestoreAdvice(DatabaseState database, DatabaseView view)
    {
        var hasNoCompleteCopy = view.Up.All(node =>
            view.WithoutCopy.Contains(node)
            || view.Of(node) is { Copied: not null } or { End.Timeline: 0, IsHung: false }
        );
        // A history that begins with a loss, but not with a restore, may have begun with an upgrade.
        var mayBeUpgraded = database.Restores.IsEmpty && database.Promotions[0] == database.Loss;
        return view.Up.IsEmpty || !hasNoCompleteCopy
            ? ""
            : "; no node that is up reports a complete copy, so if the data are lost, use "
                + database.Id.Kind.Command($"restore {ShellWords.Quoted(database.Name)} --to TIME")
                + (mayBeUpgraded ? ", or after an upgrade the way back in the manual" : "");
    }
}
