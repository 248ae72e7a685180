namespace Drcm.StateMachine.Reconciliation;

/// <content>Exclusive resources that a new daemon finds on its host without a record of their start.</content>
public partial class Reconciler
{
    /// <summary>How long a new daemon waits for the configuration in force before it goes by its own cm.cfg. A daemon
    /// that reaches the cluster needs about a second.</summary>
    internal static readonly TimeSpan IntroductionWaitMax = TimeSpan.FromSeconds(10);

    private TimeSpan? _goesByOwnFileAt;
    private bool _hasComeUp;

    /// <summary>A row of the old log, or of this node's cm.cfg, may have been removed while the node was away. What the
    /// host has under that row is then no longer drcm's. File systems are only reported, so they need not wait.
    /// </summary>
    private void LookForUnrecorded(ReconcilerInput input)
    {
        if (_hasComeUp || input.State.Definition is not { } definition) return;
        _hasComeUp = IsIntroduced(input.State);
        var at = _goesByOwnFileAt ??= input.Now + IntroductionWaitMax;
        if (!_hasComeUp && input.Now < at) WakeAt(at);
        foreach (var row in definition.Resources)
        {
            var isDue = input.Now >= at || row.Id.Kind == ResourceKind.Filesystem;
            if (!_hasComeUp && !(isDue && _ownRows.GetValueOrDefault(row.Id)?.IsAnotherThan(row) == false)) continue;
            var local = _resources[row.Id];
            local.LookOnce();
            if (local.NeedsLook) Wake(local);
        }
    }
}
