using System.Runtime.CompilerServices;
using Drcm.Simulation.Broken;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Simulation.Cluster;

/// <summary>Changes of the state that ignore one rule, on every node alike.</summary>
internal static class WrongTransitions
{
    /// <summary>Broken O19: the death of a node frees all of its resources at once, even those that need time to be
    /// released.</summary>
    public static DecisionRules FreesAtDeath { get; } =
        DecisionRules.All with
        {
            Apply = (state, index, batch) =>
            {
                var dead = batch.Events.Select(e => e.Event).OfType<NodeDown>().Select(d => d.Node).ToHashSet();
                var hurried = state
                    .Slots.Values.Where(s => s.Owner is { } owner && dead.Contains(owner))
                    .Select(s => s with { ReleaseBudget = TimeSpan.Zero });
                return Transition.Apply(SlotChanges.Put(state, [.. hurried]), index, batch);
            },
        };

    /// <summary>Broken: each member of a group is placed independently of the others.</summary>
    public static DecisionRules ForgetGroups { get; } =
        new()
        {
            Decide = (state, command) => Decider.Decide(Ungrouped(state), command),
            Apply = (state, index, batch) =>
            {
                var applied = Transition.Apply(Ungrouped(state), index, batch);
                return applied.State.ConfiguredAt == state.ConfiguredAt
                    ? applied with
                    {
                        State = applied.State with { Definition = state.Definition },
                    }
                    : applied;
            },
        };

    /// <summary>Broken: the leader chooses owners without regard to their copies of directories.</summary>
    public static DecisionRules ForgetCopies { get; } =
        new()
        {
            Decide = (state, command) =>
                Decider.Decide(state with { Directories = state.Directories.Clear() }, command),
        };

    /// <summary>Broken: each resource starts and stops without regard to the resources that need it.</summary>
    public static DecisionRules ForgetNeeds { get; } =
        new() { Decide = (state, command) => Decider.Decide(Unneeded(state), command) };

    /// <summary>Broken: a service counts as a user of every exclusive disk with the same nodes, which ties the groups
    /// of these disks together.</summary>
    public static DecisionRules TieNeighbours { get; } =
        new() { Decide = (state, command) => Decider.Decide(Tied(state), command) };

    /// <summary>Broken: the leader does not know which parts of the cluster are in maintenance.</summary>
    public static DecisionRules ForgetMaintenance { get; } =
        new()
        {
            Decide = (state, command) =>
                Decider.Decide(
                    command is Observe ? state with { Maintained = state.Maintained.Clear() } : state,
                    command
                ),
        };

    private static readonly ConditionalWeakTable<ClusterDefinition, ClusterDefinition> WithoutGroups = [];

    private static readonly ConditionalWeakTable<ClusterDefinition, ClusterDefinition> WithoutNeeds = [];

    private static readonly ConditionalWeakTable<ClusterDefinition, ClusterDefinition> WithTies = [];

    /// <summary>Broken O9: a restart of the daemon counts as a reboot, after which nothing runs any more.</summary>
    public static DecisionRules EveryStartIsABoot { get; } =
        DecisionRules.All with
        {
            Apply = (state, index, batch) =>
                Transition.Apply(
                    state,
                    index,
                    batch with
                    {
                        Events =
                        [
                            .. batch.Events.Select(e =>
                                e.Event is NodeStarted started
                                    ? e with
                                    {
                                        Event = started with { BootId = $"{started.BootId}-{started.Incarnation}" },
                                    }
                                    : e
                            ),
                        ],
                    }
                ),
        };

    private static ClusterState Ungrouped(ClusterState state) =>
        state.Definition is { } definition
            ? state with
            {
                Definition = WithoutGroups.GetValue(definition, d => d with { Groups = [] }),
            }
            : state;

    private static ClusterState Tied(ClusterState state) =>
        state.Definition is { } definition
            ? state with
            {
                Definition = WithTies.GetValue(definition, d => d with { UseRule = UseRule.First }),
            }
            : state;

    private static ClusterState Unneeded(ClusterState state) =>
        state.Definition is { } definition
            ? state with
            {
                Definition = WithoutNeeds.GetValue(definition, d =>
                    d with
                    {
                        Resources = [.. d.Resources.Select(r => r with { Needs = "" })],
                    }
                ),
            }
            : state;

    /// <summary>Broken O14: a resource that leaves the configuration is forgotten at once, even if it still
    /// runs.</summary>
    public static DecisionRules RemovesAtOnce { get; } =
        DecisionRules.All with
        {
            Apply = (state, index, batch) =>
            {
                var applied = Transition.Apply(state, index, batch);
                if (!batch.Events.Any(e => e.Event is ClusterConfigured))
                    return applied;
                var context = new EventContext(index, batch.At, "it has left the configuration");
                var retired = applied
                    .State.Slots.Values.Where(s => s.IsRetired)
                    .Select(s => SlotChanges.Freed(s, context));
                return applied with { State = SlotChanges.Put(applied.State, [.. retired]) };
            },
        };
}
