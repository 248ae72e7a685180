using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Nodes;

/// <summary>State of the node loop at one moment. Created on the thread of the loop, readable on any other.</summary>
public sealed record NodeSnapshot(
    ClusterState State,
    TimeSpan LeaseRemaining,
    ImmutableSortedDictionary<NodeId, HeardNode> Heard,
    LeaseCounters Counters,
    string OwnConfigDigest,
    string? Trouble,
    string? WhyNotAlone
)
{
    /// <inheritdoc cref="NodeCore.Violation"/>
    public string? Violation { get; init; }

    /// <inheritdoc cref="NodeCore.IsRemoved"/>
    public bool IsRemoved { get; init; }

    /// <summary>L of this node, which may be longer than the configured one; null: not known.</summary>
    public TimeSpan? Lease { get; init; }

    /// <inheritdoc cref="NodeCore.Links"/>
    public ImmutableArray<LinkFigures> Links { get; init; } = [];

    /// <summary>Resources that could not be stopped here.</summary>
    public ImmutableArray<UnstoppedResource> Unstopped { get; init; } = [];

    /// <summary>Slots that do not run as they should, in the words of their owners.</summary>
    public ImmutableSortedDictionary<SlotId, SlotReport> Reported { get; init; } =
        ImmutableSortedDictionary<SlotId, SlotReport>.Empty;

    /// <summary>This node's attempts to fence others.</summary>
    public ImmutableSortedDictionary<NodeId, FenceTries> Fencing { get; init; } =
        ImmutableSortedDictionary<NodeId, FenceTries>.Empty;

    /// <summary>What runs without drcm, also by the reports that this node has received.</summary>
    public Outsiders Outsiders { get; init; } = new(State, LeaderView.Blind);

    /// <summary>Generation of a cluster that was recovered without this node's spool; the first generation means
    /// none.</summary>
    public Generation DiscardedIn { get; init; }

    /// <summary>Nodes that are refused permanently, and the time since the newest keep-alive of each.</summary>
    public ImmutableSortedDictionary<NodeId, TimeSpan> RefusedForGood { get; init; } =
        ImmutableSortedDictionary<NodeId, TimeSpan>.Empty;

    /// <summary>Nodes that keep the cluster from the newest features.</summary>
    public ImmutableArray<NodeBehind> Behind { get; init; } = [];

    /// <summary>Nodes whose hosts run the DataReel Cluster Manager, as this node sees them.</summary>
    public ImmutableArray<NodeId> Originals { get; init; } = [];

    /// <summary>What this node knows beyond the log. Replicated data are judged by it.</summary>
    public LeaderView View { get; init; } = LeaderView.Blind;

    /// <summary>Nodes that are up in the log, but have been silent here for longer than D, and for how long.</summary>
    public ImmutableSortedDictionary<NodeId, TimeSpan> Silent { get; init; } =
        ImmutableSortedDictionary<NodeId, TimeSpan>.Empty;

    /// <summary>The newest report of a node, also of this one; null: there is none, or it is older than D.</summary>
    public NodeReport? RecentReportOf(NodeId node) =>
        Heard.GetValueOrDefault(node)?.Ago > State.Definition?.Timing.DeadAfter
            ? null
            : View.Reports.GetValueOrDefault(node)?.Report;
}

/// <summary>A node's newest report, and the time since it arrived.</summary>
/// <param name="IsRestarting">Its daemon starts again and again.</param>
public sealed record HeardNode(NodeReport Report, TimeSpan Ago, bool IsRestarting = false);
