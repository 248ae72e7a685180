using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Broken;

/// <summary>How events change the state, and how a leader decides: the real functions, or broken ones in their
/// place.</summary>
internal sealed record DecisionRules
{
    public static DecisionRules All { get; } = new();

    public Func<ClusterState, LogIndex, EventBatch, Applied> Apply { get; init; } = Transition.Apply;

    public Func<ClusterState, Command, Decision> Decide { get; init; } = Decider.Decide;
}
