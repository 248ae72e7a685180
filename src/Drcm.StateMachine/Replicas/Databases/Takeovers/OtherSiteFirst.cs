using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Prefers synchronous replicas outside of the primary's site, so that the loss of that site loses no commit
/// (docs/internals/sites.md). Replicas at the primary's site are its neighbours. A copy is the name of a
/// replica's data, as it stands in <c>synchronous_standby_names</c>.</summary>
internal static class OtherSiteFirst
{
    /// <summary>The lag in bytes below which commits can begin to wait for a replica without a long pause.</summary>
    private const long CaughtUpBytes = 16 << 20;

    /// <summary>Those of the ready replicas that commits should wait for. The neighbours are among them while too few
    /// others have caught up.</summary>
    /// <param name="present">The list in force. Lag alone does not change it, or each bulk load would.</param>
    public static string[] Among(DatabaseView view, NodeId primary, string[] ready, SyncList present)
    {
        string[] elsewhere = [.. ready.Where(copy => !IsNeighbour(view, primary, copy))];
        var isSteady = present.Needed >= view.Needed && present.Copies.IsSubsetOf(elsewhere);
        var caughtUp = view.Copies.Count(replica =>
            elsewhere.Contains(replica.Report.Copy)
            && view.Of(primary)?.End.Position - replica.Report.End.Position < CaughtUpBytes
        );
        return view.NeedsOtherSite || isSteady || caughtUp >= view.Needed ? elsewhere : ready;
    }

    public static int NeighboursIn(DatabaseView view, NodeId primary, SyncList list) =>
        list.Copies.Count(copy => IsNeighbour(view, primary, copy));

    private static bool IsNeighbour(DatabaseView view, NodeId primary, string copy) =>
        view.Sites.Of(primary) is { } site
        && view.Sites.NodesAt(site)
            .Any(node => view.Of(node) is { } report ? report.Copy == copy : ReplicaName.IsOn(node, copy));
}
