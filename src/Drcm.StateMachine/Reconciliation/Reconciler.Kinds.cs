using Drcm.StateMachine.Cluster;

namespace Drcm.StateMachine.Reconciliation;

/// <content>The order of the kinds: a resource starts after those resources of the same home node that are of an earlier kind, also if another
/// node still has to stop them.</content>
public partial class Reconciler
{
    /// <summary>Another node is stopping the slot, and it may come to this one.</summary>
    private bool IsArriving(ClusterState state, SlotId id) =>
        state.Slots.GetValueOrDefault(id) is { Phase: SlotPhase.Revoked, IsRetired: false } slot
        && slot.Owner != _self && !slot.Failures.ContainsKey(_self)
        && (slot.Stop is null || slot.Stop.RestartOn == _self) && (slot.MoveTarget ?? _self) == _self
        && state.Definition is { } definition
        && Topology.Of(definition).Slots.TryGetValue(id, out var listed) && listed.Lists(definition, _self);

    private bool WaitsForEarlierKinds(
        LocalResource resource, ReconcilerInput input, SortedDictionary<ResourceId, SlotState> wanted)
    {
        // Nothing has to start before resources of the first kind. With a thousand of them, the search would take longer than a lease.
        if (resource.Id.Kind.IsFirst() || resource.IsGrouped) return false;
        var home = wanted[resource.Id].Id.Home;
        foreach (var other in _resources.Values)
        {
            if (!other.Id.Kind.StartsBefore(resource.Id.Kind) || other.IsGrouped || other.Uses.Contains(resource.Id)) continue;
            if (other.Phase == LocalPhase.Running || other.FailuresInRow + other.StopFailures > 0) continue;
            if (resource.Id.Kind == ResourceKind.Filesystem && IsAddressOnDisk(other)) continue;
            if (ComingSince(other, resource, home, input.State, wanted) is not { } since) continue;
            // The wait for a mount has no limit here. The mount ends within its own time limit, and would hide the files of a program that already
            // works under its directory.
            if (other.Id.Kind != ResourceKind.Filesystem)
            {
                if (input.Now - since >= OrderWaitMax) continue;
                WakeAt(since + OrderWaitMax);
            }
            return true;
        }
        return false;
    }

    /// <summary>Since when a resource has been waiting for another one that is to start on this node. Null: that resource will not start here.</summary>
    private TimeSpan? ComingSince(
        LocalResource other, LocalResource resource, NodeId home, ClusterState state, SortedDictionary<ResourceId, SlotState> wanted)
    {
        if (wanted.TryGetValue(other.Id, out var slot)) return slot.Id.Home == home ? other.WantedSince ?? other.UnwantedSince : null;
        // Users of an exclusive file system are known, and wait for it anyway. Its other node may first have to stop a slow database.
        if (other.Id.Kind == ResourceKind.Filesystem && (other.Row.IsExclusive || resource.Row.With.Length > 0)) return null;
        return IsArriving(state, new SlotId(other.Id, home)) ? resource.WantedSince : null;
    }
}
