using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Drbd;

/// <summary><c>drcm drbd accept-loss</c>: when only that command helps, and what it writes to the log.</summary>
public static class DiskLoss
{
    /// <summary>Whether the node has reported that DRBD itself calls its copy outdated. DRBD then refuses to make it
    /// primary.</summary>
    public static bool IsMarked(ClusterState state, string disk, NodeId node) =>
        FaultOf(state, disk, node) == DiskReport.Marked(disk);

    /// <summary>The node that could continue if an operator gave up the writes of a lost host or disk; null: there is
    /// none, or no loss is needed.</summary>
    internal static NodeId? Heir(ClusterState state, SlotTopology slot)
    {
        if (DiskRecords.Of(state, slot.Identity) is not { } disk)
            return null;
        if (
            state.Slots.GetValueOrDefault(slot.Id) is { IsPlaced: true, Owner: { } owner }
            && !HasLostDisk(state, disk.Name, owner)
        )
            return null;
        NodeId[] up = [.. NodesOf(state, slot).Where(n => IsUp(state, n))];
        if (up.Length == slot.Candidates.Length && !up.Any(n => HasLostDisk(state, disk.Name, n)))
            return null;
        if (!up.All(n => disk.Outdated.ContainsKey(n) || IsMarked(state, disk.Name, n)))
            return null;
        return up.Where(n => FaultOf(state, disk.Name, n) is null || IsMarked(state, disk.Name, n))
            .Select(n => (NodeId?)n)
            .FirstOrDefault();
    }

    /// <summary>The command for <see cref="Heir"/>, as a clause; null: there is none.</summary>
    internal static string? Advice(ClusterState state, SlotTopology slot) =>
        Heir(state, slot) is { } heir && FilesystemDefinition.DiskIn(slot.Identity) is { } disk
            ? $"{StaleCopies.AcceptLoss(disk, heir.Value)}, if the newest copy is lost for good: "
                + $"the writes that {heir} lacks are lost"
            : null;

    /// <summary>The lost node has the newest writes. If it is up, nothing has to be lost.</summary>
    internal static void Run(Plan plan, AcceptLoss command)
    {
        var (state, disk, node) = (plan.State, command.Disk, command.Node);
        var slot = state.Definition is null
            ? null
            : Topology.Of(state.Definition).Disks.FirstOrDefault(s => FilesystemDefinition.DiskIn(s.Identity) == disk);
        if (slot is null)
        {
            plan.Refuse(
                RefusalCode.NotFound,
                $"no file system is on {DiskSource.NameOf(disk)}; drcm status lists the disks"
            );
            return;
        }
        var (known, nodes, isMarked) = (
            DiskRecords.Of(state, slot.Identity)!,
            NodesOf(state, slot),
            IsMarked(state, disk, node)
        );
        var (owner, fault) = (state.Slots.GetValueOrDefault(slot.Id)?.Owner, FaultOf(state, disk, node));
        // Lifting DRBD's mark beside a good copy would cause a split brain.
        var newest = nodes.Where(n =>
            n != node
            && IsUp(state, n)
            && !known.Outdated.ContainsKey(n)
            && (n == owner || (isMarked && FaultOf(state, disk, n) is null))
        );
        if (!nodes.Contains(node))
            plan.Refuse(RefusalCode.NotFound, $"{node} has no copy of {disk}; name one of {string.Join(", ", nodes)}");
        else if (!isMarked && !known.Outdated.ContainsKey(node))
            plan.Refuse(
                RefusalCode.Unchanged,
                $"the copy of {disk} on {node} is not outdated"
                    + (
                        fault is null
                            ? $": nothing is lost if {node} takes over"
                            : $", but {node} cannot use it: {fault}"
                    )
            );
        else if (newest.ToArray() is [var other, ..])
            plan.Refuse(
                RefusalCode.MayStillRun,
                $"{other} is up and has the newest copy of {disk}: wait until DRBD has copied it to {node}"
            );
        else
        {
            // Without an entry about the copy, the log has only the node's report of the mark.
            ClusterEvent accepted = known.Outdated.TryGetValue(node, out var at)
                ? new DiskCurrent(disk, node, at)
                : new NodeFit(node, DiskSource.NameOf(disk));
            plan.EmitAndAnswer(
                accepted,
                $"{node} may take over with its copy of {disk}: {ReplicatedDisks.LossAccepted}"
            );
            if (fault is not null && !isMarked)
                plan.Note($"{node} cannot use that copy yet: {fault}");
        }
    }

    private static NodeId[] NodesOf(ClusterState state, SlotTopology slot) =>
        [.. slot.Candidates.Select(c => state.Definition!.Nodes[c].Id)];

    private static bool HasLostDisk(ClusterState state, string disk, NodeId node) =>
        FaultOf(state, disk, node) == DiskReport.FaultOf(disk, "Diskless");

    private static bool IsUp(ClusterState state, NodeId node) =>
        state.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up;

    private static string? FaultOf(ClusterState state, string disk, NodeId node) =>
        state.Nodes.GetValueOrDefault(node)?.Unfit.GetValueOrDefault(DiskSource.NameOf(disk))?.Why;
}
