using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Commands;

/// <summary>What the leader knows beyond the log, by its own clock.</summary>
public sealed record LeaderView
{
    /// <summary>Long enough for every delayed failback and first start. A forecast can still add to it.</summary>
    internal static TimeSpan Long => TimeSpan.FromDays(1);

    /// <summary>No reports, as for a new leader.</summary>
    public static LeaderView Blind { get; } = new();

    /// <summary>Newest report of each reachable node, including the leader.</summary>
    public ImmutableSortedDictionary<NodeId, HeardReport> Reports { get; init; } =
        ImmutableSortedDictionary<NodeId, HeardReport>.Empty;

    /// <summary>Nodes from which a message has arrived here within D.</summary>
    public ImmutableArray<NodeId> Reachable { get; init; } = [];

    /// <summary>Nodes that are down, and would get no lease because of broken links.</summary>
    public ImmutableArray<NodeId> WithoutMajority { get; init; } = [];

    /// <summary>The other node of a pair, if somebody has confirmed to this node that it is off.</summary>
    public NodeId? ConfirmedOff { get; init; }

    /// <summary>The other node of a pair, or its guard, has said that it has given its resources up (T4).</summary>
    public bool HasProof { get; init; }

    /// <summary>How long this leader has led.</summary>
    public TimeSpan LeadingFor { get; init; }

    /// <summary>How long each node has been up, as far as this leader has seen; for delayed failback.</summary>
    public ImmutableSortedDictionary<NodeId, TimeSpan> UpFor { get; init; } =
        ImmutableSortedDictionary<NodeId, TimeSpan>.Empty;

    /// <summary>How long interfaces and checks have been good again, as far as this leader has seen. An interface or
    /// check that is not listed was never bad.</summary>
    public ImmutableSortedDictionary<(NodeId Node, string What), TimeSpan> GoodFor { get; init; } =
        ImmutableSortedDictionary<(NodeId Node, string What), TimeSpan>.Empty;

    /// <summary>How long each slot has been releasing, as measured by this leader; a new leader starts from zero
    /// (O19).</summary>
    public ImmutableSortedDictionary<SlotId, TimeSpan> ReleasingFor { get; init; } =
        ImmutableSortedDictionary<SlotId, TimeSpan>.Empty;

    /// <summary>How long each takeover of a database has lasted, by the entry that began it; a new leader starts from
    /// zero.</summary>
    public ImmutableSortedDictionary<LogIndex, TimeSpan> TakeoverFor { get; init; } =
        ImmutableSortedDictionary<LogIndex, TimeSpan>.Empty;

    /// <summary>How long each node has needed fencing, as far as this leader has seen.</summary>
    public ImmutableSortedDictionary<NodeId, TimeSpan> FencingNeededFor { get; init; } =
        ImmutableSortedDictionary<NodeId, TimeSpan>.Empty;

    /// <summary>This leader's attempts to fence nodes. A node that is missing here was not tried.</summary>
    public ImmutableSortedDictionary<NodeId, FenceTries> FenceTries { get; init; } =
        ImmutableSortedDictionary<NodeId, FenceTries>.Empty;

    /// <summary>How many of this leader's attempts to fence each node reached their device within the last
    /// hour.</summary>
    public ImmutableSortedDictionary<NodeId, int> FencedLastHour { get; init; } =
        ImmutableSortedDictionary<NodeId, int>.Empty;

    /// <summary>What this leader's fence agents have achieved, as far as the log does not have it:
    /// <see cref="ConfirmFenced"/>, <see cref="ConfirmCutOff"/>, <see cref="ReportFencing"/>.</summary>
    public ImmutableArray<Command> FenceReports { get; init; } = [];

    /// <summary>The leader continues alone because an operator or a fence agent has confirmed this; null: it does not.
    /// The same confirmation frees the other node's resources, so nobody has to confirm twice.</summary>
    public ConfirmFenced? Gone { get; init; }

    /// <summary>This daemon can continue alone as one of a pair (T1 to T6).</summary>
    public bool KnowsSolo { get; init; }

    /// <summary>Since both nodes of a pair last voted, this node has watched its peer without a gap
    /// (<see cref="Replicas.Databases.Takeovers.DatabaseView.HasWatched"/>).</summary>
    public bool HasWatched { get; init; }

    /// <summary>A history that the other node started at the same time, and that lost; null: none known.</summary>
    public Generation? LostGeneration { get; init; }

    /// <summary>The leader itself.</summary>
    public NodeId Self { get; init; }

    /// <summary>The cm.cfg that the leader has read at its start, if somebody edited it after a configuration was
    /// applied; null: nobody did.</summary>
    public EditedFile? Edited { get; init; }

    /// <summary>Members of the log as its leader knows them; null: not known, nothing is changed.</summary>
    public ImmutableSortedSet<NodeId>? LogMembers { get; init; }

    /// <summary>A change of <see cref="LogMembers"/> has begun, and its result is not known yet.</summary>
    public bool IsChangingMembers { get; init; }

    /// <summary>Nodes that acknowledge the leader's keep-alives now, voters or not; null: not known.</summary>
    public ImmutableSortedSet<NodeId>? Acknowledging { get; init; }

    /// <summary>Failure counts that are older than the expiry (10 min by default).</summary>
    public ImmutableArray<(SlotId Slot, NodeId Node)> ExpiredFailures { get; init; } = [];
}
