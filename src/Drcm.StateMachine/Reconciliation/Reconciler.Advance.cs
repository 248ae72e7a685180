using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Reconciliation;

/// <content>Chooses and begins the next action for one resource: probe, start, monitor or stop.</content>
public partial class Reconciler
{
    private void Advance(
        LocalResource resource,
        ReconcilerInput input,
        Dictionary<ResourceId, SlotState> wanted,
        bool isBarred,
        IReconcilerEffects effects
    )
    {
        var slot = wanted.GetValueOrDefault(resource.Id);
        var isMaintained = !isBarred && IsMaintained(resource, input, slot);
        var losesNeeded = !isMaintained && LosesWhatItNeeds(resource, wanted);
        var mustRelease = !input.HoldsLease && (resource.Here.IsExclusive || losesNeeded || NeedsExclusive(resource));
        var isToGiveWay =
            !isBarred
            && !isMaintained
            && (slot is null || losesNeeded || resource.IsToRelease || IsToChange(resource, slot));
        resource.IsToRestart &= !mustRelease;
        if (resource.Action is not null)
        {
            InterruptIfNeeded(resource, mustRelease || isToGiveWay, slot is not null, effects);
            DoubtAfterEnd(resource, input.Now);
            return;
        }
        if (resource.NeedsProbe)
        {
            Begin(resource, ActionKind.Look, resource.Slot, LogIndex.None, "what an earlier run may have left");
            return;
        }
        if (IsLeftAlone(resource, input, isBarred))
            return;
        if (isMaintained && !HasToGo(resource, mustRelease, slot))
        {
            LookAfter(resource, input, slot);
            return;
        }
        if (!isBarred)
            TakeForeign(resource);
        TakeFromEarlierBoot(resource, input);
        switch (resource.Phase)
        {
            case LocalPhase.Absent:
                if (!isBarred && Ask(resource, input, isWanted: slot is not null))
                    break;
                if (slot is not null && MayStart(resource, input, wanted, isBarred))
                    Start(resource, slot);
                break;
            case LocalPhase.Starting or LocalPhase.Running:
                if ((mustRelease || isToGiveWay) && Stays(resource, input, mustRelease))
                    MarkPendingRelease(resource, input, mustRelease);
                else if (mustRelease)
                    Release(resource, input);
                else if (isBarred)
                    break;
                else if (isToGiveWay)
                    StopInOrder(resource, input, slot, effects);
                else
                    KeepRunning(resource, input, wanted, slot!);
                break;
            case LocalPhase.Stopping or LocalPhase.Unknown:
                if (input.Now >= resource.NextStop)
                    Stop(resource, "the last stop failed", mustRelease ? ReleaseLimit(resource, input) : null);
                else
                    WakeAt(resource.NextStop);
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    /// <summary>Monitors a resource that stays on this node, or repeats its start.</summary>
    private void KeepRunning(
        LocalResource resource,
        ReconcilerInput input,
        Dictionary<ResourceId, SlotState> wanted,
        SlotState slot
    )
    {
        if (resource.IsStoppedFirst && IsNeeded(resource))
            return;
        if (resource.IsStoppedFirst)
            Restart(resource, "what is left of its last start");
        else if (resource.Phase == LocalPhase.Running)
            Watch(resource, slot, input);
        else if (!resource.IsOutdated && MayStart(resource, input, wanted, isBarred: false))
            Start(resource, slot);
    }

    /// <summary>Whether the resource's stop has to wait: another resource has to stop first, or this one is about to
    /// fail back to this node. Addresses and crontabs do not wait when a lease ends, or when the daemon ends in a
    /// maintenance, which keeps the other resources running.</summary>
    private bool Stays(LocalResource resource, ReconcilerInput input, bool mustRelease) =>
        !((mustRelease || (input.IsClosing && resource.IsMaintained)) && resource.Id.Kind.IsAlwaysExclusive())
        && (IsNeeded(resource) || AwaitsServer(resource) || ComesBack(resource, input));

    /// <summary>Marks a resource that must be released at the end of a lease, but still waits for others. The guard may
    /// release it meanwhile. So after a new lease it is checked again, or stopped anyway.</summary>
    private static void MarkPendingRelease(LocalResource resource, ReconcilerInput input, bool mustRelease)
    {
        if (!mustRelease)
            return;
        resource.MayBeReleased = true;
        if (resource.Id.Kind.CanBeSeen())
            (resource.IsUnseen, resource.NextMonitor) = (true, input.Now);
        else
            resource.IsToRelease = true;
    }

    /// <summary>The row now describes another resource, which may replace the running one here. If this node was not
    /// assigned the new resource, the leader revokes the slot first.</summary>
    private static bool IsToChange(LocalResource resource, SlotState slot) =>
        resource.IsOutdated && resource.Row.IsCoveredBy(slot.HeldIdentity);

    /// <summary>Ends a start or monitor that may no longer run, and a check of a service that is about to be started. A
    /// stop always runs to its end.</summary>
    private static void InterruptIfNeeded(
        LocalResource resource,
        bool isUnwanted,
        bool isWanted,
        IReconcilerEffects effects
    )
    {
        if (resource.IsKillSent || resource.Action is not { } action)
            return;
        var isInTheWay =
            action.Kind == ActionKind.Look
                ? isWanted && resource is { IsAsked: true, IsMaintained: false } && !resource.Id.Kind.CanBeSeen()
                : isUnwanted && action.Kind != ActionKind.Stop;
        if (!isInTheWay)
            return;
        resource.IsKillSent = true;
        effects.Kill(action.Id);
    }

    private bool MayStart(
        LocalResource resource,
        ReconcilerInput input,
        Dictionary<ResourceId, SlotState> wanted,
        bool isBarred
    )
    {
        if (isBarred || !MayAcquire(resource.Row, input) || !resource.Row.IsCoveredBy(wanted[resource.Id].HeldIdentity))
            return false;
        // A repair would mount the node's own old copy, if its disk has returned.
        if (
            wanted[resource.Id] is { Owner: { } owner } slot
            && DiskRecords.Of(input.State, slot.HeldIdentity)?.IsSeenOutdated(owner) == true
        )
            return false;
        if (resource.Row is IpAddressDefinition ip && input.MissingLinks.Contains(ip.Link))
        {
            // The address starts as soon as its interface exists. Earlier failures were due to the missing interface,
            // so they cause no pause.
            resource.NextTry = input.Now;
            return false;
        }
        if (input.Now < resource.NextTry)
        {
            WakeAt(resource.NextTry);
            return false;
        }
        if (!HasAllBefore(resource, wanted))
        {
            PrepareOnce(resource, wanted);
            return false;
        }
        if (!resource.Id.Kind.IsAlwaysExclusive() && IsNeeded(resource))
            return false;
        foreach (var other in _leaving)
        {
            if (IsInTheWay(other, resource))
                return false;
        }
        return !WaitsForEarlierKinds(resource, input, wanted);
    }

    /// <summary>Whether a resource that this node is giving up prevents the start of a new one, because its stop would
    /// also stop the new one, or because both would run at once. That is the same resource under another name, or a row
    /// that has moved to another section.</summary>
    private bool IsInTheWay(LocalResource other, LocalResource resource)
    {
        if (other.Started is not { } former)
            return false;
        if (other.Id.Kind == resource.Id.Kind)
            return _units.AreSame(former, resource.Row);
        return other.Id.Nickname == resource.Id.Nickname
            && other.ConfiguredAt < resource.CameAt
            && resource.Id.Kind != ResourceKind.Ip;
    }

    /// <summary>Whether a start or monitor may run. Both need a lease of this incarnation (O1). For an exclusive
    /// resource there must also be a guard, which releases it if the daemon is killed or frozen (O16).</summary>
    private protected virtual bool MayAcquire(ResourceDefinition row, ReconcilerInput input) =>
        input is { HoldsLease: true, MayStart: true } && (input.IsGuarded || !row.IsExclusive);

    private void Start(LocalResource resource, SlotState slot)
    {
        resource.WasHere = resource.Phase != LocalPhase.Absent;
        resource.Phase = LocalPhase.Starting;
        resource.IsToRestart = false;
        resource.IsStartImpossible = false;
        resource.HasEnded = false;
        resource.IsForeign = resource.IsStoppedByHand = resource.IsForgiven = false;
        resource.Ended = null;
        resource.AskedAfter = slot.Token;
        resource.Slot = slot.Id;
        resource.Token = slot.Token;
        // An exclusive slot in the log is released as exclusive, even if its row has changed since.
        resource.BeHere(slot.HeldIdentity.Length > 0 ? resource.Row with { IsExclusive = true } : resource.Row);
        Begin(resource, ActionKind.Start, slot.Id, slot.Token, slot.Reason);
    }

    /// <param name="slot">The slot that is started again afterwards; null: this node does not own it any more.</param>
    private void StopInOrder(LocalResource resource, ReconcilerInput input, SlotState? slot, IReconcilerEffects effects)
    {
        if (resource.GoesOn)
            return;
        foreach (var other in Awake)
        {
            if (resource.IsGrouped || other.IsGrouped || resource.Uses.Contains(other.Id))
                continue;
            if (!resource.Id.Kind.StartsBefore(other.Id.Kind) || other.UnwantedSince is not { } since)
                continue;
            if (
                other.Phase is LocalPhase.Absent or LocalPhase.Unknown
                || other.Slot.Home != resource.Slot.Home
                || other.GoesOn
            )
                continue;
            if (
                input.Now - since >= OrderWaitMax
                || (other.Id.Kind == ResourceKind.Filesystem && IsAddressOnDisk(resource))
            )
                continue;
            WakeAt(since + OrderWaitMax);
            return;
        }
        if (slot is null && !IsRestarted(resource, input) && OtherRowOf(resource) is { } row)
            BeStopped(resource, resource.Token, $"its program continues for {row}", effects);
        else if (slot is null)
            Stop(
                resource,
                resource.IsForeign ? "somebody has started it here without drcm" : "not owned here any more"
            );
        else
            Restart(
                resource,
                resource.IsOutdated
                    ? "its row in cm.cfg stands for another resource now"
                    : "it starts after a resource that stops or has failed"
            );
    }

    /// <summary>An operator has asked for a restart, which has to reach the program itself.</summary>
    private bool IsRestarted(LocalResource resource, ReconcilerInput input) =>
        input.State.Slots.GetValueOrDefault(resource.Slot)?.Stop?.RestartOn == _self;

    /// <summary>Another row that keeps the same thing running on this node, for example a web server that two groups
    /// share. Null: there is none. Exclusive resources have one owner, whatever rows they have.</summary>
    private ResourceId? OtherRowOf(LocalResource resource) =>
        resource.Here.IsExclusive
            ? null
            : Awake
                .FirstOrDefault(other =>
                    other != resource
                    && other.Id.Kind == resource.Id.Kind
                    && other
                        is { Phase: LocalPhase.Starting or LocalPhase.Running, IsOutdated: false, UnwantedSince: null }
                    && other.Started is { } started
                    && _units.AreSame(started, resource.Here)
                )
                ?.Id;

    /// <summary>Stops the resource; the next step starts it again.</summary>
    private void Restart(LocalResource resource, string reason)
    {
        resource.IsToRestart = true;
        Stop(resource, reason);
    }

    private void Release(LocalResource resource, ReconcilerInput input)
    {
        resource.StoppedFor = input.Loss;
        Stop(resource, "the lease ended", ReleaseLimit(resource, input));
    }

    private void Stop(LocalResource resource, string reason, TimeSpan? limit = null)
    {
        resource.Phase = LocalPhase.Stopping;
        Begin(resource, ActionKind.Stop, resource.Slot, resource.Token, reason, limit);
    }

    /// <summary>Time limit for the release of an address or a crontab: half of S, because the other half belongs to the
    /// guard. Null: other resources have budgets of their own (O19).</summary>
    private TimeSpan? ReleaseLimit(LocalResource resource, ReconcilerInput input) =>
        resource.Id.Kind.IsAlwaysExclusive() && (input.State.Definition ?? _own) is { } definition
            ? definition.Timing.StopBudget / 2
            : null;

    private void Watch(LocalResource resource, SlotState slot, ReconcilerInput input)
    {
        resource.Slot = slot.Id;
        resource.Token = slot.Token;
        if (input.Now < resource.NextMonitor)
        {
            WakeAt(resource.NextMonitor);
            return;
        }
        if (!MayAcquire(resource.Here, input))
            return;
        resource.NextMonitor = NextMonitorOf(resource, input);
        resource.MonitorBegan = input.Now;
        Begin(resource, ActionKind.Monitor, slot.Id, slot.Token, "monitor");
        DoubtAfterEnd(resource, input.Now);
    }

    /// <summary>When the next monitor is due. All addresses of this host are read in one batch, so their monitors are
    /// due at the same moments. Other monitors stay spread over the interval.</summary>
    private TimeSpan NextMonitorOf(LocalResource resource, ReconcilerInput input)
    {
        var interval = MonitorInterval(resource, input.State);
        var next = input.Now + interval;
        return resource.Here is IpAddressDefinition { Probe: ProbeKind.BuiltIn }
            ? new TimeSpan(next.Ticks - (next.Ticks % interval.Ticks))
            : next;
    }

    private TimeSpan MonitorInterval(LocalResource resource, ClusterState state)
    {
        var node = state.Definition?.Nodes.FirstOrDefault(n => n.Id == _self);
        return node is not null && node.CheckIntervals.TryGetValue(resource.Id.Kind, out var interval)
            ? interval
            : TimeSpan.FromMinutes(1);
    }

    /// <summary>Prepares an action. All actions of a step begin at its end, after the run table that contains them was
    /// saved.</summary>
    private void Begin(
        LocalResource resource,
        ActionKind kind,
        SlotId slot,
        LogIndex token,
        string reason,
        TimeSpan? limit = null
    )
    {
        resource.IsKillSent = false;
        resource.Action = new ActionRequest(++_lastActionId, kind, resource.Here, slot, token, reason)
        {
            Limit = limit,
            MayGoBack = resource.MayGoBack,
            IsFirstTry = resource.FailuresInRow == 0,
            IsAfterEnd = kind == ActionKind.Monitor && resource.HasEnded,
            IsAlone = kind != ActionKind.Look && (resource.Here.IsExclusive || resource.UsesExclusive),
            Leaving = kind == ActionKind.Stop ? _leavingIds ??= [.. _leaving.Select(r => r.Id)] : [],
        };
        _begun.Add(resource.Action);
        _acting.Add(_lastActionId, resource.Id);
    }
}
