using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Ocf;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Host.Scripts;

/// <summary>Result of one run.</summary>
/// <param name="ExitCode">Exit code of the direct child, 128 + signal if a signal ended it; null if the child never
/// started or did not die.</param>
/// <param name="TimedOut">The timeout passed, and the group was killed.</param>
/// <param name="Killed">The runner sent SIGTERM to the group, because of a timeout or because the caller
/// cancelled.</param>
/// <param name="Output">stdout and stderr in the order written, at most the last <see cref="ScriptOutput.BytesMax"/>;
/// or why the script never started.</param>
/// <param name="Elapsed">Monotonic time from the call until the direct child ended and, if killed, its group was
/// empty.</param>
internal sealed record ScriptResult(int? ExitCode, bool TimedOut, bool Killed, string Output, TimeSpan Elapsed)
{
    /// <summary>True: a process existed. False: this call never ran anything, so it changed nothing.</summary>
    public bool HasStarted { get; init; } = true;

    /// <summary>False only if processes of the group did not die after a kill. The state of the resource is then
    /// unknown.</summary>
    public bool IsGroupEmptyAfterKill { get; init; } = true;

    /// <summary>Meaning of the exit code in the standard that the script follows; empty: only that it failed.</summary>
    public string Meaning { get; init; } = "";

    /// <summary>Another run on this host would fail as well.</summary>
    public bool IsFinal { get; init; }

    /// <summary>Why the resource is degraded although it runs, in the words of its agent; null: it is not
    /// degraded.</summary>
    public ShownText? Degraded { get; init; }

    /// <summary>Words and variables of the call, whose secrets the output may quote.</summary>
    public string Command { private get; init; } = "";

    /// <summary><see cref="Output"/> as people may see it.</summary>
    public ShownText ShownOutput => Shown(Output);

    public bool Succeeded => (ExitCode == 0 || Degraded is not null) && !Killed;

    /// <summary>One clause for events and logs, for example <c>exit 1 after 12 ms: no such device</c>. The HTTP
    /// port finds the output by the words before it (<c>PublicText</c>).</summary>
    public string Summary
    {
        get
        {
            var how = this switch
            {
                { HasStarted: false } => "could not be started",
                { TimedOut: true, IsGroupEmptyAfterKill: false } =>
                    $"timed out after {Time} and some of its processes would not die",
                { TimedOut: true } => $"timed out after {Time} and was killed",
                { Killed: true } => $"was killed on request after {Time}",
                { Meaning.Length: > 0 } => $"{Meaning} (exit {ExitCode} after {Time})",
                _ => $"exit {ExitCode} after {Time}",
            };
            var lastLine = Output.AsSpan().TrimEnd();
            lastLine = lastLine[(lastLine.LastIndexOf('\n') + 1)..].Trim();
            return lastLine.IsEmpty ? how : $"{how}: {Shown(lastLine.ToString())}";
        }
    }

    private ShownText Shown(string text) => ShownText.FromString(text, Command);

    private string Time =>
        Elapsed < TimeSpan.FromSeconds(10) ? $"{Elapsed.TotalMilliseconds:0} ms" : $"{Elapsed.TotalSeconds:0.0} s";

    /// <summary>The result of an agent's run, in the words of the OCF standard.</summary>
    internal ScriptResult OfOcf(ScriptAction action) =>
        ExitCode is not { } code || Killed
            ? this
            : this with
            {
                Degraded =
                    OcfExit.IsDegraded(code) && action != ScriptAction.Stop
                        ? Shown(OcfExit.Reason(Output) ?? "")
                        : null,
                Meaning = OcfExit.Words(code),
                IsFinal = IsFinal || OcfExit.IsFinal(code),
                // The last line of the output is shown to people.
                Output = code != 0 && OcfExit.Reason(Output) is { } reason ? $"{Output.TrimEnd()}\n{reason}\n" : Output,
            };

    internal static ScriptResult NotStarted(string why, TimeSpan elapsed) =>
        new(null, false, false, why, elapsed) { HasStarted = false };
}
