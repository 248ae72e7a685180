using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases;

/// <summary>What a node knows about the data of a replica that is to follow a primary. It is the input of
/// <see cref="RejoinRule"/>, which chooses between keeping the data, <c>pg_rewind</c> and a base backup.</summary>
public sealed record RejoinFacts
{
    /// <summary>An event that demands a base backup, whatever the files show; null: there is none.</summary>
    public ReplaceReason? Demand { get; init; }

    /// <summary>An interrupted rewind or exchange has left data that do not start.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>The node remembers a WAL position of these data.</summary>
    public bool HasKnownPosition { get; init; }

    /// <summary>The data are from a backup or a rewind, and no server has started on them.</summary>
    public bool IsUnstarted { get; init; }

    /// <summary>The data lack drcm's settings: an empty cluster, another database, or a replica made by hand.</summary>
    public bool IsForeign { get; init; }

    /// <summary>The data were rewound, and their server has accepted no session since.</summary>
    public bool IsRewound { get; init; }

    /// <summary>The rewind was made for the promotion of the primary that is to be followed.</summary>
    public bool IsRewoundForOrder { get; init; }

    /// <summary>The data count for nothing: an operator has given up commits that they may have, or they have left the
    /// history and no operator has chosen them.</summary>
    public bool IsGivenUp { get; init; }

    /// <summary>The data have a history that the promotions in the replicated log do not explain.</summary>
    public bool IsStray { get; init; }

    /// <summary>Somebody has run the data as a primary.</summary>
    public bool HasRunByHand { get; init; }

    /// <summary>The data were compared with those of a primary, and nobody else has run them since.</summary>
    public bool IsComparedWithPrimary { get; init; }

    /// <summary>The result of <see cref="RejoinStep.Identify"/>; null: that step is not done.</summary>
    public bool? IsReplicaOfPrimary { get; init; }

    /// <summary>The end of the WAL, from <see cref="RejoinStep.Detach"/>; null: that step is not done.</summary>
    public WalEnd? End { get; init; }

    /// <summary><see cref="RejoinStep.AskPrimary"/> is done.</summary>
    public bool HasAskedPrimary { get; init; }
}
