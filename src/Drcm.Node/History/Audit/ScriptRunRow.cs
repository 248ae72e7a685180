using Drcm.Node.Host.Scripts;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.History.Audit;

/// <summary>One run of a script on this node, as the audit history stores it.</summary>
/// <param name="At">Time of its end by the wall clock.</param>
/// <param name="ExitCode">Null: the script never started, or did not die.</param>
/// <param name="Outcome"><c>succeeded</c>, <c>failed</c>, <c>timed_out</c>, <c>killed</c> or
/// <c>not_started</c>.</param>
/// <param name="Output">The end of its output.</param>
internal sealed record ScriptRunRow(
    DateTimeOffset At,
    string Resource,
    string Action,
    long Token,
    int? ExitCode,
    string Outcome,
    TimeSpan Duration,
    string Output
)
{
    /// <summary>Most characters that are kept of an output. Errors come last, and the log of the resource's kind has
    /// more.</summary>
    private const int OutputCharsMax = 4096;

    public static ScriptRunRow Of(ScriptCall call, ScriptResult result, DateTimeOffset at) =>
        new(
            at,
            call.Resource.ToString(),
            call.Action.Word(),
            call.Context.Token.Value,
            result.ExitCode,
            OutcomeOf(result),
            result.Elapsed,
            EndOf(result.ShownOutput)
        );

    private static string EndOf(string output) =>
        output.Length <= OutputCharsMax ? output : $"…{output[^OutputCharsMax..]}";

    private static string OutcomeOf(ScriptResult result) =>
        result switch
        {
            { HasStarted: false } => "not_started",
            { TimedOut: true } => "timed_out",
            { Killed: true } => "killed",
            { Succeeded: true } => "succeeded",
            _ => "failed",
        };
}
