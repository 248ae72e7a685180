using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Records that nodes start, come up, are no longer suspected, stand by, go down or are fenced (O3, O5,
/// O9).</summary>
internal static class NodeLife
{
    public static Outcome Started(ClusterState state, EventContext context, NodeStarted e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        if (e.Incarnation <= node.Incarnation)
            return $"incarnation {e.Incarnation} of {e.Node} is not newer than {node.Incarnation}";
        var isNewBoot = node.BootId.Length > 0 && node.BootId != e.BootId;
        var changed = OwnedBy(state, e.Node)
            .Select(s =>
                isNewBoot
                    ? SlotChanges.Freed(Maintenance.GivenUp(state, s), context)
                    : s with
                    {
                        FailuresCounted = 0,
                        RestartsCounted = 0,
                    }
            );
        var isReplaced = node.Identity.Length > 0 && e.Identity.Length > 0 && node.Identity != e.Identity;
        var started = node with
        {
            Incarnation = e.Incarnation,
            BootId = e.BootId,
            StartedAt = context.Index,
            IsStranded = false,
            Identity = e.Identity.Length > 0 ? e.Identity : node.Identity,
            IsReplaced = node.IsReplaced || isReplaced,
            // An inactive node never comes up, so the start of its daemon is the only sign that the host was upgraded.
            OriginalSince =
                state.Definition is { } definition
                && Topology.Of(definition).Nodes.GetValueOrDefault(e.Node) is { IsActive: true }
                    ? node.OriginalSince
                    : null,
        };
        // Time and reason change only if a shutdown or trouble ends here. People do not ask about the restart of a
        // daemon that kept its resources.
        if (node.Standby is StandbyKind.Shutdown or StandbyKind.Trouble)
            started = started with { Standby = StandbyKind.None, Since = context.At, Reason = context.Reason };
        else if (isNewBoot && node.Status == NodeStatus.Up && state.Level >= FeatureLevel.Fifth)
            started = started with { Since = context.At };
        var next = SlotChanges.Put(state.With(started), changed.ToArray());
        return isNewBoot ? Maintenance.Rebooted(next, e.Node) : next;
    }

    public static Outcome Up(ClusterState state, EventContext context, NodeUp e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        if (node.Status == NodeStatus.Up)
            return $"{e.Node} is up already";
        if (e.Incarnation != node.Incarnation || e.Incarnation == default)
            return $"incarnation {e.Incarnation} of {e.Node} is not the current one, {node.Incarnation}";
        return state.With(
            node with
            {
                Status = NodeStatus.Up,
                OriginalSince = null,
                IsStranded = false,
                Epoch = context.Index,
                Round = context.Index,
                Since = context.At,
                Reason = context.Reason,
            }
        );
    }

    public static Outcome Closed(ClusterState state, EventContext context, SuspicionClosed e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        if (node.Status != NodeStatus.Up)
            return $"{e.Node} is not up; only node.up ends that";
        return state.With(node with { Round = context.Index });
    }

    public static Outcome Down(ClusterState state, EventContext context, NodeDown e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        if (node.Status == NodeStatus.Down)
            return $"{e.Node} is down already";
        if (e.Round != node.Round)
            return $"the evidence is of round {e.Round}; {e.Node} is in round {node.Round}";
        if (!IsMajority(state, e.ExpiredBy))
            return $"the evidence against {e.Node} is no majority of the voters";
        var left = OwnedBy(state, e.Node)
            .Where(s => !KeptSlots.Outlasts(state, s))
            .Select(s => LeftBy(Maintenance.GivenUp(state, s), context));
        var down = node with
        {
            Status = NodeStatus.Down,
            Round = context.Index,
            DownAt = context.Index,
            Deaths = Deaths.After(state, node, context.At),
            Since = context.At,
            Reason = context.Reason,
        };
        return SlotChanges.Put(state.With(down), left.ToArray());
    }

    /// <summary>State of a slot after the death of its owner. An exclusive slot whose stop failed may still run, so
    /// only proof that it is stopped frees it. A slot whose release takes longer than S is held back until its release
    /// budget is over, or indefinitely if nothing limits the release (O19).</summary>
    private static SlotState LeftBy(SlotState slot, EventContext context) =>
        slot switch
        {
            { HeldIdentity.Length: 0 } => SlotChanges.Freed(slot, context),
            { Phase: SlotPhase.Unknown } => slot,
            { ReleaseBudget: var budget } when budget == ReleaseRules.Unbounded => slot with
            {
                Phase = SlotPhase.Unknown,
                LastFailure = SlotState.WentDown,
                Since = context.At,
                Reason = context.Reason,
            },
            { ReleaseBudget: var budget } when budget > TimeSpan.Zero => slot with
            {
                Phase = SlotPhase.Releasing,
                Since = context.At,
                Reason = context.Reason,
            },
            _ => SlotChanges.Freed(slot, context),
        };

    public static Outcome OriginalHeard(ClusterState state, EventContext context, NodeOriginalHeard e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        if (node.Status == NodeStatus.Up)
            return $"{e.Node} is up: drcmd runs there";
        return node.OriginalSince is null
            ? state.With(node with { OriginalSince = context.At, Reason = context.Reason })
            : $"{e.Node} is known to run the DataReel Cluster Manager";
    }

    public static Outcome Fenced(ClusterState state, EventContext context, NodeFenced e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        var freed = OwnedBy(state, e.Node).Select(s => SlotChanges.Freed(s, context)).ToArray();
        if (node.OriginalSince is not null)
            return SlotChanges.Put(state.With(node with { OriginalSince = null, Reason = context.Reason }), freed);
        return freed.Length == 0 ? $"{e.Node} holds nothing" : SlotChanges.Put(state, freed);
    }

    /// <summary>Puts a node on standby: it gives its slots away and takes none.</summary>
    public static Outcome Standby(ClusterState state, EventContext context, NodeStandby e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        if (e.Kind == StandbyKind.None)
            return "this standby says nothing";
        if (e.Kind == StandbyKind.Trouble && node.Standby != StandbyKind.None)
            return $"{e.Node} stands by already";
        // An operator's standby replaces that of a shutdown, but a shutdown does not replace an operator's standby.
        var isSame = node.Standby == e.Kind && node.StandbyNote?.Until == e.Until;
        if (isSame || (node.Standby == StandbyKind.Operator && e.Kind != StandbyKind.Operator))
            return $"{e.Node} stands by already";
        var next = state.With(
            node with
            {
                Standby = e.Kind,
                StandbyNote =
                    e.Kind == StandbyKind.Operator ? WishNote.Of(state, context, e.Until, node.StandbyNote) : null,
                Reason = context.Reason,
            }
        );
        return e.Kind == StandbyKind.Shutdown ? Stranding.AfterShutdown(next) : next;
    }

    /// <summary>Ends a standby. For a node without one, it ends the wait for failback.</summary>
    public static Outcome Activated(ClusterState state, EventContext context, NodeActivated e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        if (node is { Standby: StandbyKind.None, Deaths: { DelayFailback: true } deaths })
            return state.With(node with { Deaths = deaths with { DelayFailback = false }, Reason = context.Reason });
        return node.Standby is StandbyKind.Operator or StandbyKind.Trouble
            ? state.With(node with { Standby = StandbyKind.None, StandbyNote = null, Reason = context.Reason })
            : $"{e.Node} does not stand by, or is shutting down";
    }

    private static bool IsMajority(ClusterState state, ImmutableArray<NodeId> expiredBy)
    {
        if (state.Voters.IsEmpty || expiredBy.IsDefault)
            return false;
        return state.Voters.Count(expiredBy.Contains) >= state.Majority;
    }

    private static IEnumerable<SlotState> OwnedBy(ClusterState state, NodeId node) =>
        state.Slots.Values.Where(s => s.Owner == node);
}
