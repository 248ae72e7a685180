using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.Cli.Shell.Forecasts;

/// <summary>The cluster that is asked about.</summary>
/// <param name="At">Wall clock at the beginning: operators' wishes may have an end.</param>
internal sealed record Imagined(ClusterState State, RunTimes Times, DateTimeOffset At)
{
    /// <inheritdoc cref="Forecast.LacksGateway"/>
    public bool LacksGateway { get; init; }

    public Forecast Begin() => new(State, PredictedView.Of(State, At), Times) { LacksGateway = LacksGateway };
}
