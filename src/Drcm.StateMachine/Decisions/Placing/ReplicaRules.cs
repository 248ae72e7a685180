using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>All that placement asks about replicated data, for one state and one view. This class has the answers for
/// a cluster without such data.</summary>
/// <remarks>Either the slot moves and its owner becomes the writer, which asks for a usable copy. Or the log chooses
/// the writer, and the slot follows.</remarks>
internal class ReplicaRules
{
    private static readonly ReplicaRules None = new();

    /// <summary>An owner may have lost its own copy, so slots at rest have to be judged too.</summary>
    public virtual bool MayHaveLostCopy => false;

    public static ReplicaRules Of(ClusterState state, LeaderView view) =>
        Replication.All.Select(kind => kind.RulesAt(state, view)).OfType<ReplicaRules>().ToArray() switch
        {
            [] => None,
            [var only] => only,
            var several => new JoinedRules(several),
        };

    /// <summary>Why a node that does not have the slot may not use its copy of the data; null: it may.</summary>
    public virtual ReplicaObstacle? WhyStale(NodeId node, SlotTopology topology, SlotState slot) => null;

    /// <summary>Why the owner should give the slot to a node with a better copy; null: there is no reason.</summary>
    public virtual ReplicaObstacle? WhyLost(NodeId node, SlotTopology topology, SlotState slot) => null;

    /// <summary>Why the node neither is nor can become the writer that the slot follows; null: it can.</summary>
    public virtual ReplicaObstacle? WhyNotWriter(NodeId node, SlotTopology topology, SlotState slot) => null;

    /// <summary>The node is the writer that the slot follows, and does not have the slot yet.</summary>
    public virtual bool IsAhead(NodeId node, SlotTopology topology, SlotState slot) => false;

    /// <summary>The node gets the unit only if no other one can take it.</summary>
    public virtual bool ComesLast(Unit unit, NodeId node) => false;

    /// <summary>What the node's copy of the unit's data lacks; null: no node has a newer one.</summary>
    public virtual CopyLag? LagOf(Unit unit, NodeId node) => null;

    /// <summary>The writer of the unit is about to leave its node.</summary>
    public virtual bool IsMoving(Unit unit) => false;

    /// <summary>Why the owner has to stop the slot, even if no other node can take it; null: it need not.</summary>
    public virtual Cause? WhyStop(SlotTopology topology, SlotState slot) => null;

    /// <summary>The slot cannot start before its own writer has moved, for a reason that was told already.</summary>
    public virtual bool IsToFollow(SlotTopology topology) => false;

    /// <summary>The slot that the data had under another home, while a node still runs it; null: none.</summary>
    public virtual SlotState? OfFormerHome(SlotTopology topology) => null;

    /// <summary>Why running slots do not go home yet; null: the data do not hold them back.</summary>
    public virtual FailbackVerdict? HoldsFailback(Running running) => null;

    /// <summary>The slot that has to leave a node on standby before these do; null: there is none.</summary>
    public virtual SlotId? LeavesFirst(Running running) => null;

    /// <summary>Whether a planned move has to wait until the owner has started what it has got.</summary>
    public virtual bool MovesOnlyAfterStart(Running running) => false;

    /// <summary>The command by which the slot runs again after a loss, as a clause; null: none is needed.</summary>
    public virtual string? AdviceOnLoss(SlotTopology topology) => null;

    /// <param name="target">Null: no node can take the unit yet.</param>
    public virtual IEnumerable<MoveRisks> RisksOfMove(Unit unit, NodeId? target) => [];

    /// <summary>For each unit that leaves the node when it stands by.</summary>
    public virtual IEnumerable<MoveRisks> RisksOfStandby(Placement placement, NodeId node) => [];

    /// <summary>A clause for each writer that cannot serve without these nodes, although it runs on another.</summary>
    public virtual IEnumerable<string> WhyNeeded(ImmutableArray<NodeId> nodes) => [];

    /// <summary>Before a planned move: lets the writers of a unit go to the target of the cause.</summary>
    /// <param name="names">What moves, for the sentence.</param>
    /// <returns>True: the slots have to wait for that.</returns>
    public virtual bool SwitchesOverBeforeMove(Plan plan, Unit unit, Cause cause, string names) => false;

    /// <summary>The same before a free slot starts on a node, if its writer is on one that takes no slots.</summary>
    public virtual bool SwitchesOverBeforeStart(Plan plan, SlotTopology topology, NodeId node) => false;

    /// <summary>The same before a stop without a target. The placement names the next node.</summary>
    public virtual bool SwitchesOverBeforeStop(
        Plan plan,
        Placement placement,
        SlotTopology topology,
        SlotState slot,
        Cause cause
    ) => false;
}

/// <summary>What replicated data hold against a node.</summary>
/// <param name="Clause">As in <c>n2 does not have the primary</c>.</param>
/// <param name="Remedy">What would end it; null: nothing that happens by itself or that a command does.</param>
/// <param name="Cause">For which the node has to give the slot away, if it has it; null: it keeps it.</param>
internal sealed record ReplicaObstacle(string Clause, string? Remedy, Cause? Cause = null)
{
    /// <summary>An operator may move the slot there all the same (<see cref="MoveRisks.Loss"/>).</summary>
    public bool IsAcceptable { get; init; }
}

/// <param name="Newer">How many copies are newer.</param>
/// <param name="Clause">As in <c>n2 has an older copy of www</c>.</param>
/// <param name="Lack">A longer clause with what it lacks, and who has that.</param>
internal sealed record CopyLag(int Newer, string Clause, string Lack);
