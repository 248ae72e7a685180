namespace Drcm.StateMachine.Events.Databases;

/// <summary>The record of one replicated database in the cluster's state: its primary, its synchronous replicas, the
/// replicas that may take over, and any takeover in progress. docs/internals/postgres.md has the rules.</summary>
/// <param name="Name">Nickname of the database.</param>
public sealed record DatabaseState(string Name)
{
    /// <summary>How many promotions are kept. A copy that is older than these is replaced by a base backup.</summary>
    public const int PromotionsMax = 32;

    /// <summary>The newest promotions, in order. The last one names the last primary.</summary>
    public ImmutableArray<Promotion> Promotions { get; init; } = [];

    /// <summary>Log index of the takeover that has begun and has no promotion yet; 0: there is none.</summary>
    public LogIndex TakeoverAt { get; init; }

    /// <summary>The synchronous replicas: what the primary has to use as <c>synchronous_standby_names</c>.</summary>
    public SyncList List { get; init; } = SyncList.Nobody;

    /// <summary>Log index of the newest change of <see cref="List"/>.</summary>
    public LogIndex ListAt { get; init; }

    /// <summary>The copies that may replace the last primary, called S in the rules. Each acknowledged commit is on
    /// <see cref="SyncList.Needed"/> of them.</summary>
    public SyncList Successors { get; init; } = SyncList.Nobody;

    /// <summary>The union of all lists since the last promotion, until <see cref="Successors"/> are proven. They have
    /// the commits that the last primary has acknowledged, but may lack older ones (rule 6).</summary>
    public SyncList EarlySuccessors { get; init; } = SyncList.Nobody;

    /// <summary>How long the primary had hung when the newest takeover began. Only outages use it.</summary>
    public TimeSpan HungFor { get; init; }

    /// <summary>When the takeover of a switchover began; null: the newest one was none. Only outages use it.</summary>
    public DateTimeOffset? HandedOverAt { get; init; }

    /// <summary>The cause of the newest unplanned takeover; null: there was none. No decision depends on it.</summary>
    public PrimaryFault? Fault { get; init; }

    /// <summary>The ordered switchover; null: the primary stays where it is. Once the takeover has begun, the leader
    /// prefers the switchover's target.</summary>
    public Switchover? Move { get; init; }

    /// <summary>An operator has given up commits, and the takeover that follows may lose them.</summary>
    public bool IsLossAccepted { get; init; }

    /// <summary>The accepted loss has chosen the last primary itself. The lost commits are those of a later primary
    /// that this log does not know.</summary>
    public bool IsLaterPrimaryGivenUp => IsLossAccepted && Successors.Copies.Contains(Last.Copy);

    /// <summary>The newest promotion that has lost commits on purpose; null: there was none. Copies with another
    /// history are replaced, because both histories can have the same timeline numbers (rule 7).</summary>
    public Promotion? Loss { get; init; }

    /// <summary>Nodes that were to become primary and did not serve, with the log index of the failure. Switchovers
    /// avoid them until their failures are cleared.</summary>
    public ImmutableSortedDictionary<NodeId, LogIndex> Failed { get; init; } =
        ImmutableSortedDictionary<NodeId, LogIndex>.Empty;

    /// <summary>An operator has stopped the database: no node runs a server, and the leader decides nothing.</summary>
    public bool IsStopped { get; init; }

    /// <summary>The newest <see cref="PromotionsMax"/> histories that restores have ended, in order.</summary>
    public ImmutableArray<LeftHistory> Restores { get; init; } = [];

    /// <summary>No promotion has followed the newest restore or upgrade.</summary>
    public bool IsJustRestored => Promotions is [var only] && only == Loss;

    /// <summary>The placeholder in <see cref="Successors"/> that marks <see cref="IsInDoubt"/>. No copy has this name,
    /// so an earlier release counts only the last primary.</summary>
    public const string Doubt = "drcm_doubt";

    /// <summary>A split brain is possible: the other node of a pair may have acknowledged commits in a history that
    /// this log lacks. The takeover needs the answers of the last primary and of all successors (rule 8).</summary>
    public bool IsInDoubt => Successors.Copies.Contains(Doubt);

    /// <summary>Whether a failed setup of the database may be undone. Only the node with which it began was ever
    /// promoted, so that node has all commits.</summary>
    public bool MayBeWithdrawn =>
        Promotions[0].From.Position == long.MaxValue && Promotions.All(p => p.Node == Last.Node);

    /// <summary>The newest promotion, which names the last primary.</summary>
    public Promotion Last => Promotions[^1];

    internal ResourceId Id => ResourceKinds.Database(Name);

    /// <summary>The name of its resource, for sentences.</summary>
    public string FullName => Id.ToString();

    /// <summary>The name of its server, for sentences.</summary>
    internal string Server => Id.Kind.Server()!;

    /// <summary>A takeover has begun and has no promotion yet.</summary>
    public bool AwaitsPrimary => TakeoverAt != LogIndex.None;

    /// <summary>The node that has the primary, or is about to get it. What runs together with the database belongs
    /// there.</summary>
    public NodeId PrimaryNode => AwaitsPrimary && Move is { } move ? move.Node : Last.Node;

    /// <summary>The fault by which a node has lost the primary in the newest takeover; null: it has not.</summary>
    internal string? FaultOf(NodeId node) =>
        Fault is { } fault
        && fault.Node == node
        && fault.After == Promotions.ElementAtOrDefault(Promotions.Length - (AwaitsPrimary ? 1 : 2))?.At
            ? fault.Why
            : null;
}
