using Drcm.Simulation.Broken;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster;

/// <summary>Leaders that make wrong decisions, or invent the evidence for them.</summary>
internal static class LyingLeaders
{
    /// <summary>Broken: declares a node dead that the leader itself has expired, whatever the other voters
    /// report.</summary>
    public static DecisionRules DeclaresDeathAlone { get; } =
        DecisionRules.All with
        {
            Decide = (state, command) =>
            {
                var decision = Decider.Decide(state, command);
                if (
                    command is not Observe { View: var view }
                    || !view.Reports.TryGetValue(view.Self, out var own)
                    || !decision.Events.IsEmpty
                )
                    return decision;
                foreach (var expiry in own.Report.Expiries)
                {
                    if (
                        state.Nodes.TryGetValue(expiry.Node, out var node)
                        && node.Status == NodeStatus.Up
                        && node.Round == expiry.Round
                    )
                        return decision with
                        {
                            Events =
                            [
                                new ReasonedEvent(
                                    new NodeDown(expiry.Node, expiry.Round, [.. state.Voters]),
                                    "the leader alone says so"
                                ),
                            ],
                        };
                }
                return decision;
            },
        };

    /// <summary>Broken: treats a revoked slot as stopped.</summary>
    public static DecisionRules TakesRevokedForStopped { get; } =
        DecisionRules.All with
        {
            Decide = (state, command) =>
            {
                var decision = Decider.Decide(state, command);
                if (command is not Observe || !decision.Events.IsEmpty)
                    return decision;
                var revoked = state.Slots.Values.FirstOrDefault(s =>
                    s.Phase == SlotPhase.Revoked && state.Nodes.ContainsKey(s.Owner!.Value)
                );
                return revoked is null
                    ? decision
                    : decision with
                    {
                        Events =
                        [
                            new ReasonedEvent(
                                new ResourceStopped(
                                    revoked.Id,
                                    revoked.Token,
                                    state.Nodes[revoked.Owner!.Value].Incarnation
                                ),
                                "it will have stopped"
                            ),
                        ],
                    };
            },
        };

    /// <summary>Broken: gives nothing back to a node that stands by.</summary>
    public static DecisionRules NeverGoesBack { get; } =
        DecisionRules.All with
        {
            Decide = (state, command) =>
                Decider.Decide(state with { Slots = state.Slots.SetItems(WithoutMoves(state)) }, command),
        };

    private static IEnumerable<KeyValuePair<SlotId, SlotState>> WithoutMoves(ClusterState state) =>
        state.Slots.Values.Select(slot => KeyValuePair.Create(slot.Id, slot with { Move = null }));

    /// <summary>Broken: a node that returns may own resources again, even if it still runs old ones.</summary>
    public static DecisionRules ReadmitsHolders { get; } =
        DecisionRules.All with
        {
            Decide = (state, command) =>
                Decider.Decide(
                    state,
                    command is not Observe { View: var view }
                        ? command
                        : new Observe(
                            view with
                            {
                                Reports = view.Reports.ToImmutableSortedDictionary(
                                    r => r.Key,
                                    r => r.Value with { Report = r.Value.Report with { HoldsExclusive = false } }
                                ),
                            }
                        )
                ),
        };

    /// <summary>Broken: assumes that every node has the feature level of the leader.</summary>
    public static DecisionRules EnablesFeaturesAlone { get; } =
        DecisionRules.All with
        {
            Decide = (state, command) =>
                Decider.Decide(
                    state,
                    command is not Observe { View: var view } || !view.Reports.TryGetValue(view.Self, out var own)
                        ? command
                        : new Observe(
                            view with
                            {
                                Reports = view.Reports.ToImmutableSortedDictionary(
                                    r => r.Key,
                                    r => r.Value with { Report = r.Value.Report with { Level = own.Report.Level } }
                                ),
                            }
                        )
                ),
        };

    /// <summary>Broken: ignores that a host runs the DataReel Cluster Manager.</summary>
    public static DecisionRules OverlooksOriginals { get; } =
        DecisionRules.All with
        {
            Decide = (state, command) =>
                Decider.Decide(
                    state,
                    command is not Observe { View: var view }
                        ? command
                        : new Observe(
                            view with
                            {
                                Reports = view.Reports.ToImmutableSortedDictionary(
                                    r => r.Key,
                                    r => r.Value with { Report = r.Value.Report with { Originals = [] } }
                                ),
                            }
                        )
                ),
        };

    /// <summary>Broken: leaves applications on a node that shuts down.</summary>
    public static DecisionRules LeavesApplications { get; } =
        DecisionRules.All with
        {
            Decide = (state, command) =>
            {
                var decision = Decider.Decide(state, command);
                return command is Observe { View: var view }
                    ? decision with
                    {
                        Events = decision.Events.RemoveAll(e =>
                            e.Event is SlotRevoked { Slot: var slot } && IsLeft(state, view, slot)
                        ),
                    }
                    : decision;
            },
        };

    private static bool IsLeft(ClusterState state, LeaderView view, SlotId slot) =>
        slot.Resource.Kind == ResourceKind.Application
        && state.Slots.TryGetValue(slot, out var known)
        && known.Owner is { } owner
        && view.Reports.TryGetValue(owner, out var heard)
        && heard.Report.IsLeaving;
}
