using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>What has been reached for the newest order. Reports name it.</summary>
internal sealed record OrderProgress(LogIndex Entry)
{
    /// <summary>End of the WAL since the copy receives none (rule 4); null: it may still receive some.</summary>
    public WalEnd? Silent { get; init; }

    /// <summary>Stands for the answers of a <see cref="ClosedReplica"/>; null: nothing is known of one.</summary>
    public ServerFacts? Closed { get; init; }

    public bool IsPromoting { get; init; }

    /// <summary>A primary has handed over, and is being stopped.</summary>
    public bool IsSwitchedOver { get; init; }

    /// <summary>The server that a replica follows.</summary>
    public PrimaryAddress? Followed { get; init; }

    /// <summary>The copy is being rewound or replaced.</summary>
    public bool IsReturning { get; init; }

    /// <summary>As in the order.</summary>
    public Promotion? Loss { get; init; }

    public SyncList List { get; init; } = SyncList.Nobody;

    /// <summary>End of the WAL since the list is in force (rule 3); null: there is no proof yet.</summary>
    public long? InForceSince { get; init; }
}
