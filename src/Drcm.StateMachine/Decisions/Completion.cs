using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions;

/// <summary>Adds to a command what the leader knows beyond the log. A dry run does the same, so it refuses what the
/// leader refuses.</summary>
internal static class Completion
{
    public static Command Of(Command command, ClusterState state, LeaderView view) =>
        command switch
        {
            ConfirmFenced fenced => Completed(fenced, view),
            ConfirmSiteDown site => site with
            {
                Hosts = [.. NamedNodes.Of(state, site.Site).Select(node => Completed(new(node, site.By), view))],
            },
            AcceptCommitLoss loss => loss with
            {
                View = view,
                HeardBy = state.Databases.TryGetValue(loss.Database, out var database)
                    ? HeardBy(view, database.Last.Node)
                    : [],
            },
            UseRestoredCopy restored => restored with { View = view },
            UseUpgradedCopy upgraded => upgraded with { View = view },
            ReportDisk disk => disk with
            {
                IsUnconnected =
                    view.Reports.GetValueOrDefault(disk.Node) is not { IsFresh: true } peer
                    || !peer.Report.Disks.Any(copy => copy.Disk == disk.Disk && copy.IsConnected),
                HasWatched = view.HasWatched,
                IsHeard = disk.Node == view.Self || view.Reports.GetValueOrDefault(disk.Node) is { IsFresh: true },
            },
            WishCommand wish => wish.By(state, view.Reports),
            Configure configure => configure with { Reports = view.Reports },
            _ => command,
        };

    private static ConfirmFenced Completed(ConfirmFenced fenced, LeaderView view) =>
        fenced with
        {
            HeardBy = HeardBy(view, fenced.Node),
            OriginalHeardBy = Originals.HeardBy(view.Reports, fenced.Node),
            IsGoneBy = fenced.Node == view.ConfirmedOff,
        };

    /// <summary>An operator may confuse two hosts, so a confirmation is refused while any node receives messages from
    /// the host: the leader, or a voter that has expired the node and reports it as reachable again.</summary>
    private static ImmutableArray<NodeId> HeardBy(LeaderView view, NodeId node)
    {
        var by = ImmutableSortedSet.CreateBuilder<NodeId>();
        if (view.Reachable.Contains(node))
            by.Add(view.Self);
        foreach (var (other, heard) in view.Reports)
        {
            if (heard.IsFresh && heard.Report.Expiries.Any(e => e.Node == node && e.IsHeard))
                by.Add(other);
        }
        return [.. by];
    }
}
