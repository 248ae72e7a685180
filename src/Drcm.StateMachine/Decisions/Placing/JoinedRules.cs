using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>The rules of a cluster with several kinds of replicated data: the first answer counts.</summary>
internal sealed class JoinedRules(ReplicaRules[] kinds) : ReplicaRules
{
    public override bool MayHaveLostCopy => Array.Exists(kinds, kind => kind.MayHaveLostCopy);

    public override ReplicaObstacle? WhyStale(NodeId node, SlotTopology topology, SlotState slot) =>
        First(kind => kind.WhyStale(node, topology, slot));

    public override ReplicaObstacle? WhyLost(NodeId node, SlotTopology topology, SlotState slot) =>
        First(kind => kind.WhyLost(node, topology, slot));

    public override ReplicaObstacle? WhyNotWriter(NodeId node, SlotTopology topology, SlotState slot) =>
        First(kind => kind.WhyNotWriter(node, topology, slot));

    public override bool IsAhead(NodeId node, SlotTopology topology, SlotState slot) =>
        Array.Exists(kinds, kind => kind.IsAhead(node, topology, slot));

    public override bool ComesLast(Unit unit, NodeId node) => Array.Exists(kinds, kind => kind.ComesLast(unit, node));

    public override CopyLag? LagOf(Unit unit, NodeId node) => First(kind => kind.LagOf(unit, node));

    public override bool IsMoving(Unit unit) => Array.Exists(kinds, kind => kind.IsMoving(unit));

    public override Cause? WhyStop(SlotTopology topology, SlotState slot) =>
        First(kind => kind.WhyStop(topology, slot));

    public override bool IsToFollow(SlotTopology topology) => Array.Exists(kinds, kind => kind.IsToFollow(topology));

    public override SlotState? OfFormerHome(SlotTopology topology) => First(kind => kind.OfFormerHome(topology));

    public override FailbackVerdict? HoldsFailback(Running running) => First(kind => kind.HoldsFailback(running));

    public override SlotId? LeavesFirst(Running running) =>
        kinds.Select(kind => kind.LeavesFirst(running)).FirstOrDefault(first => first is not null);

    public override string? AdviceOnLoss(SlotTopology topology) => First(kind => kind.AdviceOnLoss(topology));

    public override IEnumerable<MoveRisks> RisksOfMove(Unit unit, NodeId? target) =>
        kinds.SelectMany(kind => kind.RisksOfMove(unit, target));

    public override IEnumerable<MoveRisks> RisksOfStandby(Placement placement, NodeId node) =>
        kinds.SelectMany(kind => kind.RisksOfStandby(placement, node));

    public override IEnumerable<string> WhyNeeded(ImmutableArray<NodeId> nodes) =>
        kinds.SelectMany(kind => kind.WhyNeeded(nodes));

    public override bool MovesOnlyAfterStart(Running running) =>
        Array.Exists(kinds, kind => kind.MovesOnlyAfterStart(running));

    public override bool SwitchesOverBeforeMove(Plan plan, Unit unit, Cause cause, string names) =>
        Array.Exists(kinds, kind => kind.SwitchesOverBeforeMove(plan, unit, cause, names));

    public override bool SwitchesOverBeforeStart(Plan plan, SlotTopology topology, NodeId node) =>
        Array.Exists(kinds, kind => kind.SwitchesOverBeforeStart(plan, topology, node));

    public override bool SwitchesOverBeforeStop(
        Plan plan,
        Placement placement,
        SlotTopology topology,
        SlotState slot,
        Cause cause
    ) => Array.Exists(kinds, kind => kind.SwitchesOverBeforeStop(plan, placement, topology, slot, cause));

    private T? First<T>(Func<ReplicaRules, T?> question)
        where T : class => kinds.Select(question).FirstOrDefault(answer => answer is not null);
}
