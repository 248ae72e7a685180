using Drcm.StateMachine;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Simulation.Cluster.Hosts;

/// <summary>One action that runs on a host.</summary>
/// <param name="life">Run of the daemon that waits for the action; 0: the guard started it.</param>
internal sealed class WorldScript(ActionRequest request, long life)
{
    public ActionRequest Request { get; } = request;

    public long Life { get; } = life;

    /// <summary>This script begins when that one has ended.</summary>
    public WorldScript? After { get; init; }

    public TimeSpan EffectIn { get; set; }

    public TimeSpan EndsIn { get; set; }

    public bool HasTakenEffect { get; set; }

    /// <summary>The monitor did not find its resource, and will start it; null: it has not checked yet.</summary>
    public bool? IsToStart { get; set; }

    public ActionOutcome Outcome { get; set; }

    /// <summary>The script does its work, whatever result it reports.</summary>
    public bool Works { get; init; }

    /// <summary>The daemon handles addresses and crontabs in its own process, so such an action stops and ends with the
    /// daemon.</summary>
    public bool IsInProcess => Life > 0 && (Request.Resource.Id.Kind is ResourceKind.Ip or ResourceKind.Cron);
}
