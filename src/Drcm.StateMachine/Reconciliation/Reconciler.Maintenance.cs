using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Reconciliation;

/// <content>Resources in maintenance. Administrators stop and start them by hand. drcm looks at them, and adopts what
/// it finds afterwards.</content>
public partial class Reconciler
{
    /// <summary>Whether this node leaves a resource as it is.</summary>
    private bool IsMaintained(LocalResource resource, ReconcilerInput input, SlotState? slot)
    {
        if (Maintenance.Covers(input.State, resource.Id, _self))
            (resource.IsMaintained, resource.IsCheckedAfterMaintenance) = (true, false);
        resource.IsMaintained &= !input.IsRemoved;
        // O15: no mode delays a release.
        var isClosing = input.IsClosing && (resource.Here.IsExclusive || NeedsExclusive(resource));
        return resource.IsMaintained && !isClosing && !IsReturned(resource, slot);
    }

    /// <summary>The resource had to be released during the maintenance, and this node starts it again.</summary>
    private bool IsReturned(LocalResource resource, SlotState? slot) =>
        slot?.ReservedFor == _self
        && resource is { IsLeased: true, IsStoppedByHand: false, Phase: not LocalPhase.Running };

    /// <summary>Whether a resource in maintenance has to be stopped, because a lease has ended.</summary>
    private static bool HasToGo(LocalResource resource, bool mustRelease, SlotState? slot)
    {
        if (mustRelease && slot is not null && resource.IsStoppedByHand && resource.Phase == LocalPhase.Absent)
        {
            // Somebody may have started it again since the last look.
            resource.BeHere(resource.Row);
            resource.Phase = LocalPhase.Starting;
            // The stop ends the present assignment. An earlier daemon may have started the resource.
            (resource.Slot, resource.Token) = (slot.Id, slot.Token);
        }
        return mustRelease && resource.Phase != LocalPhase.Absent;
    }

    /// <summary>The server of a database has another role. A look only reads the last poll of that server, so the look
    /// after the end of its process may have come too early. Outside a maintenance, the leader acts on the new role.
    /// </summary>
    internal void RoleChanged(string database)
    {
        foreach (var resource in Awake)
        {
            if (resource.IsMaintained && resource.Id.Kind.IsDatabase() && resource.Id.Nickname == database)
                LookAgain(TimeSpan.Zero, resource.Id);
        }
    }

    /// <summary>Looks at a resource in maintenance. Only scripts that start nothing are called.</summary>
    private void LookAfter(LocalResource resource, ReconcilerInput input, SlotState? slot)
    {
        if (slot is null && resource.Phase == LocalPhase.Absent)
        {
            Ask(resource, input, isWanted: false);
        }
        else if (!resource.CanBeProbed)
        {
            if (resource.IsToRelease && !IsNeeded(resource))
                Stop(resource, "the lease had ended");
        }
        else if (input.Now < resource.NextMonitor && Maintenance.Covers(input.State, resource.Id, _self))
        {
            WakeAt(resource.NextMonitor);
        }
        else if (!resource.IsCheckedAfterMaintenance)
        {
            resource.NextMonitor = NextMonitorOf(resource, input);
            Begin(
                resource,
                ActionKind.Look,
                slot?.Id ?? resource.Slot,
                slot?.Token ?? resource.Token,
                "it is in maintenance"
            );
        }
    }

    private void FinishLookAfter(
        LocalResource resource,
        TimeSpan now,
        ActionRequest action,
        ActionResult result,
        IReconcilerEffects effects
    )
    {
        if (result.Outcome == ActionOutcome.Killed)
            return;
        resource.IsCheckedAfterMaintenance = true;
        if (!result.IsKnown)
            return;
        if (result.Outcome == ActionOutcome.Succeeded)
        {
            Find(resource, action, effects);
            ConfirmAfterEnd(resource, now);
        }
        else if (
            resource.Phase is LocalPhase.Stopping or LocalPhase.Unknown
            || resource.WantedSince is null
            || resource.MayBeReleased
        )
        {
            resource.BeKnown(now + AskInterval);
            if (resource.Phase != LocalPhase.Absent)
                BeStopped(resource, action.Token, "it does not run any more", effects);
        }
        else if (resource.Phase != LocalPhase.Absent)
        {
            resource.IsStoppedByHand = resource.Phase == LocalPhase.Running;
            resource.BeGone();
            effects.Note($"{resource.Id} does not run any more: somebody has stopped it during the maintenance");
        }
    }

    /// <summary>A look has found a resource in maintenance.</summary>
    private static void Find(LocalResource resource, ActionRequest action, IReconcilerEffects effects)
    {
        resource.IsUnseen = resource.IsToRelease = resource.MayBeReleased = false;
        if (resource.Phase is not (LocalPhase.Absent or LocalPhase.Starting))
            return;
        resource.BeHere(resource.Here);
        resource.Phase = LocalPhase.Running;
        resource.IsStoppedByHand = resource.IsForeign = false;
        (resource.Slot, resource.Token) = (action.Slot, action.Token);
        effects.Note($"{resource.Id} runs: somebody has started it during the maintenance");
    }

    /// <summary>After a maintenance, each of its resources is looked at once more before anything is done. Otherwise a
    /// member of a group would be stopped because of another one that somebody has just started again.</summary>
    private void EndMaintenance(ReconcilerInput input, Dictionary<ResourceId, SlotState> wanted)
    {
        foreach (var resource in Awake)
        {
            if (
                IsOver(resource)
                && resource is { IsCheckedAfterMaintenance: false, CanBeProbed: true }
                && (resource.Phase != LocalPhase.Absent || wanted.ContainsKey(resource.Id))
            )
                return;
        }
        foreach (var resource in Awake)
        {
            if (!IsOver(resource))
                continue;
            resource.IsMaintained = resource.IsStoppedByHand = resource.HasEnded = false;
            resource.IsForgiven = resource.Phase != LocalPhase.Absent;
            resource.FailuresInRow = resource.MonitorFailures = 0;
            (resource.NextTry, resource.NextMonitor) = (input.Now, input.Now);
        }

        bool IsOver(LocalResource resource) =>
            resource.IsMaintained && !Maintenance.Covers(input.State, resource.Id, _self);
    }
}
