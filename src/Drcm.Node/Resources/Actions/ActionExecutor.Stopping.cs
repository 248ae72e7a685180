using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Resources.Actions;

/// <content>Stopping a resource, and checking that it has stopped.</content>
internal sealed partial class ActionExecutor
{
    /// <summary>After the stop script: how long remaining processes of the start have to end by themselves, and then to
    /// die after they are killed.</summary>
    private static readonly TimeSpan LeftoverGrace = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LeftoverLimit = TimeSpan.FromSeconds(2);

    /// <summary>Timeout of a status call, for example after a failed stop.</summary>
    private static readonly TimeSpan StatusLimit = TimeSpan.FromSeconds(5);

    /// <param name="killed">Cancels only the pushes of replicated directories, not the stop.</param>
    private async Task<ActionResult> StopAsync(
        ActionRequest request,
        CancellationToken killed,
        CancellationToken cancellationToken
    )
    {
        if (Replicated is not null)
            await Replicated.BeforeStopAsync(request, killed);
        var result = await StopAsync(request, cancellationToken);
        if (Replicated is null || result.Outcome != ActionOutcome.Succeeded)
            return result;
        var stoppedAt = TimeProvider.System.GetUtcNow();
        return await Replicated.AfterStopAsync(request, killed) is { } awaited
            ? result with
            {
                StoppedAt = stoppedAt,
                Awaited = awaited,
            }
            : result;
    }

    private async Task<ActionResult> StopAsync(ActionRequest request, CancellationToken cancellationToken)
    {
        workOf(request.Resource).Remember();
        Exits?.Forget(request.Resource.Id);
        _main.Crashes.Forget(request.Resource.Id);
        Task<ActionResult> ByScriptAsync() => CallStopAsync(request, cancellationToken);
        var result = await (Connections?.StopAsync(request.Resource, request.Token, ByScriptAsync) ?? ByScriptAsync());
        // Ends all groups at once: a stop has one time limit, however many processes are left.
        var grace = request.Limit is null ? LeftoverGrace : TimeSpan.Zero;
        var left = groups.Of(request.Resource.Id, isKept: request.IsRestart);
        var died = await Task.WhenAll(
            left.Select(g => ProcessGroups.KillAndWaitEmptyAsync(g, grace, LeftoverLimit, cancellationToken))
        );
        if (left.Where((_, i) => !died[i]).FirstOrDefault() is { } living)
            return new ActionResult(request.Id, ActionOutcome.Failed, $"process group {living.Id} does not die");
        var judged = await JudgeAsync(request, result, cancellationToken);
        // After a failed stop, the next one needs these groups again to decide whether the application has stopped.
        if (judged.Outcome == ActionOutcome.Succeeded)
            groups.Forget(request.Resource);
        return judged with { IsFinal = judged.IsFinal && IsNothingLeft(request, left) };
    }

    /// <summary>Whether the starts have left no process. A daemon that left its process group is still in the control
    /// group. Without control groups, only the exit codes of an OCF agent are reliable enough.</summary>
    private static bool IsNothingLeft(ActionRequest request, IReadOnlyList<ProcessGroup> left) =>
        left.All(ControlGroups.IsEmpty)
        && (ControlGroups.AreThere || request.Resource is ScriptedDefinition { Agent: not null });

    /// <summary>Decides whether a stop has succeeded. The visible state of the resource counts more than the exit code.
    /// A stop command may also fail because nothing runs any more, as <c>pkill</c> does. An application has therefore
    /// stopped when its process groups are empty. If it left no process there, as after <c>docker start</c>, it may run
    /// elsewhere. Only <c>status</c> is called to find out: <c>watch</c> and <c>ensure_script</c> may start the
    /// resource.</summary>
    private async Task<ActionResult> JudgeAsync(
        ActionRequest request,
        ActionResult result,
        CancellationToken cancellationToken
    )
    {
        var hasSucceeded = result.Outcome == ActionOutcome.Succeeded;
        if (CanSee(request.Resource))
        {
            var seen = await SeeAsync(request, cancellationToken);
            if (seen.State != ProbeState.Absent)
                return hasSucceeded ? Failed($"the script reported success, but {seen.Why}") : result;
            // The table of mounts does not show whether this host is still primary.
            if (!hasSucceeded && request.Resource is FilesystemDefinition { ReplicatedDisk: not null })
                return result;
            return await workOf(request.Resource).WhyNotGoneAsync(cancellationToken) is { } why
                ? Failed(why)
                : Succeeded("");
        }
        if (hasSucceeded)
            return result;
        if (!request.Resource.AnswersStatus)
        {
            return groups.HasEnded(request.Resource)
                ? Succeeded($"the stop failed ({result.Detail}), but none of its processes is left")
                : result;
        }
        var answer = await Probe.AskAsync(request.Resource, Context(request), StatusLimit, cancellationToken);
        return answer.State == ProbeState.Absent
            ? Succeeded($"the stop failed ({result.Detail}), but its script's status says that it does not run")
            : result;

        ActionResult Succeeded(string detail) => new(request.Id, ActionOutcome.Succeeded, detail);
        ActionResult Failed(string detail) => new(request.Id, ActionOutcome.Failed, detail);
    }
}
