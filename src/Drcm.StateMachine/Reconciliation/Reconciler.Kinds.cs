using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Reconciliation;

/// <content>The order of the kinds: a resource starts after those resources of the same home node that are of an
/// earlier kind, also if another node still has to stop them.</content>
public partial class Reconciler
{
    /// <summary>Results of <see cref="Earlier"/> in this step. A search for each resource would take longer than a
    /// lease if there are thousands.</summary>
    private readonly Dictionary<(ResourceKind Kind, NodeId Home), LocalResource[]> _earlier = [];

    /// <summary>Another node is stopping the slot, and it may come to this one.</summary>
    private bool IsArriving(ClusterState state, SlotId id) =>
        state.Slots.GetValueOrDefault(id) is { Phase: SlotPhase.Revoked, IsRetired: false } slot
        && slot.Owner != _self
        && !slot.Failures.ContainsKey(_self)
        && (slot.Stop is null || slot.Stop.RestartOn == _self)
        && (slot.MoveTarget ?? _self) == _self
        && state.Definition is { } definition
        && Topology.Of(definition).Slots.TryGetValue(id, out var listed)
        && listed.Lists(definition, _self);

    private bool WaitsForEarlierKinds(
        LocalResource resource,
        ReconcilerInput input,
        Dictionary<ResourceId, SlotState> wanted
    )
    {
        if (resource.Id.Kind.IsFirst() || resource.IsGrouped)
            return false;
        foreach (var other in Earlier(resource.Id.Kind, wanted[resource.Id].Id.Home, input.State, wanted))
        {
            if (other.Uses.Contains(resource.Id) || ComingSince(other, resource, wanted) is not { } since)
                continue;
            // The wait for a mount has no limit here. The mount ends within its own time limit, and would hide the
            // files of a program that already works under its directory.
            if (other.Id.Kind != ResourceKind.Filesystem)
            {
                if (input.Now - since >= OrderWaitMax)
                    continue;
                WakeAt(since + OrderWaitMax);
            }
            return true;
        }
        return false;
    }

    /// <summary>Resources of that home and of an earlier kind that are to start on this node, or may come to it, and
    /// have not failed.</summary>
    private LocalResource[] Earlier(
        ResourceKind kind,
        NodeId home,
        ClusterState state,
        Dictionary<ResourceId, SlotState> wanted
    )
    {
        if (_earlier.TryGetValue((kind, home), out var known))
            return known;
        return _earlier[(kind, home)] = [
            .. from other in _resources.Values
            where
                other.Id.Kind.StartsBefore(kind)
                && !other.IsGrouped
                && !(kind == ResourceKind.Filesystem && IsAddressOnDisk(other))
            where other.Phase != LocalPhase.Running && other.FailuresInRow + other.StopFailures == 0
            where
                wanted.TryGetValue(other.Id, out var slot)
                    ? slot.Id.Home == home
                    : IsArriving(state, new SlotId(other.Id, home))
            orderby other.Id
            select other,
        ];
    }

    /// <summary>Since when a resource has been waiting for an earlier one. Null: it does not wait for that
    /// one.</summary>
    private static TimeSpan? ComingSince(
        LocalResource other,
        LocalResource resource,
        Dictionary<ResourceId, SlotState> wanted
    )
    {
        if (wanted.ContainsKey(other.Id))
            return other.WantedSince ?? other.UnwantedSince;
        // Users of an exclusive file system are known, and wait for it anyway. Its other node may first have to stop a
        // slow database.
        return other.Id.Kind == ResourceKind.Filesystem && (other.Row.IsExclusive || resource.Row.With.Length > 0)
            ? null
            : resource.WantedSince;
    }
}
