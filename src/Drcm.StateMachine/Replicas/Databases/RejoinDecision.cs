namespace Drcm.StateMachine.Replicas.Databases;

/// <summary>The answer of <see cref="RejoinRule"/>: what a node does next with the data of its replica, so that it can
/// follow the present primary, for example after a failover.</summary>
/// <param name="Former">For a rewind or a replacement: what to do with the present data.</param>
/// <param name="Reason">For a replacement: its cause.</param>
public sealed record RejoinDecision(RejoinStep Step, FormerData? Former = null, ReplaceReason? Reason = null);

/// <summary>A step of a replica towards its primary. The first three find facts; then the rule is asked again.
/// </summary>
public enum RejoinStep
{
    /// <summary>Find out whether data that drcm has not set up are a replica of the primary.</summary>
    Identify,

    /// <summary>Run the server as a replica that receives nothing, and read the end of its WAL.</summary>
    Detach,

    /// <summary>Reach the primary. Compare the two histories, unless the data are given up.</summary>
    AskPrimary,

    /// <summary>Change nothing and try again: the data have diverged, but could not be compared.</summary>
    Retry,

    /// <summary>Follow the primary with the present data.</summary>
    Keep,

    /// <summary>Keep the data, and repeat their interrupted first start after a rewind.</summary>
    Restart,

    /// <summary>Take back the WAL that the primary lacks. If that fails, replace the data.</summary>
    Rewind,

    /// <summary>Replace the data by a base backup.</summary>
    Replace,
}

/// <summary>The cause of a base backup.</summary>
public enum ReplaceReason
{
    /// <summary>An operator has asked for it.</summary>
    Reinit,

    /// <summary>The server does not start or refuses drcm, and its data no longer count.</summary>
    Unusable,

    /// <summary>The primary has removed WAL that the replica needs.</summary>
    WalRemoved,

    /// <summary>A rewind, or the swap of the data directory for a base backup, was interrupted. The data do not
    /// start.</summary>
    Damaged,

    /// <summary>The data predate a restore or a forced failover, or have left the cluster's history.</summary>
    GivenUp,

    /// <summary>The data are no replica of this database.</summary>
    Foreign,

    /// <summary>The data were rewound for an earlier promotion. No later primary may have the WAL they need.</summary>
    StaleRewind,

    /// <summary>A rewind could destroy commits that no other node has.</summary>
    OwnCommits,

    /// <summary>The log does not know where the primary has left the timeline of the data.</summary>
    UnknownFork,
}
