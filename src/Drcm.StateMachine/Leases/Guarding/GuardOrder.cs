namespace Drcm.StateMachine.Leases.Guarding;

/// <summary>The order for the guard and the daemon's own deadline timer (O16, O17): until when they do
/// nothing.</summary>
/// <param name="Deadline">K, see <see cref="ReleaseSchedule"/>; null: no lease was held in this boot, so there is
/// nothing to wait for.</param>
/// <param name="IsAcknowledged">The daemon runs no start or monitor of an exclusive resource, nor will it before
/// another order: the lease is over, or no resource here needs it. The daemon may then continue after the deadline.
/// Resources that are still listed are released all the same.</param>
public readonly record struct GuardOrder(TimeSpan? Deadline, bool IsAcknowledged)
{
    /// <summary>Order of a daemon that has not held a lease yet.</summary>
    public static GuardOrder None { get; } = new(null, IsAcknowledged: true);
}

/// <summary>The times at which exclusive resources are released. E: the lease ends, and the daemon begins to release.
/// K: the guard kills the daemon unless it has acknowledged, and releases the rest. E + S: everything exclusive is
/// released.</summary>
public static class ReleaseSchedule
{
    /// <summary>The daemon gets one half of the stop budget and the guard the other, because both may have the same
    /// work to do.</summary>
    private const int DaemonShareParts = 2;

    /// <summary>K of a lease that ends at <paramref name="leaseEnd"/>, with stop budget S; on the same clock as the
    /// lease.</summary>
    public static TimeSpan Deadline(TimeSpan leaseEnd, TimeSpan stopBudget) =>
        leaseEnd + (stopBudget / DaemonShareParts);

    /// <summary>K of a lease that an earlier daemon has obtained. That daemon may have had a shorter S, so its deadline
    /// is never put off.</summary>
    /// <param name="ordered">The newest deadline of that daemon; null: it had none.</param>
    public static TimeSpan InheritedDeadline(TimeSpan leaseEnd, TimeSpan stopBudget, TimeSpan? ordered) =>
        TimeOrder.Earliest(Deadline(leaseEnd, stopBudget), TimeOrder.Latest(leaseEnd, ordered ?? leaseEnd));

    /// <summary>The time after K at which a resource has to be gone, if it has to be gone
    /// <paramref name="sinceLeaseEnd"/> after E.</summary>
    public static TimeSpan AfterDeadline(TimeSpan sinceLeaseEnd, TimeSpan stopBudget) =>
        sinceLeaseEnd - (stopBudget / DaemonShareParts);
}
