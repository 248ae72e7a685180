namespace Drcm.StateMachine.Reconciliation;

/// <content>Resources that a new daemon may have on its host without a record of their start.</content>
public partial class Reconciler
{
    /// <summary>How long a new daemon waits for the configuration in force before it goes by its own cm.cfg. A daemon
    /// that reaches the cluster needs about a second.</summary>
    internal static readonly TimeSpan IntroductionWaitMax = TimeSpan.FromSeconds(10);

    /// <summary>Time between two looks at a file system that was found mounted, while the log is not read.</summary>
    private static readonly TimeSpan FoundLookInterval = TimeSpan.FromSeconds(5);

    /// <summary>This is a daemon, not a forecast, and it has adopted nothing. The boot id would not do, because the
    /// first daemon of a boot may end before it reaches the cluster.</summary>
    private readonly bool _mayHaveBooted;

    private TimeSpan? _goesByOwnFileAt;
    private bool _hasComeUp;

    /// <summary>The host may have an address or a crontab that this daemon has not looked for yet.</summary>
    public bool WaitsToLook { get; private set; }

    /// <summary>A row of the old log, or of this node's cm.cfg, may have been removed while the node was away. What the
    /// host has under that row is then no longer drcm's. File systems and databases do not wait: their data must
    /// not be in use unnoticed.</summary>
    private void LookForUnrecorded(ReconcilerInput input)
    {
        if (_hasComeUp || input.State.Definition is not { } definition)
            return;
        _hasComeUp = IsIntroduced(input.State);
        var at = _goesByOwnFileAt ??= input.Now + IntroductionWaitMax;
        WaitsToLook = !_hasComeUp && !input.IsDiscarded && input.Now < at;
        if (WaitsToLook)
            WakeAt(at);
        foreach (var row in definition.Resources)
        {
            var isDue = !WaitsToLook || row.Id.Kind == ResourceKind.Filesystem || row.Id.Kind.IsDatabase();
            if (!_hasComeUp && !(isDue && _ownRows.GetValueOrDefault(row.Id)?.IsAnotherThan(row) == false))
                continue;
            // On a node that may not run it, a crontab of that name is the host's own.
            if (row.Id.Kind == ResourceKind.Cron && !IsListedFor(definition, row.Id))
                continue;
            var local = _resources[row.Id];
            local.ProbeOnce();
            if (_hasComeUp && _mayHaveBooted && row is ApplicationDefinition { StopsAtBoot: true })
                local.NeedsBootStop = IsListedFor(definition, row.Id);
            if (local.NeedsProbe || local.NeedsBootStop)
                Wake(local);
        }
    }

    /// <summary>Treats an application with <c>stop_at_boot</c> like an interrupted start, so that it is stopped, also
    /// before a start on this node. This waits for a lease, without which the guard would have to release it.</summary>
    private void TakeFromEarlierBoot(LocalResource resource, ReconcilerInput input)
    {
        if (!resource.NeedsBootStop || !MayAcquire(resource.Row, input))
            return;
        resource.NeedsBootStop = false;
        if (resource.Phase != LocalPhase.Absent || resource.ConfiguredAt != _configuredAt)
            return;
        resource.Phase = LocalPhase.Starting;
        resource.BeHere(resource.Row);
    }

    private bool IsListedFor(ClusterDefinition definition, ResourceId id) =>
        Topology.Of(definition) is var topology
        && topology.SlotsOf(id).Any(slot => topology.Slots[slot].Lists(definition, _self));
}
