using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Nodes that may not become primary of a DRBD resource, because acknowledged writes may be missing there.</summary>
internal sealed class StaleCopies(ClusterState state, LeaderView view)
{
    /// <summary>No file system is on a DRBD resource, so nothing has to be asked for each slot.</summary>
    public bool AreNone { get; } = Topology.Of(state.Definition!).Disks.IsEmpty;

    /// <summary>An owner may have lost its own copy, so slots at rest have to be looked at.</summary>
    public bool HasOutdated => !AreNone && state.Disks.Values.Any(d => !d.Outdated.IsEmpty);

    /// <summary>The node has the file system, but its writes reach only the other copy.</summary>
    public bool HasLostDisk(NodeId node, SlotState slot) => !AreNone && slot.IsPlacedOn(node) && DiskRecords.Of(state, slot.HeldIdentity)?.IsSeenOutdated(node) == true;

    public static string AcceptLoss(string disk, string node) =>
        $"drcm drbd accept-loss {disk} {ShellWords.Quoted(node)}";

    /// <summary>A clause with the remedy.</summary>
    public static string InDoubt(string disk, NodeId node) =>
        $"another node may have written to {disk} without {node}, which waits until DRBD has connected (if that node is lost for good: {StaleCopies.AcceptLoss(disk, node.Value)})";

    /// <summary>A clause; null: the node may.</summary>
    public string? On(NodeId node, SlotTopology topology)
    {
        if (DiskRecords.Of(state, topology.Identity) is not { } disk) return null;
        if (state.Nodes.GetValueOrDefault(node)?.Unfit.GetValueOrDefault(DrbdSource.NameOf(disk.Name)) is { } unfit) return $"{unfit.Why} on {node}";
        if (disk.IsInDoubt(node)) return InDoubt(disk.Name, node);
        if (disk.Outdated.ContainsKey(node)) return $"the copy of {disk.Name} on {node} is outdated";
        // After the start of a daemon, its first look at DRBD may still be due.
        if (view.Reports.GetValueOrDefault(node)?.Report.Unfit.Any(u => u.What == DrbdSource.NameOf(disk.Name)) == true) return $"{node} has not looked at its copy of {disk.Name} yet";
        return IsUnwatched(state, disk, view.HasWatched)
            ? $"{node} has not watched the other node all the time, which may have written to {disk.Name} alone"
            : null;
    }

    /// <summary>Rule 8 of docs/internals/postgres.md, for disks: one of two nodes that continues alone may have missed that the other one has done so before. It has not
    /// if its own log calls the other copy outdated. A disk that has been in doubt follows rule 6 of docs/internals/drbd.md instead.</summary>
    public static bool IsUnwatched(ClusterState state, DiskState disk, bool hasWatched) =>
        state.Pair is { IsSolo: true } && !hasWatched && disk.Outdated.IsEmpty && disk.DoubtAt == LogIndex.None;
}
