using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Chooses the synchronous replicas, called the list (<c>synchronous_standby_names</c>): those that receive
/// and confirm the primary's WAL. Each change is an entry in the replicated log (rule 2).</summary>
/// <remarks>The leader calls it, so that commits do not keep waiting for a lost replica. With <c>sync=always</c>, they
/// wait rather than use too few. <c>view</c> has the nodes' reports on their data (copies), <c>Last</c> is the newest
/// promotion, and the successors are the replicas that may replace that primary. The numbered rules are in
/// docs/internals/postgres.md.</remarks>
internal static class ChooseList
{
    public static ReasonedEvent? Next(DatabaseState database, DatabaseView view)
    {
        // A primary that dies slowly loses its replicas first. Without them in the list, none could replace it.
        if (view.Serving(database) is not { IsStale: false } primary)
            return null;
        string[] all =
        [
            .. view
                .Copies.Where(c => IsReady(database, view, primary, c))
                .Select(c => c.Report.Copy)
                .Union(Retained(database, view))
                .Except(primary.Stalled),
        ];
        // A takeover would wait for a replica that cannot detach. It still protects the commits if no other one does.
        string[] able = [.. all.Except(view.Copies.Where(c => c.Report.CannotAnswer).Select(c => c.Report.Copy))];
        var list = view.ListOf(BySite(able).Length >= view.Needed ? BySite(able) : BySite(all));
        if (view.IsAlways && list.Needed < view.Needed)
        {
            // Too few replicas: keep the present list, unless it has one at the primary's site despite sync=sites.
            var isForbidden =
                view.NeedsOtherSite && OtherSiteFirst.NeighboursIn(view, database.Last.Node, database.List) > 0;
            list = isForbidden ? SyncList.Closed : database.List;
        }
        if (list == database.List)
            return null;
        return new ReasonedEvent(
            new DatabaseListChanged(database.Name, database.ListAt, list),
            $"commits of {database.FullName} on {database.Last.Node} wait for {list}"
        );

        string[] BySite(string[] ready) => OtherSiteFirst.Among(view, database.Last.Node, ready, database.List);
    }

    /// <summary>The list with which a database begins. No replica has the data yet.</summary>
    public static SyncList First(bool isAlways) => isAlways ? SyncList.Closed : SyncList.Nobody;

    /// <summary>Makes all commits wait if a new configuration needs a longer list. <see cref="Next"/> keeps a short
    /// list, because an earlier release may have left it, and an upgrade must not stop commits.</summary>
    /// <returns>Null: the list is long enough, or the next promotion replaces it.</returns>
    public static ReasonedEvent? AtApply(DatabaseState database, bool isAlways, int needed) =>
        isAlways && database is { AwaitsPrimary: false, IsStopped: false } && database.List.IsShorterThan(needed)
            ? new ReasonedEvent(
                new DatabaseListChanged(database.Name, database.ListAt, SyncList.Closed),
                $"commits of {database.FullName} on {database.Last.Node} wait for {SyncList.Closed}: sync is always"
            )
            : null;

    /// <summary>Whether a replica may become synchronous: it streams on the primary's timeline, and has applied the
    /// promotion. On an older timeline it could be ahead of the primary, and would confirm commits that it does not
    /// have.</summary>
    private static bool IsReady(
        DatabaseState database,
        DatabaseView view,
        ReplicaReport primary,
        ReportedReplica replica
    ) =>
        view.MayBeSynchronous(replica)
        && replica.Node != database.Last.Node
        && replica.Report.Receipt == StreamState.Streaming
        && replica.Report.Entry == database.Last.At
        && replica.Report.End.Timeline == primary.End.Timeline;

    /// <summary>The synchronous replicas that stay in the list: their nodes are up, and they have lost the primary for
    /// a moment at most.</summary>
    private static IEnumerable<string> Retained(DatabaseState database, DatabaseView view)
    {
        // A new leader does not know yet which node has which copy.
        if (!view.Up.Except(view.Remote).All(n => view.Of(n) is not null))
            return database.List.Members;
        // Replicas may notice the death of the primary before the log does. They have to stay its successors.
        var mayBeDead = view.Copies.Any(c => c.Node == database.Last.Node && c.IsOverdue);
        return view
            .Copies.Where(c => view.MayBeSynchronous(c) && (mayBeDead || c.Report.Receipt != StreamState.Lost))
            .Select(c => c.Report.Copy)
            .Intersect(database.List.Copies);
    }
}
