using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.State;

/// <summary>An operator continued the cluster without hosts that were lost for good
/// (docs/internals/adr/0011-recovery.md).</summary>
/// <param name="Generation">The history that the newest recovery started.</param>
/// <param name="At">Wall clock, for people only.</param>
/// <param name="By">The operator.</param>
/// <param name="IsTold">True if the log contains the <c>cluster.recovered</c> of this recovery.</param>
/// <param name="Discarded">Spools of the lost hosts of all recoveries, the newest last; at most
/// <see cref="DiscardedMax"/>. They are refused permanently.</param>
public sealed record RecoveryState(
    Generation Generation,
    DateTimeOffset At,
    string By,
    bool IsTold,
    ImmutableArray<DiscardedSpool> Discarded
)
{
    /// <summary>Enough for two recoveries of the largest cluster. Beyond that, the oldest spools are
    /// forgotten.</summary>
    public const int DiscardedMax = Limits.NodesMax * 2;

    /// <summary>Lost nodes that have not come back with a new spool yet.</summary>
    public static IEnumerable<NodeId> StillLost(ClusterState state) =>
        state.Recovery is null
            ? []
            : state
                .Nodes.Values.Where(n => n.Status != NodeStatus.Up && Recovering.IsDiscarded(state, n.Id, n.Identity))
                .Select(n => n.Id);
}

/// <param name="Node">The node that the spool belonged to.</param>
/// <param name="Identity">UUID of the spool (O12); empty if the node's release did not report one.</param>
public readonly record struct DiscardedSpool(NodeId Node, string Identity);
