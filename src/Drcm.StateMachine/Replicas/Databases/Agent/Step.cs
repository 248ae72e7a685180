using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>One thing that the <see cref="ReplicaAgent"/> asks an engine to do. Each may take any time, fail, or be cut
/// off by a power cut. The engine sets <see cref="Failure"/> or the answer, and then asks for the next step.</summary>
public abstract record Step
{
    /// <summary>Why it was not done; null: it was.</summary>
    public Exception? Failure { get; set; }

    /// <summary>Changes the memory (the stored state of the replica), and flushes it.</summary>
    /// <param name="IsNewCopy">The copy also gets a name that none has had.</param>
    public sealed record Remember(Func<StoredReplica, StoredReplica> Change, bool IsNewCopy = false) : Step;

    /// <summary>Writes a line for the administrator.</summary>
    /// <param name="SetAsideBecause">Why the copy no longer counts, for the cluster log; null: it does.</param>
    public sealed record Tell(string Text, string? SetAsideBecause = null) : Step;

    public sealed record Wait(TimeSpan Time) : Step;

    /// <summary>Gets the newest reports of all nodes about this database.</summary>
    public sealed record AskNodes : Step<ReplicaReport[]>;

    /// <summary>Clears what an interrupted order or an administrator has left, such as a server that drcm has not
    /// started. Fails if the data are another database, and nobody has agreed to replace it.</summary>
    public sealed record Prepare(ReplicaOrder Order) : Step;

    /// <summary>Fails while a disk of the data is missing, and stops the server then.</summary>
    public sealed record CheckDisks : Step;

    /// <summary>Answers whether the running replica needs a restart to detach: it would not replay all its WAL, or
    /// cannot be asked whether it still receives some.</summary>
    public sealed record Inspect : Step<bool>;

    /// <summary>Reads how stopped data have last run.</summary>
    public sealed record ReadLastRun : Step<LastRun>;

    /// <summary>Reads the history of a timeline.</summary>
    /// <param name="Timeline">Null: the highest that the data know.</param>
    public sealed record ReadHistory(int? Timeline = null) : Step<TimelineHistory>;

    /// <summary>Finds the end of the last whole record in WAL that may end within one.</summary>
    public sealed record FindLastRecord(WalEnd End) : Step<WalEnd>;

    /// <summary>Ends the server without a checkpoint, as a crash would.</summary>
    public sealed record StopAtOnce : Step;

    /// <summary>Shuts the server down cleanly, and stores where a primary's WAL ends.</summary>
    public sealed record Stop : Step;

    /// <summary>Starts the server as a replica that receives nothing.</summary>
    public sealed record StartDetached(bool IsWithoutSessions) : Step;

    /// <summary>Ends the replica's stream, also for later starts, and answers where its flushed WAL ends. It also
    /// clears <see cref="ReplicaFacts.RewoundFor"/>.</summary>
    /// <param name="Started">The server, if it has just been started detached; null: it ran before.</param>
    public sealed record Detach(ReplicaOrder Order, RunningServer? Started) : Step<WalEnd>;

    /// <summary>Answers whether data that drcm has not set up are a replica of the primary.</summary>
    public sealed record Identify(NodeId Primary) : Step<bool>;

    /// <summary>Fails unless the primary accepts a session.</summary>
    public sealed record Reach(NodeId Primary) : Step;

    /// <summary>Reads the primary's history, and compares WAL in the same session.</summary>
    /// <param name="SharedEnd">Up to where the WAL is compared, given that history; null: it is not.</param>
    public sealed record Compare(NodeId Primary, Func<PrimaryHistory, WalEnd?> SharedEnd) : Step<PrimaryHistory>;

    /// <summary>Answers whether a rewind is possible. If so, it saves the WAL from the fork to the end.</summary>
    public sealed record PrepareRewind(NodeId Primary, WalEnd Fork, WalEnd End, string Evidence) : Step<bool>;

    /// <summary>Stops the server, and takes back the WAL that the primary lacks. Answers false if that has failed; the
    /// data may be damaged then.</summary>
    /// <param name="Evidence">A clause that says why the primary has every acknowledged commit.</param>
    public sealed record Rewind(NodeId Primary, string Evidence) : Step<bool>;

    /// <summary>Sets <see cref="ReplicaFacts.RewoundFor"/>.</summary>
    public sealed record MarkRewound(LogIndex Promotion) : Step;

    /// <summary>Answers what becomes of data that are another database; null: they are not. Fails if nobody has agreed
    /// to replace that one.</summary>
    public sealed record FindOtherDatabase(Follow Order) : Step<FormerData?>;

    /// <summary>Makes a base backup beside the present data.</summary>
    public sealed record Copy(NodeId Primary) : Step;

    /// <summary>Puts the base backup in the place of the stopped data.</summary>
    public sealed record Exchange(FormerData Former) : Step;

    /// <summary>Starts the server as a replica of that primary.</summary>
    public sealed record StartFollowing(NodeId Primary) : Step;

    /// <summary>Connects the replica, and waits until it receives WAL. Answers null then, or what prevents it. It
    /// reports the progress, because a replica may receive WAL long before it accepts a session.</summary>
    public sealed record Receive(NodeId Primary) : Step<StreamObstacle?>;

    /// <summary>Deletes the former data that are not kept.</summary>
    public sealed record RemoveFormerData : Step;

    /// <summary>Writes the order's synchronous replicas, and makes the detached server a primary.</summary>
    public sealed record BecomePrimary(Promote Order) : Step;

    /// <summary>Gives the primary the order's synchronous replicas, and proves that commits wait for them. Answers
    /// where the WAL ended after that. Also recreates <c>standby.signal</c>, so the next start is as a
    /// replica.</summary>
    public sealed record Enforce(Serve Order) : Step<long>;

    /// <summary>Makes the first checkpoint of a new timeline. Until then, no other node can be rewound.</summary>
    public sealed record Checkpoint : Step;

    /// <summary>Ends the sessions of clients, and waits until that copy has flushed all WAL.</summary>
    public sealed record Drain(string Target) : Step;

    /// <summary>Stops the server, and removes drcm's settings and memory. The data stay.</summary>
    public sealed record Release : Step;
}

/// <summary>A step with an answer.</summary>
public abstract record Step<T> : Step
{
    public T Answer { get; set; } = default!;
}

/// <summary>How stopped data have last run.</summary>
/// <param name="HasArchived">They lack the standby signal, and their newest timeline is in the WAL archive.</param>
public sealed record LastRun(bool WasReplica, bool HasArchived = false);

/// <summary>A timeline, and each earlier one with the position where it was left.</summary>
public sealed record TimelineHistory(int Timeline, ImmutableArray<WalEnd> Forks);

/// <summary>What the server on the primary's node says about itself.</summary>
/// <param name="IsSameSystem">Its data and this node's come from one <c>initdb</c>.</param>
/// <param name="Forks">Those of its newest timeline.</param>
/// <param name="End">The position at which it writes; null: it is in recovery.</param>
public sealed record PrimaryHistory(string Host, bool IsSameSystem, ImmutableArray<WalEnd> Forks, long? End)
{
    /// <summary>Whether the compared WAL has the same bytes; null: none was compared, or one side lacks it.</summary>
    public bool? HasSameWal { get; init; }
}

/// <summary>What keeps a replica from receiving WAL, and drcm can mend.</summary>
public enum StreamObstacle
{
    /// <summary>The primary has removed WAL that the replica needs.</summary>
    WalRemoved,

    /// <summary>The server's program was replaced, and it may be unable to load the library of its receiver.</summary>
    ReplacedProgram,
}
