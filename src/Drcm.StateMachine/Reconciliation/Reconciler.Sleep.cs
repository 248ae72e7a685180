using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Reconciliation;

/// <content>Resources that a step passes over. In a large cluster nearly all run elsewhere, and a step follows each
/// entry of the log.</content>
public partial class Reconciler
{
    private LocalResource[]? _awake;

    /// <summary>All resources that are here, may be here, or are to be started or looked at; sorted.</summary>
    private LocalResource[] Awake => _awake ??= [.. _resources.Values.Where(r => !r.IsAsleep).OrderBy(r => r.Id)];

    private void Wake(LocalResource resource)
    {
        if (resource.IsAsleep)
            (resource.IsAsleep, _awake) = (false, null);
    }

    /// <summary>During a maintenance, somebody may start any resource by hand.</summary>
    private static bool MaySleep(ClusterState state) => !state.InMaintenance && state.Maintained.IsEmpty;

    private void WakeUp(ClusterState state, Dictionary<ResourceId, SlotState> wanted)
    {
        if (Awake.Length == _resources.Count)
            return;
        foreach (var id in MaySleep(state) ? wanted.Keys : _resources.Keys.AsEnumerable())
        {
            if (_resources.TryGetValue(id, out var resource))
                Wake(resource);
        }
    }

    private void PutToSleep(ClusterState state)
    {
        if (!MaySleep(state))
            return;
        var fell = false;
        foreach (var resource in _unwanted)
            fell |= resource.IsAsleep = IsDone(resource);
        if (fell)
            _awake = Array.FindAll(Awake, r => !r.IsAsleep);
    }

    /// <summary>A step does nothing with the resource, unless this node is to run it.</summary>
    private static bool IsDone(LocalResource resource) =>
        resource
            is {
                Phase: LocalPhase.Absent,
                Action: null,
                Started: null,
                StopFailures: 0,
                NeedsProbe: false,
                NeedsBootStop: false,
                IsFound: false,
                IsLookedFor: false,
                IsForeign: false,
                IsForeignUnlogged: false,
                IsMaintained: false,
                IsStoppedByHand: false,
            };
}
