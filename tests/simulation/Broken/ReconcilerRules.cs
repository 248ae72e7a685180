using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Simulation.Broken;

/// <summary>One switch for each rule of the reconciler: <see cref="BrokenReconciler"/> ignores the rules that are
/// off.</summary>
internal sealed record ReconcilerRules
{
    public static ReconcilerRules All { get; } = new();

    /// <summary>O1: nothing starts without a lease.</summary>
    public bool StartsUnderLease { get; init; } = true;

    /// <summary>O1: exclusive resources stop when the lease ends.</summary>
    public bool ReleasesAtLeaseEnd { get; init; } = true;

    /// <summary>O15: exclusive resources stop at the end of the lease in maintenance as well.</summary>
    public bool ReleasesInMaintenance { get; init; } = true;

    /// <summary>O15: nothing exclusive is left running when the daemon ends, whatever <c>keep_*</c> says.</summary>
    public bool KeepsNothingExclusive { get; init; } = true;

    /// <summary>O20: after a pause longer than the lease, exclusive resources are released before any queued message is
    /// read.</summary>
    public bool ReleasesAfterPause { get; init; } = true;

    /// <summary>O16: nothing exclusive starts, or is monitored by a script that may start it, without a
    /// guard.</summary>
    public bool StartsUnderGuard { get; init; } = true;

    /// <summary>O9: nothing starts or stops before the node's own introduction is applied.</summary>
    public bool IntroducesFirst { get; init; } = true;

    /// <summary>A resource is stopped with the values with which it was started, even if its row has changed.</summary>
    public bool StopsByTheStart { get; init; } = true;

    /// <summary>O10: a stopped token is never started again.</summary>
    public bool StoppedIsFinal { get; init; } = true;

    /// <summary>O10: <c>stopped</c> is reported only when nothing is left.</summary>
    public bool ReportsAfterStop { get; init; } = true;

    /// <summary>Members of a group start one after the other.</summary>
    public bool KeepsOrder { get; init; } = true;

    public Reconciler Core(NodeCoreOptions node) =>
        this == All
            ? new Reconciler(node.Self, node.Incarnation, node.Adopted, node.Definition)
            : new BrokenReconciler(node, this);
}
