using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Members;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Decisions.Requests;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>Gives each free slot to the node that <see cref="Placement"/> names, as soon as nothing else may run the
/// same thing and what it uses is there.</summary>
internal static class StartSlots
{
    public static void Run(Plan plan, LeaderView view)
    {
        if (plan.State.InMaintenance)
            plan.Refuse(
                "the cluster is in maintenance: nothing is started, moved or stopped; "
                    + "leave it with 'drcm maintenance off'"
            );
        if (!plan.State.NotAtRest.Any(s => s.Phase is SlotPhase.Free or SlotPhase.Unknown))
            return;
        var retired = plan.State.NotAtRest.Where(s => s.IsRetired).Select(s => s.Id).ToArray();
        var slots = plan.State.NotAtRest.AsEnumerable();
        // The leader's own slots are stopped by its successor, so what takes their place waits as well: the slot of a
        // new home node, or a row that has moved to another section.
        if (Membership.IsLeaderLeaving(plan.State, view))
            slots = slots.Where(s => !retired.Any(r => r.Resource.Nickname == s.Id.Resource.Nickname && IsOnLeader(r)));
        bool IsOnLeader(SlotId id) => plan.State.Slots[id].Owner == view.Self;

        // An address may use a file system that gets its node later in the same pass. The second pass puts the address
        // on that node.
        List<SlotId> early = [];
        Run(plan, new Pass(view, plan.BoardOf(view), retired, early), slots);
        if (early.Count > 0)
            Run(
                plan,
                new Pass(view, new Board(plan.State, view), retired, Early: null),
                early.Select(s => plan.State.Slots[s])
            );
    }

    /// <param name="slots">In ascending order.</param>
    private static void Run(Plan plan, Pass pass, IEnumerable<SlotState> slots)
    {
        foreach (var slot in slots)
        {
            if (slot.Phase is not (SlotPhase.Free or SlotPhase.Unknown) || slot.IsRetired)
                continue;
            if (Maintenance.Withholds(plan.State, slot))
            {
                if (!plan.State.InMaintenance)
                    plan.Refuse(MaintenanceCommands.WhyWithheld(plan.State, slot.Id), slot.Id);
                continue;
            }
            if (pass.Board.SlotOf(slot.Id) is not { } topology)
                continue;
            if (plan.IsFull)
                return;
            if (pass.Board.Replicas.IsToFollow(topology))
                continue;
            if (Stops.By(plan.State, slot.Id) is { } stopped)
            {
                if (stopped.Stop!.RestartOn is null)
                    plan.Refuse(StopCommands.WhyStopped(slot.Id, stopped), slot.Id);
            }
            else if (WhyHeld(plan, pass, topology, slot) is { } why)
                plan.Refuse(why, slot.Id);
            else if (Assignment.OtherHolder(plan.State, topology) is { } held)
                plan.Refuse($"{slot.Id} waits: {held.By} holds the same thing ({held.Part})", slot.Id, held.By);
            else if (pass.Board.Replicas.OfFormerHome(topology) is { } former)
                plan.Refuse($"{slot.Id} waits until {former.Owner} stops {former.Id}", slot.Id);
            else if (pass.Early is not null && Apart.IsEarly(plan.State, slot.Id))
                pass.Early.Add(slot.Id);
            else
                Start(plan, pass, topology, slot);
        }
    }

    private static void Start(Plan plan, Pass pass, SlotTopology topology, SlotState slot)
    {
        var placed = new Placement(plan.State, pass.View, pass.Board).OfFree(topology, slot);
        if (placed.Node is not { } node)
            plan.Refuse(placed.Why!, slot.Id);
        else if (Companions.Missing(plan.State, topology, node) is { } missing)
        {
            if (pass.Early is not null)
                pass.Early.Add(slot.Id);
            else
                plan.Refuse(
                    $"{slot.Id} waits for {missing}, which it uses: {missing} is on no node that can run both",
                    slot.Id
                );
        }
        else if (Companions.Left(plan.State, topology, node) is { } left)
            plan.Refuse($"{slot.Id} waits: {left.Id}, of the same group, is not free on {left.Owner} yet", slot.Id);
        else if (pass.Board.Outsiders.Against(topology, node) is { } outsider && outsider.Node != node)
            Occupy(plan, slot, outsider);
        else if (slot.IsOccupied && slot.Owner != node)
            plan.Refuse(WhyStuck(plan.State, slot), slot.Id);
        else if (!pass.Board.Replicas.SwitchesOverBeforeStart(plan, topology, node))
            plan.Emit(new SlotAssigned(slot.Id, node), placed.Why!);
    }

