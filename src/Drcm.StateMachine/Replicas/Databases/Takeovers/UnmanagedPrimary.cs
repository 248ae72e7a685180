using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Handles a last primary that somebody has run without drcm's settings (rule 5 of
/// docs/internals/postgres.md). Its commits have waited for no replica, so a takeover needs its own answer, or an
/// operator's choice.</summary>
internal static class UnmanagedPrimary
{
    /// <summary>Records in the log that commits have waited for no replica, which leaves no successor (rule 2). The
    /// next promotion brings a new list.</summary>
    /// <returns>Null: there is nothing to record.</returns>
    public static ReasonedEvent? Next(DatabaseState database, DatabaseView view) =>
        database is { AwaitsPrimary: false, List.IsNobody: false }
        && !DatabaseDecider.RisksSplitBrain(database, view)
        && Finding(database, view) is { } finding
            ? new ReasonedEvent(new DatabaseListChanged(database.Name, database.ListAt, SyncList.Nobody), finding)
            : null;

    /// <summary>A clause that reports such a run of the last primary; null: none since its promotion.</summary>
    public static string? Finding(DatabaseState database, DatabaseView view) =>
        view.Of(database.Last.Node) is { WasUnmanaged: true, Role: not ReplicaRole.Primary } report
        // Data that have left the logged history get a new name and forget their promotion, so accept another name.
        && (report.Used == database.Last.At || report.Copy != database.Last.Copy)
            ? $"{database.Server} on {database.Last.Node} was made a primary by hand, "
                + $"so the replicas of {database.FullName} may lack acknowledged rows"
            : null;
}
