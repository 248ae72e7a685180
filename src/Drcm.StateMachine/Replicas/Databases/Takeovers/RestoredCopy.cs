using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>An operator replaces a database by data from a backup (rule 7).</summary>
public static class RestoredCopy
{
    /// <summary>The timeline whose history has the rows as they were at that time.</summary>
    public static int TimelineAt(DatabaseState database, DatabaseView view, DateTimeOffset time) =>
        database.Restores.FirstOrDefault(left => time < left.Until)?.Timeline ?? Present(database, view);

    /// <summary>Restored data need a timeline above this one. The WAL archive would mix two with one number.</summary>
    public static int HighestTimeline(DatabaseState database, DatabaseView view) =>
        view
            .Copies.Select(copy => copy.Report.End.Timeline)
            .Concat(database.IsJustRestored ? [] : database.Promotions.Select(p => p.From.Timeline + 1))
            .Append(database.Last.From.Timeline)
            .Max();

    /// <summary>A sentence; null: restored data may replace the database when it has stopped.</summary>
    public static string? WhyNot(DatabaseState database, DatabaseView view) =>
        view.IsMaintained ? $"{database.FullName} is in maintenance; see drcm maintenance off"
        : view.IsAlone || database.IsInDoubt
            ? $"the other node may have continued {database.FullName} alone, and its history could count when it "
                + "returns; bring it back, or give it up with drcm cluster recover"
        : null;

    /// <param name="source">What was restored, for the sentence.</param>
    internal static (ReasonedEvent? Used, string? WhyNot) Use(
        DatabaseState database,
        DatabaseView view,
        ReportedReplica copy,
        string source
    )
    {
        var (name, node, end) = (database.FullName, copy.Node, copy.Report.End);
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
            copy.Report.Copy,
            end,
            Present(database, view)
        );
        return (new(restored, $"an operator replaced {name} by {source} on {node}: all other rows are given up"), null);
    }

    /// <summary>A promotion may have taken a higher number than the next one, or may have failed.</summary>
    private static int Present(DatabaseState database, DatabaseView view) =>
        view
            .Copies.Where(copy => !copy.Report.IsStray)
            .Select(copy => copy.Report.End.Timeline)
            .Append(database.Last.From.Timeline)
            .Max();
}
