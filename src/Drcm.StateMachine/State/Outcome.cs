using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State;

/// <summary>What one event did to the state. A rule returns the next state, or a sentence that says why the event has
/// no effect.</summary>
/// <param name="Next">Null if the event had no effect.</param>
/// <param name="WhyNot">Null if it had one.</param>
internal readonly record struct Outcome(ClusterState? Next, string? WhyNot)
{
    public static implicit operator Outcome(ClusterState next) => new(next, null);

    public static implicit operator Outcome(string whyNot) => new(null, whyNot);
}

/// <summary>Index, time and reason of an event in the log.</summary>
internal readonly record struct EventContext(LogIndex Index, DateTimeOffset At, string Reason)
{
    /// <summary>As <see cref="EventBatch.Actor"/>; empty while a decision is in the making.</summary>
    public string Actor { get; init; } = "";
}
