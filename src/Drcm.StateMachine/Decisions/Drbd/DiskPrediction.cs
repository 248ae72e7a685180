using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Drbd;

/// <summary>What the hosts of DRBD resources report in a forecast.</summary>
internal sealed class DiskPrediction : ReplicaPrediction
{
    /// <summary>DRBD asks the log before it writes alone.</summary>
    public override ClusterState SetUp(ClusterState empty, ClusterDefinition definition)
    {
        var names = definition.Resources.OfType<FilesystemDefinition>().Select(f => f.ReplicatedDisk).OfType<string>();
        var disks = names.Distinct().Select(name => new DiskState(name) { GuardedFor = new LogIndex(1) });
        return empty with { Disks = disks.ToImmutableSortedDictionary(d => d.Name, d => d, StringComparer.Ordinal) };
    }

    /// <summary>DRBD on a new owner asks the log before it writes alone if it did so on an earlier owner. It then
    /// writes without the nodes that are down. A node that has returned gets all writes at once: how long that takes is
    /// not known. A copy that was outdated at first although its node was up stays so: its disk or its link has
    /// failed.</summary>
    public override ImmutableArray<Command> Sent(ClusterState state, Func<NodeId, bool> isLost, ClusterState first)
    {
        if (state.Disks.IsEmpty)
            return [];
        var running = state.Slots.Values.Where(s => s.Phase == SlotPhase.Started && !isLost(s.Owner!.Value));
        return [.. running.SelectMany(slot => Of(state, slot, first))];
    }

    /// <summary>After an accepted loss, the node lifts DRBD's own mark.</summary>
    public override NodeReport After(Command command, NodeReport report)
    {
        if (command is not AcceptLoss loss || loss.Node != report.Node)
            return report;
        var mark = new UnfitReport(DiskSource.NameOf(loss.Disk), DiskReport.Marked(loss.Disk));
        return report with { Unfit = report.Unfit.Remove(mark) };
    }

    /// <summary>A node whose copy is not connected offers it again as soon as no other copy can be used.</summary>
    public override HeardReport Following(HeardReport heard, ClusterState state)
    {
        var report = heard.Report;
        foreach (var disk in report.Disks.Where(d => d is { IsAlone: true, State: "UpToDate" }))
        {
            if (!IsLast(state, disk.Disk, report.Node))
                continue;
            report = report with { Unfit = report.Unfit.RemoveAll(u => u.What == DiskSource.NameOf(disk.Disk)) };
        }
        return heard with { Report = report };
    }

    private static bool IsLast(ClusterState state, string disk, NodeId node)
    {
        var slot = Topology
            .Of(state.Definition!)
            .Disks.FirstOrDefault(s => FilesystemDefinition.DiskIn(s.Identity) == disk);
        if (slot is null)
            return false;
        var isPlaced = state.Slots.GetValueOrDefault(slot.Id)?.IsPlaced == true;
        return slot
            .Candidates.Select(c => state.Definition!.Nodes[c].Id)
            .Where(other => other != node)
            .All(other =>
                state.Nodes.GetValueOrDefault(other)?.Status == NodeStatus.Down
                || (!isPlaced && state.Disks.GetValueOrDefault(disk)?.Outdated.ContainsKey(other) == true)
            );
    }

    private static IEnumerable<ReportDisk> Of(ClusterState state, SlotState slot, ClusterState first)
    {
        if (DiskRecords.Of(state, slot.HeldIdentity) is not { GuardedFor.Value: > 0 } disk)
            yield break;
        if (disk.GuardedFor != slot.Token)
            yield return Report(DiskNews.Guarded, slot.Owner!.Value, slot.Token);
        if (Topology.Of(state.Definition!).Slots.GetValueOrDefault(slot.Id) is not { } topology)
            yield break;
        foreach (var node in state.Nodes.Values)
        {
            if (node.Id == slot.Owner || !topology.Lists(state.Definition!, node.Id))
                continue;
            var isOutdated = disk.Outdated.TryGetValue(node.Id, out var at);
            if (isOutdated && node.Status == NodeStatus.Up && !IsBroken(first, disk.Name, node.Id))
                yield return Report(DiskNews.Current, node.Id, at);
            if (!isOutdated && node.Status == NodeStatus.Down)
                yield return Report(DiskNews.Outdated, node.Id, slot.Token) with
                {
                    HasWatched = true,
                };
        }

        ReportDisk Report(DiskNews news, NodeId about, LogIndex at) => new(news, disk.Name, about, slot.Id, at);
    }

    private static bool IsBroken(ClusterState state, string disk, NodeId node) =>
        state.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up
        && state.Disks.GetValueOrDefault(disk)?.Outdated.ContainsKey(node) == true;
}
