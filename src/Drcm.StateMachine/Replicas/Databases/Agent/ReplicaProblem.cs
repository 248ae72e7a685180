namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>Something that is wrong with this node's replica of a database. The status shows its text, and its effects
/// feed decisions such as the choice of a switchover target. An order is the role that the cluster log assigns to the
/// server, such as following a primary.</summary>
/// <param name="Text">A clause with the place and the remedy. It is only for people; code reads the effects.</param>
public sealed record ReplicaProblem(ProblemEffects Effects, string Text)
{
    /// <summary>The periodic check of the server has listed the problem. The status shows such problems together.
    /// </summary>
    public bool IsFromCheck { get; init; }

    /// <summary>A list with one problem, or an empty list if <paramref name="text"/> is null.</summary>
    public static ReplicaProblem[] IfAny(ProblemEffects effects, string? text) =>
        text is null ? [] : [new(effects, text)];
}

/// <summary>The consequences of a <see cref="ReplicaProblem"/>, for the status and for drcm's decisions.</summary>
[Flags]
public enum ProblemEffects
{
    None = 0,

    /// <summary>The replica does not fully do what the newest order demands. Commands that wait for it give up.
    /// </summary>
    HindersOrder = 1 << 0,

    /// <summary>An administrator has to correct the problem, whatever the order is.</summary>
    NeedsRepair = 1 << 1,

    /// <summary>A restore may lack WAL.</summary>
    BackupsAtRisk = 1 << 2,

    /// <summary>Clients of the primary would miss something after a failover to this replica.</summary>
    DiffersFromPrimary = 1 << 3,

    /// <summary>The next promotion may fail, because a recent one has.</summary>
    PromotionAtRisk = 1 << 4,

    /// <summary>The server runs without the newest settings of cm.cfg. A restart command reports that as its
    /// failure.</summary>
    KeepsFormerSettings = 1 << 5,

    /// <summary>Some commits do not wait for a replica. The status warns that a failover may lose them.</summary>
    AsynchronousCommits = 1 << 6,

    /// <summary>A reload applies nothing, so drcm cannot change the server's settings. Such a replica cannot stop
    /// receiving WAL for a failover, and is no switchover target.</summary>
    IgnoresReloads = 1 << 7,

    /// <summary>The server refuses drcm a new session. The leader treats this like <c>IgnoresReloads</c>.</summary>
    RefusesLogins = 1 << 8,

    /// <summary>No replica could connect to the server. A failover prefers another replica with the same WAL.</summary>
    RefusesReplicas = 1 << 9,

    /// <summary>The server does not start. The leader cancels a switchover to it.</summary>
    FailsToStart = 1 << 10,
}
