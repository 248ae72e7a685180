using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Decides whether data that an operator has restored from a backup may replace a database, and on which
/// timeline. The data of all other nodes (their copies) are then given up. <c>drcm postgres restore</c> relies on it to
/// refuse the replacement while the database runs, or while the other node may be a primary.</summary>
public static class RestoredCopy
{
    /// <summary>The timeline of that time: the one that a later restore ended, or the present one.</summary>
    public static int TimelineAt(DatabaseState database, DatabaseView view, DateTimeOffset time) =>
        database.Restores.FirstOrDefault(left => time < left.Until)?.Timeline ?? Present(database, view);

    /// <summary>The highest timeline in use. Restored data need a higher one, or the WAL archive would mix two
    /// timelines with one number. Each promotion begins one, unless it only records a restore or an upgrade.</summary>
    public static int HighestTimeline(DatabaseState database, DatabaseView view) =>
        view
            .Copies.Select(replica => replica.Report.End.Timeline)
            .Concat(database.IsJustRestored ? [] : database.Promotions.Select(p => p.From.Timeline + 1))
            .Append(database.Last.From.Timeline)
            .Max();

    /// <summary>Why a restore is refused, as a sentence; null: it is allowed once the database has stopped.</summary>
    public static string? WhyNot(DatabaseState database, DatabaseView view) =>
        view.IsMaintained ? $"{database.FullName} is in maintenance; see drcm maintenance off"
        : view.IsAlone || database.IsInDoubt
            ? $"the other node may have continued {database.FullName} alone, and its history could count when it "
                + "returns; bring it back, or give it up with drcm cluster recover"
        : null;

    /// <summary>The event that puts the restored data into use, or why that is refused.</summary>
    /// <param name="source">What was restored, for the sentence.</param>
    internal static (ReasonedEvent? Used, string? WhyNot) Use(
        DatabaseState database,
        DatabaseView view,
        ReportedReplica replica,
        string source
    )
    {
        var (name, node, end) = (database.FullName, replica.Node, replica.Report.End);
        if (WhyNot(database, view) is { } why)
            return (null, why);
        if (!database.IsStopped)
            return (null, $"{name} runs again; repeat the command");
        if (!view.Up.Contains(node))
            return (null, $"{node} is not up, or is not listed for {name}");
        if (end.Timeline <= HighestTimeline(database, view))
            return (null, $"{name} has had another primary meanwhile; repeat the command");
        var restored = new DatabaseRestored(
            database.Name,
            database.Last.At,
            node,
            replica.Report.Copy,
            end,
            Present(database, view)
        );
        return (new(restored, $"an operator replaced {name} by {source} on {node}: all other rows are given up"), null);
    }

    /// <summary>The present timeline, according to the reports. A promotion may have taken a higher number than the
    /// next one, or may have failed.</summary>
    private static int Present(DatabaseState database, DatabaseView view) =>
        view
            .Copies.Where(replica => !replica.Report.IsStray)
            .Select(replica => replica.Report.End.Timeline)
            .Append(database.Last.From.Timeline)
            .Max();
}
