using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>What the engine sees of this node's replica without asking a server: a process, and a few files. It looks
/// again after each step.</summary>
/// <param name="Now">A monotonic time.</param>
/// <param name="Memory">What the spool has about the replica.</param>
/// <param name="Server">Null: no server runs on the data.</param>
public sealed record ReplicaFacts(TimeSpan Now, StoredReplica Memory, RunningServer? Server)
{
    /// <summary>The file of <see cref="Memory"/> exists. An administrator removes it to ask for a base backup.
    /// </summary>
    public bool IsMemoryOnDisk { get; init; } = true;

    /// <summary>The data lack drcm's settings: an empty cluster, another database, or a replica made by hand.</summary>
    public bool IsForeign { get; init; }

    /// <summary>The data would start as a replica (<c>standby.signal</c>). Each promotion ends that.</summary>
    public bool HasStandbySignal { get; init; }

    /// <summary>The data are from a base backup or a rewind, and have not finished a start (<c>backup_label</c>).
    /// </summary>
    public bool HasBackupLabel { get; init; }

    /// <summary>A rewind, or the exchange of the data for a base backup, was interrupted. The data do not start.
    /// </summary>
    public bool IsDamaged { get; init; }

    /// <summary>The promotion for which the data were rewound; null: they were not, or are consistent again. Until
    /// then, they need WAL from that primary.</summary>
    public LogIndex? RewoundFor { get; init; }

    internal bool IsRewound => RewoundFor is not null;

    /// <summary>The data need WAL from a primary to start, so they take no part in a takeover.</summary>
    internal bool IsUnstarted => Server is null && HasBackupLabel;

    /// <summary>The data have run as a primary, and drcm has not made them a replica again. Data that come from a
    /// backup or a rewind lack the signal for another reason.</summary>
    internal bool LacksStandbySignal => !IsForeign && !HasStandbySignal && !HasBackupLabel && !IsRewound;

    /// <summary>The data have run as a primary without a promotion by drcm. They may have commits that no other node
    /// has.</summary>
    internal bool HasRunByHand => LacksStandbySignal && !Memory.IsPromoting;
}

/// <summary>The main process of a server.</summary>
/// <param name="Id">Differs from that of the server before it.</param>
public sealed record RunningServer(int Id, bool IsPrimary)
{
    /// <summary>drcm has started it. Another server does not read drcm's settings.</summary>
    public bool IsOwn { get; init; } = true;

    /// <summary>It accepts sessions. A replica that does not is called closed, and needs more WAL.</summary>
    public bool IsReady { get; init; } = true;

    /// <summary>It was started without sessions, and accepts some only after a promotion or a restart.</summary>
    public bool IsHotStandbyOff { get; init; }

    public bool IsStopping { get; init; }
}

/// <summary>The paths that the agent's messages name.</summary>
/// <param name="Memory">The file of the <see cref="StoredReplica"/>.</param>
/// <param name="AccessRules"><c>pg_hba.conf</c>.</param>
public sealed record ReplicaPaths(string Data, string Memory, string AccessRules);

/// <summary>Where a server accepts connections.</summary>
public abstract record ServerAddress(string Host, int Port);

/// <summary>The role and the WAL positions of a running server, as one poll finds them.</summary>
/// <param name="End">End of the WAL on its disk; default: a replica that does not stream does not show it.</param>
/// <param name="DurableWalEnd">A WAL position that survives a crash. drcm stores it (<see cref="StoredReplica"/>) to
/// notice if the data return to an older state.</param>
/// <param name="IsStreaming">It receives WAL from the primary that it has to follow.</param>
/// <param name="Replayed">End of the WAL that queries see.</param>
/// <param name="PrimaryEnd">End of the WAL of the server that a replica receives from; null: it receives none.</param>
public sealed record ServerFacts(
    bool IsPrimary,
    WalEnd End,
    WalEnd DurableWalEnd,
    bool IsStreaming,
    long Replayed,
    long? PrimaryEnd
)
{
    /// <summary>The timeline of a primary's last checkpoint.</summary>
    public int CheckpointTimeline { get; init; }

    /// <summary>The facts about a replica that accepts no session.</summary>
    public static ServerFacts OfClosed(WalEnd end) =>
        new(IsPrimary: false, end, DurableWalEnd: default, IsStreaming: false, Replayed: 0, PrimaryEnd: null);
}
