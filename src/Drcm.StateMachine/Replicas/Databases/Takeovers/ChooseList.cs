using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Rule 2: commits wait for the standbys that receive and confirm the WAL of the primary, and for no others.</summary>
internal static class ChooseList
{
    public static ReasonedEvent? Next(DatabaseState database, DatabaseView view)
    {
        if (view.Serving(database) is not { } primary) return null;
        string[] all = [.. view.Copies.Where(c => IsReady(database, view, primary, c)).Select(c => c.Report.Copy).Union(Awaited(database, view)).Except(primary.Stalled)];
        // A takeover would wait for a standby that cannot fall silent. It still protects the rows if no other one does.
        string[] able = [.. all.Except(view.Copies.Where(c => c.Report.CannotAnswer).Select(c => c.Report.Copy))];
        var list = view.ListOf(able.Length >= view.Needed ? able : all);
        if (list == database.List || (view.IsAlways && list.Needed < view.Needed)) return null;
        return new ReasonedEvent(
            new DatabaseListChanged(database.Name, database.ListAt, list), $"commits of {database.FullName} on {database.Last.Node} wait for {list}");
    }

    /// <summary>The standby receives, and has read of the promotion. An older timeline could be ahead of the primary, and would
    /// confirm what it does not have.</summary>
    private static bool IsReady(DatabaseState database, DatabaseView view, CopyReport primary, HeardCopy copy) =>
        view.IsLasting(copy) && copy.Node != database.Last.Node && copy.Report.Receipt == WalReceipt.Streaming
        && copy.Report.Entry == database.Last.At && copy.Report.End.Timeline == primary.End.Timeline;

    /// <summary>Members of the list that are not given up: their nodes are up, and they have lost the primary for a moment at
    /// most.</summary>
    private static IEnumerable<string> Awaited(DatabaseState database, DatabaseView view)
    {
        // A new leader does not know yet which node has which copy.
        if (!view.Up.Except(view.Remote).All(n => view.Of(n) is not null)) return database.List.Copies;
        // Standbys may notice the death of the primary before the log does. They have to stay its successors.
        var mayBeDead = view.Copies.Any(c => c.Node == database.Last.Node && c.IsOverdue);
        return view.Copies.Where(c => view.IsLasting(c) && (mayBeDead || c.Report.Receipt != WalReceipt.Lost))
            .Select(c => c.Report.Copy).Intersect(database.List.Copies);
    }
}
