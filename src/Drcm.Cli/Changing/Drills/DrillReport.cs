using System.Text.Json;
using System.Text.Json.Serialization;
using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.Cli.Changing.Drills;

internal enum DrillOutcome
{
    /// <summary><c>--dry-run</c>: the drill could begin.</summary>
    Planned,

    /// <summary>The drill has not begun, and nothing has changed.</summary>
    Refused,

    Passed,

    Failed,

    /// <summary>A signal has ended the drill early.</summary>
    Interrupted,
}

/// <summary>The result of <c>drcm drill</c>.</summary>
/// <param name="At">When the drill began.</param>
/// <param name="Problems">Why the drill was refused, or has failed.</param>
/// <param name="Warnings">Reasons for a refusal that <c>--force</c> has overruled.</param>
/// <param name="Plan">The forecast of the standby; null: there is none.</param>
internal sealed record DrillReport(
    string Node,
    DrillOutcome Outcome,
    DateTimeOffset At,
    ImmutableArray<string> Problems,
    ImmutableArray<string> Warnings,
    ForecastAnswer? Plan
)
{
    /// <summary>The way to the backup nodes; null: the drill has not begun.</summary>
    public DrillLeg? Away { get; init; }

    /// <summary>The way back; null: the drill has not begun.</summary>
    public DrillLeg? Back { get; init; }

    /// <summary>Differences from the state before the drill, each with its remedy.</summary>
    public ImmutableArray<string> NotRestored { get; init; } = [];
}

/// <summary>One of the two directions of a drill.</summary>
/// <param name="TookMs">From the command until all resources ran; null: they did not.</param>
internal sealed record DrillLeg(double? TookMs, ImmutableArray<DrillMove> Moves, ImmutableArray<ProbeLine> Probes);

/// <summary>Times of one slot, from the events in the log. A time is null if its step has not ended.</summary>
/// <param name="From">The node that stopped it; null: it ran nowhere.</param>
/// <param name="To">The node that started it; null: none did.</param>
/// <param name="StopMs">From the order to stop until it was stopped.</param>
/// <param name="StartMs">From the order to start until it ran.</param>
/// <param name="AwayMs">From the order to stop until it ran again.</param>
internal sealed record DrillMove(
    string Slot,
    string? From,
    string? To,
    double? StopMs,
    double? StartMs,
    double? AwayMs
);

/// <summary>What one <c>--probe</c> saw in one direction.</summary>
/// <param name="IsGood">True if its last run succeeded.</param>
/// <param name="FailedMs">Sum of the times from the beginning of a failed run to the end of the next good one.</param>
/// <param name="LastFailure">Empty: no run failed.</param>
internal sealed record ProbeLine(
    string Command,
    bool IsGood,
    int Runs,
    int Failures,
    double FailedMs,
    string LastFailure
);

internal sealed class DrillWord<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.SnakeCaseLower)
    where T : struct, Enum;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    Converters = [typeof(DrillWord<DrillOutcome>), typeof(DrillWord<StepKind>)]
)]
[JsonSerializable(typeof(DrillReport))]
internal sealed partial class DrillJson : JsonSerializerContext;
