using Drcm.StateMachine.Commands;

namespace Drcm.StateMachine.Views.Forecasts;

public enum StepKind
{
    Stop,

    Start,
}

/// <summary>One stop or start that a forecast contains.</summary>
/// <param name="At">Time since the beginning of the forecast.</param>
/// <param name="Took">Time that the step takes; null: the history does not tell.</param>
/// <param name="Fails">The step does not succeed.</param>
/// <param name="Reason">The sentence that the log will have for it.</param>
public sealed record ForecastStep(
    TimeSpan At,
    StepKind Kind,
    SlotId Slot,
    NodeId Node,
    TimeSpan? Took,
    bool Fails,
    string Reason
)
{
    /// <summary>The node restarts the slot by itself, for example because its row has changed. The log does not
    /// show that.</summary>
    public bool IsInPlace { get; init; }
}

/// <summary>Time in which a slot serves nobody.</summary>
/// <param name="Ends">Null: it does not start again by itself.</param>
/// <param name="IsExact">False: it is longer by steps whose time the history does not tell.</param>
/// <param name="Why">If it does not end: the reason.</param>
public sealed record ForecastOutage(SlotId Slot, TimeSpan Begins, TimeSpan? Ends, bool IsExact, string Why)
{
    /// <summary>A stop is taken to need all the time that it may have, so the outage may be much shorter.</summary>
    public bool IsLongest { get; init; }
}

/// <summary>Where a slot runs before and after what the forecast is about; null: on no node.</summary>
public sealed record ForecastOwner(SlotId Slot, NodeId? Before, NodeId? After);

/// <summary>What will happen.</summary>
/// <param name="Notes">What the commands mean, as the operator will read it.</param>
/// <param name="Refusals">Why a command would be refused; none: it would not.</param>
/// <param name="Owners">All slots, in order.</param>
/// <param name="IsSettled">False: resources still move after <see cref="Forecast.Horizon"/>.</param>
/// <param name="Lasted">Time from the beginning to the last step.</param>
public sealed record ForecastResult(
    ImmutableArray<string> Notes,
    ImmutableArray<Refusal> Refusals,
    ImmutableArray<ForecastStep> Steps,
    ImmutableArray<ForecastOutage> Outages,
    ImmutableArray<ForecastOwner> Owners,
    bool HasQuorum,
    bool IsSettled,
    TimeSpan Lasted
)
{
    /// <summary>When the first wish of an operator ends by itself; null: none does. Steps from then on follow from
    /// that.</summary>
    public TimeSpan? EndsAt { get; init; }

    /// <inheritdoc cref="Decision.Warnings"/>
    public ImmutableArray<string> Warnings { get; init; } = [];
}
