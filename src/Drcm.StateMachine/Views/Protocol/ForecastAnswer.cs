using System.Text.Json.Serialization;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>What would happen, for <c>--dry-run</c> and <c>drcm simulate</c>.</summary>
/// <param name="Refused">Why the command would be refused; none: it would not.</param>
/// <param name="Notes">What the command means.</param>
/// <param name="Steps">Every stop and start, in order.</param>
/// <param name="Outages">When slots do not serve.</param>
/// <param name="Owners">Where each slot runs now and afterwards.</param>
/// <param name="HasQuorum">False: no majority of the voters is left, so nothing exclusive runs.</param>
/// <param name="IsSettled">False: resources move again and again.</param>
/// <param name="LastsMs">Time until the last step has ended.</param>
public sealed record ForecastAnswer(
    ImmutableArray<string> Refused,
    ImmutableArray<string> Notes,
    ImmutableArray<ForecastStepLine> Steps,
    ImmutableArray<ForecastOutageLine> Outages,
    ImmutableArray<ForecastOwnerLine> Owners,
    bool HasQuorum,
    bool IsSettled,
    double LastsMs
)
{
    /// <summary>When something that an operator wants ends by itself; null: nothing does. Steps from then on follow
    /// from that.</summary>
    public double? EndsMs { get; init; }

    /// <summary>As <see cref="CommandAnswer.Refusal"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Refusal { get; init; }

    /// <summary>The notes that name a risk; null: there are none, or the leader is of an earlier release.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Warnings { get; init; }

    public static ForecastAnswer Of(ForecastResult result) =>
        new(
            [.. result.Refusals.Select(r => r.Sentence)],
            result.Notes,
            [
                .. result.Steps.Select(s => new ForecastStepLine(
                    s.At.TotalMilliseconds,
                    s.Kind,
                    s.Slot.ToString(),
                    s.Node.Value,
                    s.Took?.TotalMilliseconds,
                    s.Fails,
                    s.Reason
                )
                {
                    InPlace = s.IsInPlace,
                }),
            ],
            [
                .. result.Outages.Select(o => new ForecastOutageLine(
                    o.Slot.ToString(),
                    o.Begins.TotalMilliseconds,
                    (o.Ends - o.Begins)?.TotalMilliseconds,
                    o.IsExact,
                    o.Why
                )
                {
                    IsLongest = o.IsLongest,
                }),
            ],
            [.. result.Owners.Select(o => new ForecastOwnerLine(o.Slot.ToString(), o.Before?.Value, o.After?.Value))],
            result.HasQuorum,
            result.IsSettled,
            result.Lasted.TotalMilliseconds
        )
        {
            Warnings = result.Warnings.IsEmpty ? null : result.Warnings,
            EndsMs = result.EndsAt?.TotalMilliseconds,
            Refusal = result.Refusals is [var first, ..] ? first.Code.Word() : null,
        };
}

/// <param name="AtMs">Time since the beginning.</param>
/// <param name="TakesMs">Median of earlier ones; null: there were none.</param>
/// <param name="Fails">It would not succeed.</param>
public sealed record ForecastStepLine(
    double AtMs,
    StepKind Action,
    string Slot,
    string Node,
    double? TakesMs,
    bool Fails,
    string Reason
)
{
    /// <summary>True if the node restarts the slot by itself, without an event in the log.</summary>
    public bool InPlace { get; init; }
}

/// <param name="LastsMs">Null: the slot does not start again by itself.</param>
/// <param name="IsExact">False: some step has no history, so its time is not included.</param>
/// <param name="Why">Why it does not start again; empty: it does.</param>
public sealed record ForecastOutageLine(string Slot, double BeginsMs, double? LastsMs, bool IsExact, string Why)
{
    /// <inheritdoc cref="ForecastOutage.IsLongest"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLongest { get; init; }
}

/// <param name="Before">Null: it runs nowhere.</param>
public sealed record ForecastOwnerLine(string Slot, string? Before, string? After);
