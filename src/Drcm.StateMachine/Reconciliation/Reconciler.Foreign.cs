using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Reconciliation;

/// <content>Services that are started here without drcm: by hand, or by systemd at boot. Their scripts are asked for
/// the <c>status</c>, which starts nothing.</content>
public partial class Reconciler
{
    /// <summary>A service that was started without drcm is noticed after this time at the latest, and before another
    /// node takes it over.</summary>
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(30);

    /// <summary>Services that run here without drcm; within the bound of a report.</summary>
    public ImmutableArray<ResourceId> Foreign { get; private set; } = [];

    /// <summary>What would start those services again, for those that have something of the kind.</summary>
    public ImmutableArray<TriggerReport> Triggers { get; private set; } = [];

    /// <summary><see cref="Foreign"/> may be incomplete.</summary>
    public bool IsForeignOpen { get; private set; }

    /// <summary>The service is checked for copies that drcm has not started: only one node at a time may run it, and
    /// this node is listed for it.</summary>
    private bool IsLookedFor(LocalResource resource) => resource.IsLookedFor && resource.ConfiguredAt == _configuredAt;

    /// <summary>Checks a service before its first start, and from time to time while drcm does not run it
    /// here.</summary>
    /// <returns>True: the service is being checked.</returns>
    private bool Ask(LocalResource resource, ReconcilerInput input, bool isWanted)
    {
        if (!IsLookedFor(resource) || input.IsClosing || (isWanted && resource.IsAsked))
            return false;
        if (resource.IsAsked && input.Now < resource.NextAsk)
        {
            WakeAt(resource.NextAsk);
            return false;
        }
        if (IsHereAsAnother(resource))
        {
            resource.BeKnown(input.Now + AskInterval);
            return false;
        }
        Begin(resource, ActionKind.Look, resource.Slot, LogIndex.None, "does it run here without drcm?");
        return true;
    }

    private void FinishAsk(LocalResource resource, TimeSpan now, ActionResult result, IReconcilerEffects effects)
    {
        if (result.Outcome == ActionOutcome.Killed)
            return;
        resource.BeKnown(now + AskInterval);
        var isForeign = result.Outcome == ActionOutcome.Succeeded && !IsHereAsAnother(resource);
        if (isForeign != resource.IsForeign)
            effects.Note(
                isForeign
                    ? $"{resource.Id} runs here, and drcm has not started it"
                    : $"{resource.Id} does not run here any more"
            );
        resource.IsForeignUnlogged |= isForeign && !resource.IsForeign;
        resource.IsForeign = isForeign;
        resource.ForeignTriggers = Words.Clip(result.Triggers);
    }

    /// <summary>Stops a service that was started without drcm, if its row asks for that. It is stopped like a resource
    /// that an earlier run has left.</summary>
    private void TakeForeign(LocalResource resource)
    {
        if (resource is not { IsForeign: true, Phase: LocalPhase.Absent, Row.Foreign: ForeignPolicy.Stop })
            return;
        resource.Phase = LocalPhase.Starting;
        (resource.Slot, resource.Token) = (new SlotId(resource.Id, _self), LogIndex.None);
        resource.BeHere(resource.Row);
    }

    /// <summary>If a service leaves its owner, another node takes it over soon. It is checked now, so that the leader
    /// knows by then where else it runs.</summary>
    private void AskBeforeTakeovers(ReconcilerInput input)
    {
        if (!Awake.Any(r => r.IsLookedFor))
            return;
        foreach (var slot in input.State.NotAtRest)
        {
            if (slot.Phase is SlotPhase.Assigned or SlotPhase.Started || slot.Owner == _self)
                continue;
            if (
                !_resources.TryGetValue(slot.Id.Resource, out var resource)
                || !resource.IsLookedFor
                || resource.AskedAfter >= slot.Token
            )
                continue;
            resource.AskedAfter = slot.Token;
            resource.NextAsk = input.Now;
        }
    }

    /// <summary>drcm runs the same service on this node, under another nickname or an earlier row.</summary>
    private bool IsHereAsAnother(LocalResource resource) =>
        Awake.Any(other =>
            other != resource
            && other.Started is { } started
            && (
                _units.AreSame(started, resource.Row)
                || (other.Id.Nickname == resource.Id.Nickname && other.ConfiguredAt < resource.CameAt)
            )
        );

    /// <summary>The log has the copy, or will never have it: older releases do not know the event, and a copy on the
    /// owner's node is none.</summary>
    private bool IsForeignTold(ResourceId resource, ClusterState state) =>
        state.Level < FeatureLevel.Second
        || state.Slots.Values.Any(s => s.Id.Resource == resource && (s.Owner == _self || s.Foreign.ContainsKey(_self)));

    private void ReportForeign(ClusterState state)
    {
        foreach (var resource in Awake)
            resource.IsForeignUnlogged = resource.IsForeignUnlogged && !IsForeignTold(resource.Id, state);
        var foreign = Awake
            .Where(r => (r.IsForeign || r.IsForeignUnlogged) && IsLookedFor(r))
            .Select(r => r.Id)
            .Take(NodeReport.ForeignMax + 1)
            .ToImmutableArray();
        IsForeignOpen =
            foreign.Length > NodeReport.ForeignMax
            || Awake.Any(r => !r.IsAsked && r.Phase == LocalPhase.Absent && IsLookedFor(r));
        foreign = [.. foreign.Take(NodeReport.ForeignMax)];
        if (!foreign.AsSpan().SequenceEqual(Foreign.AsSpan()))
            Foreign = foreign;
        ImmutableArray<TriggerReport> triggers =
        [
            .. Foreign.Select(f => new TriggerReport(f, _resources[f].ForeignTriggers)).Where(t => t.Units.Length > 0),
        ];
        if (!triggers.AsSpan().SequenceEqual(Triggers.AsSpan()))
            Triggers = triggers;
    }
}
