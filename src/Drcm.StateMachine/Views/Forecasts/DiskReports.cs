using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Views.Forecasts;

/// <summary>What the owners of DRBD resources report in a forecast.</summary>
internal static class DiskReports
{
    /// <summary>DRBD on a new owner asks the log before it writes alone if it did so on an earlier owner. It then writes without the nodes that are down. A node
    /// that has returned gets all writes at once: how long that takes is not known.</summary>
    /// <param name="isLost">Lost nodes report nothing.</param>
    /// <param name="first">The state at the beginning. A copy that was outdated there although its node was up stays so: its disk or its link has failed.</param>
    public static ImmutableArray<ReportDisk> Of(ClusterState state, Func<NodeId, bool> isLost, ClusterState first) =>
        state.Disks.IsEmpty ? [] : [.. state.Slots.Values.Where(s => s.Phase == SlotPhase.Started && !isLost(s.Owner!.Value)).SelectMany(s => Of(state, s, first))];

    /// <summary>After an accepted loss, the node lifts DRBD's own mark.</summary>
    public static NodeReport WithoutMark(NodeReport report, string disk) =>
        report with { Unfit = report.Unfit.Remove(new UnfitReport(DiskSource.NameOf(disk), DiskReport.Marked(disk))) };

    /// <summary>A node whose copy is not connected offers it again as soon as no other copy can be used.</summary>
    public static NodeReport Offering(ClusterState state, NodeReport report)
    {
        foreach (var disk in report.Disks.Where(d => d is { IsAlone: true, State: "UpToDate" }))
        {
            if (!IsLast(state, disk.Disk, report.Node)) continue;
            report = report with { Unfit = report.Unfit.RemoveAll(u => u.What == DiskSource.NameOf(disk.Disk)) };
        }
        return report;
    }

    private static bool IsLast(ClusterState state, string disk, NodeId node)
    {
        var slot = Topology.Of(state.Definition!).Disks
            .FirstOrDefault(s => FilesystemDefinition.DiskIn(s.Identity) == disk);
        if (slot is null) return false;
        var isPlaced = state.Slots.GetValueOrDefault(slot.Id)?.IsPlaced == true;
        return slot.Candidates.Select(c => state.Definition!.Nodes[c].Id).Where(other => other != node).All(other =>
            state.Nodes.GetValueOrDefault(other)?.Status == NodeStatus.Down
            || (!isPlaced && state.Disks.GetValueOrDefault(disk)?.Outdated.ContainsKey(other) == true));
    }

    private static IEnumerable<ReportDisk> Of(ClusterState state, SlotState slot, ClusterState first)
    {
        if (DiskRecords.Of(state, slot.HeldIdentity) is not { GuardedFor.Value: > 0 } disk) yield break;
        if (disk.GuardedFor != slot.Token) yield return new ReportDisk(DiskNews.Guarded, disk.Name, slot.Owner!.Value, slot.Id, slot.Token);
        var topology = Topology.Of(state.Definition!);
        foreach (var node in state.Nodes.Values.Where(n => n.Id != slot.Owner && topology.Slots.GetValueOrDefault(slot.Id)?.Lists(topology.Definition, n.Id) == true))
        {
            var isOutdated = disk.Outdated.TryGetValue(node.Id, out var at);
            var stays = first.Nodes.GetValueOrDefault(node.Id)?.Status == NodeStatus.Up && first.Disks.GetValueOrDefault(disk.Name)?.Outdated.ContainsKey(node.Id) == true;
            if (isOutdated && !stays && node.Status == NodeStatus.Up) yield return new ReportDisk(DiskNews.Current, disk.Name, node.Id, slot.Id, at);
            if (!isOutdated && node.Status == NodeStatus.Down)
                yield return new ReportDisk(DiskNews.Outdated, disk.Name, node.Id, slot.Id, slot.Token) { HasWatched = true };
        }
    }
}
