using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Reconciliation;

/// <content>Results of actions, and what others do to the resources of this node: processes end, and addresses are
/// removed or added.</content>
public partial class Reconciler
{
    /// <summary>How often in a row a script's monitor must fail before it counts as a failure. The built-in probes are
    /// reliable, so their first failure counts.</summary>
    private const int MonitorFailuresMax = 2;

    private static readonly TimeSpan MonitorAgain = TimeSpan.FromSeconds(2);

    private TimeSpan? _storagePausedAt;

    /// <summary>The disks of this node and of all others do not answer now. A resource that waits for its disk has not
    /// failed: neither a restart nor another node would help.</summary>
    internal void StoragePauses(TimeSpan now) => _storagePausedAt = now;

    /// <summary>Handles the result of an action. The result of an action that is not running here is ignored. Call
    /// <see cref="Step"/> after it.</summary>
    public void Finish(TimeSpan now, ActionResult result, IReconcilerEffects effects)
    {
        if (
            !_acting.Remove(result.Id, out var id)
            || !_resources.TryGetValue(id, out var resource)
            || resource.Action is not { } action
            || action.Id != result.Id
        )
            return;
        resource.Action = null;
        resource.IsInDoubt = false;
        _sameSteps = 0;
        switch (action.Kind)
        {
            case ActionKind.Start:
                FinishStart(resource, now, action, result, effects);
                break;
            case ActionKind.Stop:
                FinishStop(resource, now, action, result, effects);
                break;
            case ActionKind.Monitor:
                FinishMonitor(resource, now, action, result, effects);
                break;
            case ActionKind.Look when action.Token != LogIndex.None:
                FinishLookAfter(resource, now, action, result, effects);
                break;
            case ActionKind.Look:
                FinishLook(resource, now, result, effects);
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    private void FinishStart(
        LocalResource resource,
        TimeSpan now,
        ActionRequest action,
        ActionResult result,
        IReconcilerEffects effects
    )
    {
        switch (result.Outcome)
        {
            case ActionOutcome.Succeeded:
                resource.Phase = LocalPhase.Running;
                resource.IsUnseen = false;
                // This start has asked the neighbours again, and none has the address any more.
                if (RecordsOf(resource.Id).Any(record => record.IsConflict))
                    Notices.Withdraw(resource.Id, AddressTrouble.Claimed);
                resource.FailuresInRow = 0;
                resource.MonitorFailures = 0;
                resource.NextMonitor = resource.HasEnded ? now + PauseAfterEnd(resource) : now + MonitorAgain;
                Degrade(resource, result, effects);
                effects.Note($"started {resource.Id} for {action.Slot} (token {action.Token})");
                break;
            case ActionOutcome.Killed:
                if (!result.HasBegun && !resource.WasHere)
                    resource.BeGone();
                effects.Note($"ended the start of {resource.Id}: it may not run here any more");
                break;
            case ActionOutcome.Failed:
            case ActionOutcome.Conflicted:
            case ActionOutcome.Removed:
            case ActionOutcome.TimedOut:
                if (!result.HasBegun && !resource.WasHere)
                    resource.BeGone();
                resource.IsStartImpossible = result.IsFinal && !resource.WasHere;
                Fail(resource, now, action, FailureDetail.OfStart(Ending(result)), result, effects);
                break;
        }
    }

    private static void Degrade(LocalResource resource, ActionResult result, IReconcilerEffects effects)
    {
        var degraded = result.Degraded is null ? null : Words.Clip(result.Degraded);
        if (degraded == resource.Degraded)
            return;
        resource.Degraded = degraded;
        effects.Note(
            degraded is null
                ? $"{resource.Id} is no longer degraded"
                : $"{resource.Id} runs, but is degraded{(degraded.Length > 0 ? $": {degraded}" : "")}"
        );
    }

    private void FinishStop(
        LocalResource resource,
        TimeSpan now,
        ActionRequest action,
        ActionResult result,
        IReconcilerEffects effects
    )
    {
        if (result.Outcome == ActionOutcome.Succeeded)
        {
            resource.BeKnown(now + AskInterval);
            BeStopped(resource, action.Token, result.Detail, effects, result);
            return;
        }
        if (result.IsFinal && resource.IsStartImpossible)
        {
            BeStopped(resource, action.Token, $"it could not be started here either ({result.Detail})", effects);
            return;
        }
        resource.Phase = LocalPhase.Unknown;
        resource.StopFailures++;
        resource.StopProblem = Words.Clip(Ending(result));
        resource.NextStop = now + Backoff(resource.StopFailures);
        foreach (var record in RecordsOf(resource.Id))
        {
            record.Detail = Words.Clip($"stop {Ending(result)}");
            record.IsConflict = false;
            // The resource cannot start here while a part from an earlier token is left. Past the threshold, another
            // node takes it.
            if (record.Token > action.Token && !record.IsFinished)
                record.Failures++;
        }
        effects.Note(
            $"could not stop {resource.Id}: {Ending(result)}; it may still run, "
                + $"next try in {Backoff(resource.StopFailures).TotalSeconds:0} s"
        );
    }

    /// <param name="how">What shows that the resource is stopped, if that is not the stop itself; empty: the stop shows
    /// it.</param>
    private void BeStopped(
        LocalResource resource,
        LogIndex token,
        string how,
        IReconcilerEffects effects,
        ActionResult? stop = null
    )
    {
        var loss = resource.StoppedFor;
        if (loss is not null && !resource.IsToRestart && !RecordsOf(resource.Id).Exists(r => r.Token == token))
            _releasedEarly[resource.Id] = (token, loss);
        if (loss is not null)
            how = how.Length > 0 ? $"{loss.Why}; {how}" : loss.Why;
        resource.BeGone();
        resource.StopFailures = 0;
        if (!resource.IsToRestart)
        {
            resource.FailuresInRow = 0;
            resource.NextTry = TimeSpan.Zero;
        }
        foreach (var record in RecordsOf(resource.Id))
        {
            if (resource.IsToRestart || record.Token > token)
                continue;
            record.IsFinished = true;
            record.OutSince = stop?.StoppedAt ?? loss?.At;
            record.Awaited = stop?.Awaited ?? [];
            record.Detail = Words.Clip(how);
        }
        effects.Note($"stopped {resource.Id}{(how.Length > 0 ? $": {how}" : "")}");
    }

    private void FinishMonitor(
        LocalResource resource,
        TimeSpan now,
        ActionRequest action,
        ActionResult result,
        IReconcilerEffects effects
    )
    {
        if (result.Outcome == ActionOutcome.Succeeded)
        {
            if (result.WasDownFor is { } time)
                RecordsOf(resource.Id).ForEach(r => r.Restart = new((r.Restart?.Number ?? 0) + 1, time));
            if (result.HasCrashed)
                Count(resource, action, "it crashed, and systemd restarted it", result, effects);
            resource.IsUnseen = resource.IsForgiven = false;
            resource.MonitorFailures = 0;
            resource.Ended = null;
            Degrade(resource, result, effects);
            ConfirmAfterEnd(resource, now);
            if (!result.IsEdited || resource.IsMaintained)
                return;
            (resource.Phase, resource.NextTry) = (LocalPhase.Starting, now);
            effects.Note($"{result.Detail}, which has been edited: installing it again");
            return;
        }
        if (result.Outcome == ActionOutcome.Killed || resource.IsMaintained)
            return;
        if (result.Outcome == ActionOutcome.Removed)
        {
            PutBack(resource, now, result, effects);
            return;
        }
        if (
            (result.IsUnanswered || result.Outcome == ActionOutcome.TimedOut)
            && _storagePausedAt >= resource.MonitorBegan
        )
        {
            resource.NextMonitor = now;
            effects.Note($"the monitor of {resource.Id} {Ending(result)}; that does not count while all disks pause");
            return;
        }
        // Somebody has restarted it meanwhile. The next monitor is due, and gives it the time for a start.
        if (result.IsUnanswered && resource.HasEnded && !action.IsAfterEnd)
            return;
        if (resource.Here is ApplicationDefinition { EnsureScript: "" } application && !result.IsUnanswered)
        {
            FinishEnd(resource, application, now, action, result, effects);
            return;
        }
        resource.MonitorFailures++;
        var isBuiltIn = resource.Id.Kind.IsAlwaysExclusive() && resource.Here.Probe == ProbeKind.BuiltIn;
        if (!isBuiltIn && !result.IsUnanswered && !resource.HasEnded && resource.MonitorFailures < MonitorFailuresMax)
        {
            if (now + MonitorAgain < resource.NextMonitor)
                resource.NextMonitor = now + MonitorAgain;
            effects.Note($"the monitor of {resource.Id} {Ending(result)}; checking again");
            return;
        }
        resource.MonitorFailures = 0;
        resource.Phase = LocalPhase.Starting;
        Fail(resource, now, action, $"monitor {Ending(result)}", result, effects);
        if (!result.IsFinal)
            resource.NextTry = now;
    }

    private void FinishLook(LocalResource resource, TimeSpan now, ActionResult result, IReconcilerEffects effects)
    {
        resource.NeedsProbe = false;
        if (!resource.Id.Kind.CanBeSeen())
        {
            FinishAsk(resource, now, result, effects);
            return;
        }
        resource.NextAsk = now + FoundLookInterval;
        if (resource is { IsFound: true, Id.Kind: ResourceKind.Filesystem })
        {
            if (result.Outcome != ActionOutcome.Failed)
                return;
            resource.IsFound = false;
            resource.BeGone();
        }
        if (result.Outcome == ActionOutcome.Failed)
            return;
        resource.Phase = LocalPhase.Starting;
        resource.IsFound = true;
        resource.BeHere(resource.Row);
        effects.Note($"{resource.Id} is here, and drcm has no record of its start: {result.Detail}");
        if (resource.Id.Kind != ResourceKind.Ip)
            return;
        Notices.Notice(
            now,
            resource.Id,
            AddressTrouble.Added,
            Words.Clip(
                $"{result.Detail}, not by drcm; only the owner of {resource.Id} may have it there, so it is removed: "
                    + "delete it from the network configuration of this host"
            )
        );
    }

    private void Fail(
        LocalResource resource,
        TimeSpan now,
        ActionRequest action,
        string detail,
        ActionResult result,
        IReconcilerEffects effects
    )
    {
        resource.FailuresInRow++;
        resource.NextTry = now + (result.IsFinal ? BackoffMax : Backoff(resource.FailuresInRow));
        if (result.Outcome == ActionOutcome.Conflicted)
            Notices.Notice(now, resource.Id, AddressTrouble.Claimed, Words.Clip(result.Detail));
        Count(resource, action, detail, result, effects);
    }

    /// <summary>Counts a failure against this node.</summary>
    private void Count(
        LocalResource resource,
        ActionRequest action,
        string detail,
        ActionResult result,
        IReconcilerEffects effects
    )
    {
        foreach (var record in RecordsOf(resource.Id))
        {
            if (record.IsFinished || resource.IsMaintained || resource.IsForgiven)
                continue;
            // A start that cannot succeed on this node moves the resource at once.
            record.Failures += result.IsFinal ? resource.Row.MigrationThreshold : 1;
            record.Detail = Words.Clip(detail);
            record.IsConflict = result.Outcome == ActionOutcome.Conflicted;
        }
        effects.Note($"{resource.Id} failed for {action.Slot}: {detail}");
    }

    /// <summary>Pause before the next try. The first two pauses are equal, so that three failures take one
    /// second.</summary>
    private static TimeSpan Backoff(int failuresInRow)
    {
        var backoff = BackoffFirst * Math.Pow(2, Math.Clamp(failuresInRow - 2, 0, 10));
        return backoff < BackoffMax ? backoff : BackoffMax;
    }

    private static string Ending(ActionResult result) =>
        result.Outcome switch
        {
            ActionOutcome.Succeeded => "succeeded",
            ActionOutcome.Failed or ActionOutcome.Conflicted or ActionOutcome.Removed => $"failed: {result.Detail}",
            ActionOutcome.TimedOut => $"timed out: {result.Detail}",
            ActionOutcome.Killed => "was ended",
        };

    /// <summary>How many process exits in a row trigger a monitor at once; after that, the monitor follows a pause.
    /// Otherwise the node would do nothing else if each monitor starts the resource and it ends again.</summary>
    private const int EndsMax = 5;

    private static TimeSpan PauseAfterEnd(LocalResource resource) =>
        resource.EndsInRow > EndsMax ? MonitorAgain : TimeSpan.Zero;

    /// <summary>The longest time between two process exits, or removals of an address, that count as in a
    /// row.</summary>
    internal static readonly TimeSpan EndsSpan = TimeSpan.FromMinutes(1);

    /// <summary>A process of a running resource has ended. The monitor is due at once and decides whether that is a
    /// failure. If the monitor fails, it is not repeated for confirmation. Call <see cref="Step"/> after it.</summary>
    public void ProcessEnded(TimeSpan now, ResourceId id)
    {
        if (!_resources.TryGetValue(id, out var resource))
            return;
        resource.EndsInRow = now - resource.LastEnd < EndsSpan ? resource.EndsInRow + 1 : 1;
        resource.LastEnd = now;
        resource.HasEnded = true;
        LookAgain(now + PauseAfterEnd(resource), id);
    }

    /// <summary>How long a resource counts as running after the end of a process, while its monitor runs. Many ends are
    /// harmless, and a monitor that only looks is faster.</summary>
    private static readonly TimeSpan DoubtAfter = TimeSpan.FromSeconds(1);

    /// <summary>A script's monitor may start the resource, and tells nothing until that start has ended.</summary>
    private void DoubtAfterEnd(LocalResource resource, TimeSpan now)
    {
        if (resource is not { HasEnded: true, Action.Kind: ActionKind.Monitor } || resource.Id.Kind.CanBeSeen())
            return;
        var due = (resource.LastEnd > resource.MonitorBegan ? resource.LastEnd : resource.MonitorBegan) + DoubtAfter;
        if (now < due)
            WakeAt(due);
        else
            resource.IsInDoubt = true;
    }

    /// <summary>A file system has left the table of mounts. Unless drcm stops it, that counts like the end of a
    /// process.</summary>
    internal void MountEnded(TimeSpan now, ResourceId id)
    {
        if (_resources.GetValueOrDefault(id) is { Phase: LocalPhase.Running, Action: not { Kind: ActionKind.Stop } })
            ProcessEnded(now, id);
    }

    /// <summary>Schedules another monitor soon after a process has ended, as after a start. The last monitor has
    /// started the resource again, or has run too early to notice that it is gone. If a process ends while a monitor
    /// runs, the next one is due at once.</summary>
    private static void ConfirmAfterEnd(LocalResource resource, TimeSpan now)
    {
        if (!resource.HasEnded || resource.NextMonitor <= now)
            return;
        resource.HasEnded = false;
        if (now + MonitorAgain < resource.NextMonitor)
            resource.NextMonitor = now + MonitorAgain;
    }

    /// <summary>How many removals in a row are undone at once, if less than <see cref="EndsSpan"/> passes between them.
    /// After that the pause grows, so that two programs do not fight forever.</summary>
    private const int QuickRemovalsMax = 3;

    /// <summary>Interference with the addresses of this node by other programs and machines.</summary>
    internal AddressNotices Notices { get; } = new();

    /// <summary>Somebody has added a floating address that this node does not own. The next <see cref="Step"/> checks
    /// for it and removes it.</summary>
    public void AddressAdded(TimeSpan now, ResourceId id, string detail)
    {
        if (
            !_resources.TryGetValue(id, out var resource)
            || resource.Phase != LocalPhase.Absent
            || resource.Action is not null
        )
            return;
        _sameSteps = 0;
        resource.NeedsProbe = true;
        Wake(resource);
        // During maintenance, the owner's administrator may remove the address and add it again.
        if (!resource.IsStoppedByHand)
            Notices.Notice(now, id, AddressTrouble.Added, detail);
    }

    /// <summary>Schedules the start of an address that another program has removed. That is no fault of this
    /// node.</summary>
    private void PutBack(LocalResource resource, TimeSpan now, ActionResult result, IReconcilerEffects effects)
    {
        resource.MonitorFailures = 0;
        resource.Phase = LocalPhase.Starting;
        resource.Removals = now - resource.LastRemoval < EndsSpan ? resource.Removals + 1 : 1;
        resource.LastRemoval = now;
        var extra = resource.Removals - QuickRemovalsMax;
        var pause = extra > 0 ? Backoff(extra + 1) : TimeSpan.Zero;
        resource.NextTry = now + pause;
        Notices.Notice(
            now,
            resource.Id,
            extra > 0 ? AddressTrouble.RemovedOften : AddressTrouble.Removed,
            Words.Clip(result.Detail)
        );
        var timing =
            pause > TimeSpan.Zero ? $"in {pause.TotalSeconds:0} s, because that happens again and again" : "at once";
        effects.Note($"{result.Detail}: put back {timing}");
    }
}
