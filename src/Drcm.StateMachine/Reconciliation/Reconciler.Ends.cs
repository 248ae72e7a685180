using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.StateMachine.Reconciliation;

/// <content>Resources that do not run any more, and that drcm leaves as they are.</content>
public partial class Reconciler
{
    private static readonly Halt ByHand = new(HaltCause.ByHand, "somebody has stopped it during the maintenance");

    /// <summary>An application without an <c>ensure_script</c> has ended. Its row says whether that is
    /// wanted.</summary>
    private void FinishEnd(
        LocalResource resource,
        ApplicationDefinition application,
        TimeSpan now,
        ActionRequest action,
        ActionResult result,
        IReconcilerEffects effects
    )
    {
        resource.HasEnded = false;
        var isFailure = application.Restart switch
        {
            RestartPolicy.Always => result.IsFault != false,
            RestartPolicy.OnFailure => result.IsFault == true,
            RestartPolicy.No => false,
        };
        if (isFailure)
        {
            resource.Phase = LocalPhase.Starting;
            Fail(resource, now, action, result.Detail, result, effects);
            resource.NextTry = now;
        }
        else if (application.Restart == RestartPolicy.Always)
        {
            resource.Phase = LocalPhase.Starting;
            // A program that ends again and again gets longer pauses, but no failure.
            resource.NextTry = now + Backoff(resource.EndsInRow);
            effects.Note($"{resource.Id} starts again: {result.Detail}");
        }
        else if (resource.Ended is null)
        {
            resource.Ended = new Halt(
                result.IsFault == true ? HaltCause.Failed : HaltCause.Ended,
                Words.Clip(result.Detail)
            );
            effects.Note($"{resource.Id} does not run any more, and is not started again: {result.Detail}");
        }
    }

    private static Halt? HaltOf(LocalResource resource, RunPhase phase) =>
        phase switch
        {
            RunPhase.Starting when resource is { IsStoppedByHand: true, Phase: LocalPhase.Absent } => ByHand,
            RunPhase.Started => resource.Ended,
            _ => null,
        };
}
