using System.Runtime.CompilerServices;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>R, the release budget of an exclusive slot (O19). It is counted from the end of the owner's lease. When it
/// is over, the resource is stopped or its host is reset.</summary>
public static class ReleaseRules
{
    /// <summary>The resources that each node is listed for. Callers of <see cref="MayRun"/> ask for all of
    /// them.</summary>
    private static readonly ConditionalWeakTable<NodeDefinition, HashSet<ResourceId>> Listed = [];

    /// <summary>Time to end the processes of a resource, one after the other: a start that was cut short, the stop
    /// script, and what is left of the start. Each has 2 s to end when asked, and 2 s to be killed.</summary>
    public static TimeSpan KillTime { get; } = TimeSpan.FromSeconds(12);

    /// <summary>Timeout that the guard sets for the watchdog device. The device resets a host that has not fed it for
    /// this long.</summary>
    public static TimeSpan WatchdogTimeout { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Time until the kernel has acted on <c>/proc/sysrq-trigger</c>.</summary>
    public static TimeSpan SysrqTime { get; } = TimeSpan.FromSeconds(1);

    /// <summary>Nothing limits the release. The slot stays unknown until its node is fenced, has rebooted, or reports
    /// it stopped.</summary>
    public static TimeSpan Unbounded => TimeSpan.MaxValue;

    /// <summary>R if it is longer than S. Zero if S is enough (addresses and crontabs, for which gate and guard enforce
    /// it), or if the resource is not exclusive.</summary>
    /// <param name="usersTime">For a file system: time that its users may need to stop before it can be unmounted
    /// (<see cref="Topology.UsersTime"/>).</param>
    public static TimeSpan BudgetOf(ResourceDefinition resource, SelfFence selfFence, TimeSpan usersTime = default)
    {
        if (!resource.IsExclusive || resource.Id.Kind.IsAlwaysExclusive())
            return TimeSpan.Zero;
        return selfFence switch
        {
            SelfFence.Off => Unbounded,
            SelfFence.Watchdog => usersTime + resource.StopTimeout + KillTime + WatchdogTimeout,
            SelfFence.Sysrq => usersTime + resource.StopTimeout + KillTime + SysrqTime,
        };
    }

    /// <summary>How long after the end of the lease the guard resets the host if the resource still runs: R without the
    /// time that the reset takes. Addresses and crontabs are released within S, and gate and guarded lines cover them.
    /// A host that still has one of them after the time for killing is reset as well. It is not reset earlier, because
    /// a daemon that takes a moment to die is no reason for a reset.</summary>
    public static TimeSpan EndsHostAfter(ResourceDefinition resource, TimeSpan usersTime = default) =>
        resource.Id.Kind.IsAlwaysExclusive() ? KillTime : usersTime + resource.StopTimeout + KillTime;

    /// <summary>How the given node resets itself; off if it may run nothing exclusive.</summary>
    public static SelfFence SelfFenceOf(ClusterDefinition definition, NodeId node) =>
        definition.Nodes.Any(n => n.Id == node && definition.Resources.Any(r => r.IsExclusive && MayRun(n, r.Id)))
            ? definition.SelfFence
            : SelfFence.Off;

    /// <summary>True if the node is active and listed for the resource.</summary>
    public static bool MayRun(NodeDefinition node, ResourceId resource) =>
        node.IsActive
        && Listed.GetValue(node, n => [.. n.HomeResources, .. n.Backups.Select(b => b.Resource)]).Contains(resource);

    /// <summary>How long after <c>node.down</c> a slot may not be assigned: R - S, extended so that it has passed even
    /// on the slowest clock when the fastest clock measures it.</summary>
    public static TimeSpan HoldBack(TimeSpan budget, TimeSpan stopBudget)
    {
        if (budget == Unbounded)
            return Unbounded;
        var rest = budget - stopBudget;
        return rest <= TimeSpan.Zero
            ? TimeSpan.Zero
            : new TimeSpan(
                (long)(
                    (Int128)rest.Ticks * (TimingRules.ClockRateErrorParts + 1) / (TimingRules.ClockRateErrorParts - 1)
                ) + 1
            );
    }
}

/// <summary><c>self_fence</c>: how a host resets itself if a release could not be verified within its budget
/// (O19).</summary>
public enum SelfFence
{
    /// <summary>The host is not reset. Only fencing from outside proves that a resource is stopped.</summary>
    Off,

    /// <summary>The guard stops feeding the watchdog device, and the hardware resets the host.</summary>
    Watchdog,

    /// <summary>The guard makes the kernel reboot at once (<c>/proc/sysrq-trigger</c>).</summary>
    Sysrq,
}
