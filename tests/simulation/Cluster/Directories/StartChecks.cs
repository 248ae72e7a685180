using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Directories;

/// <summary>Checks each assignment of the address against the real copies. A node that lacks writes of the last owner
/// gets it only if that owner cannot have it, and the event says so.</summary>
internal sealed class StartChecks(World world, WorldDirectory directory)
{
    private LogIndex _token;
    private Generation _generation;
    private int _throughAtStart;

    /// <summary>The last owner, and the identity of its spool. drcm does not count on a node with another one.
    /// </summary>
    private (NodeId Node, string Spool, bool HasRun)? _last;

    public void Check()
    {
        var state = world.Truth;
        if (state.Slots.GetValueOrDefault(DirectoryCluster.Slot) is not { IsPlaced: true, Owner: { } owner } slot)
            return;
        var generation = state.Pair?.Generation ?? default;
        var isOld =
            slot.Token != _token
            && (!directory.IsList || state.Directories.ContainsKey(directory.Name))
            && _last is { } last
            && world.Hosts[last.Node].Identity == last.Spool
            && !HasOnlyFailed(state, slot, last.Node)
            && directory.Of(owner).Through < directory.Of(last.Node).Through;
        // In a new generation, the other node is up only in the log.
        if (isOld)
            CheckOld(state, slot, _last!.Value.Node, mayBeFit: _last.Value.HasRun && generation == _generation);
        if (slot.Token != _token)
            _throughAtStart = directory.Of(owner).Through;
        var hasRun = slot.Phase == SlotPhase.Started || directory.Of(owner).Through > _throughAtStart;
        if (isOld || hasRun)
            _last = (owner, state.Nodes[owner].Identity, hasRun);
        (_token, _generation) = (slot.Token, generation);
    }

    /// <summary>A start that fails may write, but drcm does not count its node as the last owner.</summary>
    private bool HasOnlyFailed(ClusterState state, SlotState slot, NodeId node) =>
        slot.Failures.ContainsKey(node) && state.Directories.GetValueOrDefault(directory.Name)?.Writer != node;

    private void CheckOld(ClusterState state, SlotState slot, NodeId last, bool mayBeFit)
    {
        if (!slot.Reason.Contains(". But ", StringComparison.Ordinal))
            world.Fail($"{slot.Owner} lacks writes of {last}, and the event does not say so: {slot.Reason}");
        var isFit =
            state.Nodes[last] is { Status: NodeStatus.Up, Standby: StandbyKind.None }
            && !world.Hosts[last].IsHinderedFrom(slot.Id.Resource)
            && slot.Failures.GetValueOrDefault(last) == 0
            && !state.Maintained.ContainsKey(last.Value);
        if (isFit && mayBeFit && slot.MoveTarget is null)
            world.Fail($"{slot.Owner} lacks writes of {last}, which could have run the address: {slot.Reason}");
    }
}