    /// <summary>A file system that another node has mounted without drcm goes to no other node, even after that node
    /// has become unreachable: its slot is then in the log.</summary>
    private static void Occupy(Plan plan, SlotState slot, Outsider outsider)
    {
        var isKnown =
            plan.State.Level >= FeatureLevel.Second && plan.State.Nodes[outsider.Node].Status == NodeStatus.Up;
        if (
            slot.Phase == SlotPhase.Free
            && outsider.IsSeen
            && isKnown
            && slot.Id.Resource.Kind == ResourceKind.Filesystem
        )
            plan.Emit(
                new SlotOccupied(slot.Id, outsider.Node, Words.Clip($"{outsider}")),
                $"{slot.Id} is not started: {outsider}"
            );
        else
            plan.Refuse($"{slot.Id} waits: {outsider}", slot.Id);
    }

    /// <summary>Why no node may start the slot yet: something else may still run the same thing, or has to run before
    /// it. Null: nothing does.</summary>
    private static string? WhyHeld(Plan plan, Pass pass, SlotTopology topology, SlotState slot)
    {
        var state = plan.State;
        if (UsedUntilNow(state, pass.Retired, slot.Id) is { } used)
            return $"{slot.Id} waits until {used.Owner} has unmounted {used.Id.Resource}, which it used until now";
        if (MovedFrom(state, pass.Retired, topology, slot) is { } moved)
            return $"{slot.Id} waits: {moved}, whose row has moved here from another section, is not stopped yet";
        if (slot.Phase == SlotPhase.Unknown && slot.HeldIdentity.Length > 0 && !slot.IsOccupied)
            return WhyStuck(state, slot);
        if (pass.Board.Outsiders.Original(topology) is { } original)
            return $"{slot.Id} waits: {original.Why}, which may run it; {original.Remedy}";
        if (Assignment.HeldUnnamed(state, topology, slot.Id) is { } former)
            return $"{slot.Id} waits: {former}, from before it was exclusive, is not stopped yet";
        return Needs.Missing(plan, slot.Id) is { } needed
            ? $"{slot.Id} waits for {needed}, which it needs: it starts when {needed} has started on some node"
            : null;
    }

    /// <summary>A file system that has left the configuration, and that the slot would keep busy; null: there is
    /// none.</summary>
    private static SlotState? UsedUntilNow(ClusterState state, SlotId[] retired, SlotId slot)
    {
        foreach (var id in retired)
        {
            if (
                state.Slots[id] is { Phase: SlotPhase.Assigned or SlotPhase.Started or SlotPhase.Revoked } filesystem
                && filesystem.FormerUsers.Contains(slot)
            )
                return filesystem;
        }
        return null;
    }

    /// <summary>The resource that the row described before it moved to another section, while a node may still run it;
    /// null: none.</summary>
    /// <param name="retired">Slots that have left the configuration and are not stopped yet.</param>
    private static SlotId? MovedFrom(ClusterState state, SlotId[] retired, SlotTopology topology, SlotState slot)
    {
        // An address often has the same name as a service, but a service never becomes an address.
        if (slot.Token != LogIndex.None || topology.Identity.Length == 0 || slot.Id.Resource.Kind == ResourceKind.Ip)
            return null;
        foreach (var other in retired)
        {
            if (
                other.Resource.Nickname == slot.Id.Resource.Nickname
                && other.Resource.Kind != slot.Id.Resource.Kind
                && !Topology.Of(state.Definition!).SlotsOf(other.Resource).Any()
            )
                return other;
        }
        return null;
    }

    private static string WhyStuck(ClusterState state, SlotState slot) =>
        $"{slot.Id} is unknown: {slot.Owner} may still run it ({slot.LastFailure}); "
        + $"it moves when {slot.Owner} reports it stopped, has rebooted, or is confirmed as fenced: "
        + (
            state.Nodes.GetValueOrDefault(slot.Owner!.Value)?.Status == NodeStatus.Up
                ? $"drcm resource clear {ShellWords.Quoted(slot.Id)} --stopped, once it is stopped there"
                : $"drcm node confirm-down {ShellWords.Quoted(slot.Owner)}, once it is switched off"
        );

    /// <param name="Retired">Slots that have left the configuration and are not stopped yet.</param>
    /// <param name="Early">Receives the slots that wait for a resource that they use; null: these slots are
    /// refused.</param>
    private sealed record Pass(LeaderView View, Board Board, SlotId[] Retired, List<SlotId>? Early);
}
