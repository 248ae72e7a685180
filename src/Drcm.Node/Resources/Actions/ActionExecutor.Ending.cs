using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Resources.Actions;

/// <content>Applications without an <c>ensure_script</c>.</content>
internal sealed partial class ActionExecutor
{
    /// <summary>Whether the application has ended. Its <c>status_program</c> shows that, or else the processes that its
    /// start has left. If it left none, as after <c>docker start</c>, nothing shows it.</summary>
    private async Task<ActionResult> SeeEndAsync(
        ActionRequest request,
        ApplicationDefinition application,
        CancellationToken cancellationToken
    )
    {
        var hasEnded = application.AnswersStatus
            ? (await Probe.AskAsync(application, Context(request), StatusLimit, cancellationToken)).State
                == ProbeState.Absent
            : groups.HasLeft(application.Id);
        if (!hasEnded)
        {
            await FollowAsync(request, cancellationToken);
            return new ActionResult(request.Id, ActionOutcome.Succeeded, "");
        }
        var (hasFailed, how) = Exits is null
            ? (null, "")
            : await Exits.HasFailedAsync(application.Id, cancellationToken);
        return new ActionResult(
            request.Id,
            ActionOutcome.Failed,
            how.Length > 0 ? $"it has ended {how}" : "it has ended"
        )
        {
            IsFault = hasFailed,
        };
    }
}
