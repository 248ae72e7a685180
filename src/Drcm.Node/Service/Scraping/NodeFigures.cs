using Drcm.Consensus;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Scraping;

/// <summary>All figures of one scrape, taken at the same moment.</summary>
/// <param name="Definition">The configuration in force; before there is one, that of this node's own file.</param>
/// <param name="LeaseMargin">The least time that was left of the lease in the last 30 to 60 s.</param>
/// <param name="AnswerTime">Time that the node loop took to answer.</param>
internal sealed record NodeFigures(
    NodeSnapshot Seen,
    ClusterDefinition Definition,
    ImmutableArray<LinkFigures> Links,
    TimeSpan LeaseMargin,
    Leadership Leadership,
    LogFigures Log,
    bool HasQuorum,
    int VotersConnected,
    int VotersNeeded,
    ImmutableArray<ProtectionLine> Protection,
    TimeSpan AnswerTime
)
{
    /// <summary>What <c>drcm status</c> shows on this node; null: the node loop hangs.</summary>
    public ClusterStatus? Status { get; init; }

    /// <summary>False if the cluster may have changed without this node: see <see cref="ViewCurrency"/>.</summary>
    public bool IsCurrent { get; init; } = HasQuorum;

    /// <summary>The longest pause for garbage collection.</summary>
    public TimeSpan LongestCollection { get; init; }

    /// <summary>The series of the gauges about replicated data.</summary>
    public ILookup<ReplicaGauge, ReplicaReading> Replicas { get; init; } =
        Array.Empty<ReplicaReading>().ToLookup(reading => reading.Gauge);
}
