using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>How far this node has carried out its newest order. The reports to the leader are built from it.</summary>
internal sealed record OrderProgress(LogIndex Entry)
{
    /// <summary>End of the WAL of a replica that has detached for a takeover (rule 4); null: it may still receive
    /// WAL.</summary>
    public WalEnd? Silent { get; init; }

    /// <summary>The facts about a <see cref="ClosedReplica"/>, which cannot be queried; null: none are known.</summary>
    public ServerFacts? Closed { get; init; }

    public bool IsPromoting { get; init; }

    /// <summary>A primary has sent all its WAL to the target of a switchover, and is being stopped.</summary>
    public bool IsSwitchedOver { get; init; }

    /// <summary>The server that a replica follows.</summary>
    public PrimaryAddress? Followed { get; init; }

    /// <summary>The copy is being rewound or replaced.</summary>
    public bool IsReturning { get; init; }

    /// <summary>The newest accepted loss of commits, as in the order.</summary>
    public Promotion? Loss { get; init; }

    public SyncList List { get; init; } = SyncList.Nobody;

    /// <summary>End of the WAL when the list of synchronous replicas was proven to be in force (rule 3); null: there is
    /// no proof yet.</summary>
    public long? InForceSince { get; init; }
}
