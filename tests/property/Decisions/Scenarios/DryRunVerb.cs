using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.Property.Tests.Decisions.Scenarios;

/// <summary><c>dry-run …</c>: the answer that an operator would get for a command, from its forecast.</summary>
internal static class DryRunVerb
{
    public static void Run(StoryRun run, Command command)
    {
        var result = After(run, command);
        foreach (var note in result.Notes)
            run.Write(note);
        foreach (var refusal in result.Refusals)
            run.Write($"would be refused: {refusal.Sentence}");
    }

    /// <summary><c>forecast three</c>: what <c>drcm config apply</c> announces for a file. <c>steps …</c>: the same
    /// for a command.</summary>
    public static void WriteSteps(StoryRun run, Command command)
    {
        foreach (var step in After(run, command).Steps)
            run.Write($"would {(step.Kind == StepKind.Stop ? "stop" : "start")} {step.Slot} on {step.Node}");
    }

    private static ForecastResult After(StoryRun run, Command command) =>
        new Forecast(run.Cluster.State, run.Cluster.View(), RunTimes.None).After(new WhatIf.Commanded(command));
}
