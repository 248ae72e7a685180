using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Host.Scripts;

/// <summary>Runs scripts, each on its own thread. So a slow script delays no other, and none waits for a thread pool
/// that is busy in a crisis. The caller limits how many run at the same time: at most one action for each slot.
/// Thread-safe.</summary>
internal sealed class ScriptRunner(ScriptRunnerOptions? options = null)
{
    /// <summary>Enough for the loop of a run. The default would reserve megabytes for each script.</summary>
    private const int StackBytes = 256 * 1024;

    private readonly ScriptRunnerOptions _options = options ?? new ScriptRunnerOptions();

    /// <summary>Runs a script to its end, and never throws because of the script. Cancelling kills the process group as
    /// a timeout does. Even then, the task completes only when the group is empty or its processes do not die, and the
    /// result shows which.</summary>
    public Task<ScriptResult> RunAsync(ScriptCall call, CancellationToken cancellationToken)
    {
        var completion = new TaskCompletionSource<ScriptResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        var thread = new Thread(
            () =>
            {
                ScriptResult result;
                // A background process gets a new reader for its output before the end of the script is reported.
                using (var run = new ScriptRun(call, _options))
                    result = run.Execute(cancellationToken);
                if (!call.HasRawOutput)
                    result = result with { Output = TerminalCodes.Without(result.Output) };
                if (result.Output.Length > 0)
                    result = result with { Command = CommandOf(call) };
                completion.SetResult(call.IsOcf ? result.OfOcf(call.Action) : result);
            },
            StackBytes
        )
        {
            IsBackground = true,
            Name = $"{call.Action.Word()} {call.Resource}",
        };
        thread.Start();
        return completion.Task;
    }

    /// <summary>A word with a blank is a command for a shell, or one value. So it is there in each form.</summary>
    private static string CommandOf(ScriptCall call)
    {
        string[] words = [.. call.Words, .. call.Environment];
        if (call.RunAs is not null)
            return string.Join(' ', words);
        var withValues = words.Select(word => string.Join('=', word.Split('=', 2).Select(ShellWords.Quoted)));
        return string.Join(' ', [.. words, .. withValues, .. words.Select(ShellWords.Quoted)]);
    }
}

/// <summary>Time limits for killing a script.</summary>
internal sealed record ScriptRunnerOptions
{
    /// <summary>Time between SIGTERM and SIGKILL. Default 2 s: long enough to remove a lock file, and short compared
    /// with the takeover of slow kinds.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Time after SIGKILL until a process that does not die is reported. Default 2 s: only uninterruptible
    /// sleep lasts longer.</summary>
    public TimeSpan DeathLimit { get; init; } = TimeSpan.FromSeconds(2);
}
