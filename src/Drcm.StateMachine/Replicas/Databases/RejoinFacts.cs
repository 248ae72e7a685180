using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases;

/// <summary>What a node knows about the data of a replica that is to follow a primary. It is the input of
/// <see cref="RejoinRule"/>, which chooses between keeping the data, <c>pg_rewind</c> and a base backup.</summary>
public sealed record RejoinFacts
{
    /// <summary>An event that demands a base backup, whatever the files show; null: there is none.</summary>
    public ReplaceReason? Demand { get; init; }

    /// <summary>A rewind, or the swap of the data directory for a base backup, was interrupted. The data do not start,
    /// so they are replaced.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>The node's state file has a WAL position of these data. It matters only for damaged data. With a
    /// position, a rewind has damaged them, so they count as compared with the primary. Without one, they are kept for
    /// the operator.</summary>
    public bool HasKnownPosition { get; init; }

    /// <summary>The data are from a backup or a rewind, and no server has started on them. The rule then decides
    /// without reading the end of their WAL.</summary>
    public bool IsUnstarted { get; init; }

    /// <summary>The data lack drcm's settings: an empty cluster, another database, or a replica made by hand. They are
    /// replaced unless they prove to be a replica of the primary.</summary>
    public bool IsForeign { get; init; }

    /// <summary>The data were rewound, and their server has accepted no session since.</summary>
    public bool IsRewound { get; init; }

    /// <summary>The rewind was made for the promotion of the primary that is to be followed. Then the start of the
    /// rewound data is repeated; otherwise they are replaced.</summary>
    public bool IsRewoundForOrder { get; init; }

    /// <summary>An operator has given up commits that the data may have, or they are stray and no operator has chosen
    /// them. They are replaced, and the old files are kept for the operator.</summary>
    public bool IsGivenUp { get; init; }

    /// <summary>The data have a history that the promotions in the replicated log do not explain. They are never
    /// rewound. If they are replaced, the old files are kept for the operator.</summary>
    public bool IsStray { get; init; }

    /// <summary>Somebody has run the data as a primary, so they may have commits that no other node has. They are never
    /// rewound. If they are replaced, the old files are kept for the operator.</summary>
    public bool HasRunByHand { get; init; }

    /// <summary>The data were compared with a primary's or copied from it, and nobody else has run them since. Only
    /// such data may be rewound, or deleted after a replacement. Diverged data wait for the comparison.</summary>
    public bool IsComparedWithPrimary { get; init; }

    /// <summary>The result of <see cref="RejoinStep.Identify"/>; null: that step is not done.</summary>
    public bool? IsReplicaOfPrimary { get; init; }

    /// <summary>The end of the WAL, from <see cref="RejoinStep.Detach"/>; null: that step is not done.</summary>
    public WalEnd? End { get; init; }

    /// <summary><see cref="RejoinStep.AskPrimary"/> is done.</summary>
    public bool HasAskedPrimary { get; init; }
}
