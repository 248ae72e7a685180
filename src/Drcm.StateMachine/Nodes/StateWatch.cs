using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Nodes;

/// <summary>Checks the <see cref="Invariants"/> of a node's state. A violation stops no daemon: all nodes apply the
/// same entries, so it would stop all of them, and again at each start.</summary>
internal sealed class StateWatch(Action<string> note)
{
    /// <summary>An invariant that the state or its newest change violates; null: there is none.</summary>
    public string? Violation { get; private set; }

    public void Follow(ClusterState before, ClusterState after)
    {
        var found = Invariants.OfChange(before, after).FirstOrDefault();
        if (Violation is not null)
            found ??= Invariants.OfWhole(after).FirstOrDefault();
        if (found is not null && found != Violation)
            note($"after entry {after.Version}, the state is wrong: {found}");
        Violation = found;
    }

    /// <summary>Refuses a decision that would make a sound state wrong. In a state that is wrong already, failovers
    /// have to continue.</summary>
    public Decision Checked(ClusterState state, Decision decision)
    {
        if (decision.Events.IsEmpty || Violation is not null)
            return decision;
        var batch = new EventBatch(default, "", decision.Events);
        var after = Transition.Apply(state, new LogIndex(state.Version.Value + 1), batch).State;
        if (Invariants.OfChange(state, after).FirstOrDefault() is not { } found)
            return decision;
        var why = $"a fault of drcm keeps the leader from its next step, after which {found}; please report it";
        return new Decision([], [new Refusal(RefusalCode.NotYet, why)]);
    }
}
