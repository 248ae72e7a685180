using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Forecasts;

namespace Drcm.Property.Tests.Scenarios;

/// <summary><c>dry-run …</c>: the answer that an operator would get for a command, from its forecast.</summary>
internal static class DryRunVerb
{
    public static void Run(StoryRun run, Command command)
    {
        var result = new Forecast(run.Cluster.State, run.Cluster.View(), RunTimes.None).After(new WhatIf.Commanded(command));
        foreach (var note in result.Notes) run.Write(note);
        foreach (var refusal in result.Refusals) run.Write($"would be refused: {refusal.Sentence}");
    }
}
