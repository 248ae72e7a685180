using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.Cli.Shell.Forecasts;

/// <summary>The cluster that is asked about.</summary>
/// <param name="At">Wall clock at the beginning: operators' wishes may have an end.</param>
internal sealed record Imagined(ClusterState State, RunTimes Times, DateTimeOffset At);
