using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Drbd;

/// <summary>Nodes that may not become primary of a DRBD resource, because acknowledged writes may be missing
/// there.</summary>
internal sealed class StaleCopies(ClusterState state, LeaderView view) : ReplicaRules
{
    public override bool MayHaveLostCopy => state.Disks.Values.Any(d => !d.Outdated.IsEmpty);

    public override ReplicaObstacle? WhyStale(NodeId node, SlotTopology topology, SlotState slot) =>
        !slot.IsPlacedOn(node) && On(node, topology) is { } why ? new ReplicaObstacle(why, Remedy(node)) : null;

    /// <summary>The node has the file system, but its writes reach only the other copy.</summary>
    public override ReplicaObstacle? WhyLost(NodeId node, SlotTopology topology, SlotState slot)
    {
        if (!slot.IsPlacedOn(node) || DiskRecords.Of(state, slot.HeldIdentity) is not { } disk)
            return null;
        if (!disk.IsSeenOutdated(node))
            return null;
        var cause = new Cause(CauseCode.Check, node, Of: DiskSource.NameOf(disk.Name));
        return new ReplicaObstacle(On(node, topology) ?? Outdated(disk.Name, node), Remedy(node), cause);
    }

    public override string? AdviceOnLoss(SlotTopology topology) => DiskLoss.Advice(state, topology);

    public static string AcceptLoss(string disk, string node) =>
        $"drcm drbd accept-loss {disk} {ShellWords.Quoted(node)}";

    /// <summary>A clause with the remedy.</summary>
    public static string InDoubt(string disk, NodeId node) =>
        $"another node may have written to {disk} without {node}, which waits until DRBD has connected "
        + $"(if that node is lost for good: {AcceptLoss(disk, node.Value)})";

    /// <summary>A clause; null: the node may.</summary>
    public string? On(NodeId node, SlotTopology topology)
    {
        if (DiskRecords.Of(state, topology.Identity) is not { } disk)
            return null;
        var what = DiskSource.NameOf(disk.Name);
        if (state.Nodes.GetValueOrDefault(node)?.Unfit.GetValueOrDefault(what) is { } unfit)
            return $"{unfit.Why} on {node}";
        if (disk.IsInDoubt(node))
            return InDoubt(disk.Name, node);
        if (disk.Outdated.ContainsKey(node))
            return Outdated(disk.Name, node);
        // After the start of a daemon, its first look at DRBD may still be due.
        if (view.Reports.GetValueOrDefault(node)?.Report.Unfit.Any(u => u.What == what) == true)
            return $"{node} has not looked at its copy of {disk.Name} yet";
        if (WithOwnChanges(disk, topology) is [var newer] && newer != node)
            return $"{newer} has written to {disk.Name} alone, and {node} waits until DRBD has connected";
        return IsUnwatched(state, disk, view.HasWatched)
            ? $"{node} has not watched the other node all the time, which may have written to {disk.Name} alone"
            : null;
    }

    /// <summary>Rule 8 of docs/internals/postgres.md, for disks: one of two nodes that continues alone may have missed
    /// that its peer continued alone before. That is impossible if its log calls the other copy outdated. A disk that
    /// has been in doubt follows rule 6 of docs/internals/drbd.md instead.</summary>
    public static bool IsUnwatched(ClusterState state, DiskState disk, bool hasWatched) =>
        state.Pair is { IsSolo: true } && !hasWatched && disk.Outdated.IsEmpty && disk.DoubtAt == LogIndex.None;

    /// <summary>Former owners whose writes the log may not know: without a guard, DRBD has not asked it. A primary
    /// with a guard has frozen such writes, and must not hold up its takeover. Once the log has its stop, it counts
    /// also if its newest look at DRBD is still that of a primary.</summary>
    private NodeId[] WithOwnChanges(DiskState disk, SlotTopology topology) =>
        [
            .. from candidate in topology.Candidates
            let node = state.Definition!.Nodes[candidate].Id
            where !disk.Outdated.ContainsKey(node)
            let isOwner = state.Slots.GetValueOrDefault(topology.Id)?.Owner == node
            where
                view.Reports.GetValueOrDefault(node) is { IsFresh: true } heard
                && heard.Report.Disks.Any(d =>
                    d is { HasOwnChanges: true, State: "UpToDate" } && d.Disk == disk.Name && !(isOwner && d.IsPrimary)
                )
            select node,
        ];

    private static string Outdated(string disk, NodeId node) => $"the copy of {disk} on {node} is outdated";

    private static string Remedy(NodeId node) => $"DRBD has copied all writes to {node}";
}
