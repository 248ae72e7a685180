using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>How far this node's server has carried out its order: the role that the cluster log assigns to it at the
/// index <c>Entry</c>. <see cref="ReplicaReporter"/> builds reports from this, and the cluster's leader waits for them
/// before the next step of a failover.</summary>
public sealed record OrderProgress(LogIndex Entry)
{
    /// <summary>Final end of the WAL of a replica that has stopped replicating, which the leader compares to choose the
    /// new primary; null: it may still receive WAL.</summary>
    public WalEnd? FinalWalEnd { get; init; }

    /// <summary>The state of a replica that accepts no SQL session yet; null: unknown.</summary>
    public ServerFacts? FactsWithoutSession { get; init; }

    public bool IsPromoting { get; init; }

    /// <summary>A primary has sent all its WAL to the target of a switchover, and is being stopped. It is reported as
    /// down from now on, so that the takeover can begin.</summary>
    public bool IsSwitchedOver { get; init; }

    /// <summary>The server that a replica follows.</summary>
    public ServerAddress? FollowedPrimary { get; init; }

    /// <summary>This node's data are being rewound or replaced. The replica reports its stream as lost at once, so that
    /// the leader can remove it from the synchronous replicas.</summary>
    public bool IsRejoining { get; init; }

    /// <summary>The newest promotion at which an operator has accepted a loss of commits; null: none. Data from before
    /// it report no end of their WAL, unless they are stray (outside the logged history).</summary>
    public Promotion? Loss { get; init; }

    public SyncList List { get; init; } = SyncList.Nobody;

    /// <summary>End of the WAL when commits were proven to wait for <c>List</c>, the synchronous replicas. They count
    /// for a failover once enough have flushed this position. Null: there is no proof yet.</summary>
    public long? InForceSince { get; init; }

    /// <summary>The replica accepts sessions, and its settings name that primary.</summary>
    public OrderProgress Following(ServerAddress primary) =>
        this with
        {
            FollowedPrimary = primary,
            IsRejoining = false,
            FactsWithoutSession = null,
        };

    /// <summary>The role to report for a server with these facts.</summary>
    public ReplicaRole RoleWith(ServerFacts? facts) =>
        facts switch
        {
            _ when IsPromoting => ReplicaRole.Promoting,
            _ when IsSwitchedOver => ReplicaRole.Down,
            null => ReplicaRole.Down,
            { IsPrimary: true } => ReplicaRole.Primary,
            _ => ReplicaRole.Standby,
        };
}
