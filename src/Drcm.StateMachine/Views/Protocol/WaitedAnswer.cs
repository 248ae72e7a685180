using Drcm.StateMachine.Nodes;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>What a command with <c>--wait --json</c> prints: the <see cref="CommandAnswer"/>, and whether it took
/// effect.</summary>
/// <param name="TookMs">Time until it had taken effect, or until it was clear that it cannot.</param>
/// <param name="Missed">What it has not reached, with the reasons.</param>
public sealed record WaitedAnswer(
    CommandOutcome Outcome,
    long Index,
    ImmutableArray<string> Lines,
    double TookMs,
    ImmutableArray<string> Missed
);
