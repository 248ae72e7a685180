using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>What the leader knows about one database, apart from its record in the log.</summary>
/// <remarks>A copy is a node's data, named by its <c>application_name</c>. <c>database.Last</c> is the newest
/// promotion, and the successors are the copies that may replace that primary. D is the time after which a silent node
/// is declared dead. The arbitrator is an outside address, usually the router, that shows which of two nodes is cut
/// off. The numbered rules are in docs/internals/postgres.md.</remarks>
public sealed record DatabaseView
{
    /// <summary>The newest report of each node that the database is configured for, in order of preference: the home
    /// node, then its backups. A node that the leader has not heard is missing.</summary>
    public ImmutableArray<ReportedReplica> Copies { get; init; } = [];

    /// <summary>Nodes of the database that are up according to the log.</summary>
    public ImmutableSortedSet<NodeId> Up { get; init; } = ImmutableSortedSet<NodeId>.Empty;

    /// <summary>Nodes that are about to stop their replica: the host shuts down, or cm.cfg no longer lists it. No
    /// commit should wait for them.</summary>
    public ImmutableSortedSet<NodeId> Parting { get; init; } = ImmutableSortedSet<NodeId>.Empty;

    /// <summary>Nodes for which no commit waits, and which take over only if an operator chooses them.</summary>
    public ImmutableSortedSet<NodeId> Remote { get; init; } = ImmutableSortedSet<NodeId>.Empty;

    /// <summary>Nodes that run, and have reported for a while that they do not find their copy. A primary among them
    /// has to be replaced, and a takeover grants them no time to answer.</summary>
    public ImmutableSortedSet<NodeId> WithoutCopy { get; init; } = ImmutableSortedSet<NodeId>.Empty;

    /// <summary>How many replicas have to flush a commit.</summary>
    public int Needed { get; init; } = 1;

    /// <summary>Commits wait if there are fewer replicas (<c>sync=always</c>). Otherwise the primary continues with
    /// those that are left.</summary>
    public bool IsAlways { get; init; }

    /// <summary>Replicas at the primary's site never confirm a commit (<c>sync=sites</c>).</summary>
    public bool NeedsOtherSite { get; init; }

    public Sites Sites { get; init; } = Sites.None;

    /// <summary>How long a server has been silent when it is reported as hung; zero before feature level 5.</summary>
    public TimeSpan HangTimeout { get; init; }

    /// <summary>The database is in maintenance: no takeover begins, except for a switchover that is already
    /// ordered.</summary>
    public bool IsMaintained { get; init; }

    /// <summary>Nodes that are in maintenance while the database is not.</summary>
    public ImmutableSortedSet<NodeId> Maintained { get; init; } = ImmutableSortedSet<NodeId>.Empty;

    /// <summary>Nodes that stand by. They may be promoted, but no switchover goes to them.</summary>
    public ImmutableSortedSet<NodeId> StandingBy { get; init; } = ImmutableSortedSet<NodeId>.Empty;

    /// <summary>In a cluster of two voters, the leader continues without its peer (rules T1 to T6 of
    /// docs/internals/ownership.md).</summary>
    public bool IsAlone { get; init; }

    /// <summary>The leader has watched its peer without a gap since both last voted (rule 8). A restart, a pause, and
    /// half of D without an answer from the arbitrator are gaps. After a gap, the peer may have continued alone, so a
    /// leader that is alone holds back its decisions (<c>DatabaseDecider.RisksSplitBrain</c>).</summary>
    public bool HasWatched { get; init; }

    /// <summary>Nodes of the database without which an operator has recovered the cluster, and that have not
    /// returned.</summary>
    public ImmutableSortedSet<NodeId> Lost { get; init; } = ImmutableSortedSet<NodeId>.Empty;

    /// <summary>The nodes that the recovery has kept are up again. Only then does the leader choose the copy that
    /// continues without a lost primary.</summary>
    public bool IsRestUp { get; init; }

    /// <summary>How long the takeover has lasted, as far as this leader has seen.</summary>
    public TimeSpan TakeoverFor { get; init; }

    /// <summary>The synchronous list of these replicas. It demands more than one confirmation only if all have slots:
    /// otherwise one replica could count twice (<see cref="ReplicaName.HasSlot"/>).</summary>
    public SyncList ListOf(IEnumerable<string> copies)
    {
        var all = copies.ToArray();
        return SyncList.Of(all, all.All(ReplicaName.HasSlot) ? Needed : 1);
    }

    public ReplicaReport? Of(NodeId node) => Copies.FirstOrDefault(c => c.Node == node)?.Report;

    /// <summary>The replication lag of a node in bytes, as of the last reports; null: it is unknown.</summary>
    public long? Behind(DatabaseState database, NodeId node) =>
        Of(database.Last.Node) is { WasUnmanaged: false } last
        && last.Copy == database.Last.Copy
        && Of(node) is { } replica
        && replica.End.Timeline == last.End.Timeline
            ? Math.Max(0, last.End.Position - replica.End.Position)
            : null;

    /// <summary>A clause about the user slots that a takeover loses, for the end of an event's reason; empty: there are
    /// none.</summary>
    public static string LostSlotsClause(ReplicaReport? primary) =>
        primary is { UserSlots: [_, ..] slots } ? $"; another primary will not have the replication slots {slots}" : "";

    /// <summary>The nodes that still receive WAL from the last primary, although its node is down.</summary>
    public NodeId[] StillStreaming(DatabaseState database) =>
        database.AwaitsPrimary || Up.Contains(database.Last.Node)
            ? []
            :
            [
                .. Copies
                    .Where(c => IsUp(c) && c.Report.ReachesLostPrimary && c.Report.Entry == database.Last.At)
                    .Select(c => c.Node),
            ];

    public bool IsUp(ReportedReplica replica) => Up.Contains(replica.Node);

    /// <summary>Whether a takeover can end without an operator: the nodes that are up have every acknowledged commit.
    /// A server that fails to start does not count, because its data may be damaged for good.</summary>
    public bool HasAllCommits(DatabaseState database) =>
        Succession.CoversAllCommits(database, Copies.Where(c => IsUp(c) && !c.Report.FailsToStart));

    /// <summary>The nodes that are up, and whose server fails to start.</summary>
    public NodeId[] FailingToStart => [.. Copies.Where(c => IsUp(c) && c.Report.FailsToStart).Select(c => c.Node)];

    /// <summary>Whether the replica may be synchronous: its node is up, and neither parting nor remote.</summary>
    public bool MayBeSynchronous(ReportedReplica replica) =>
        IsUp(replica) && !Parting.Contains(replica.Node) && !Remote.Contains(replica.Node);

    /// <summary>Whether the replica is fit to become the primary now, if it has all commits.</summary>
    public bool IsFitForPrimary(ReportedReplica replica) =>
        IsUp(replica) && !replica.Report.IsUnable && !replica.IsSetBack;

    /// <summary>Whether the replica is not promoted because it is remote (rule 5). The last primary and its successors
    /// are exempt, because they may be the only ones with all commits. A remote replica is a successor if it was
    /// synchronous before, or if an operator has chosen it.</summary>
    public bool IsBarredAsRemote(DatabaseState database, ReportedReplica replica) =>
        Remote.Contains(replica.Node)
        && replica.Report.Copy != database.Last.Copy
        && !database.Successors.Copies.Contains(replica.Report.Copy)
        && !database.EarlySuccessors.Copies.Contains(replica.Report.Copy);

    /// <summary>The report of the last primary if it serves clients and has read of its promotion; null: it does
    /// not.</summary>
    public ReplicaReport? Serving(DatabaseState database)
    {
        var last = database.Last;
        return
            !database.AwaitsPrimary
            && Up.Contains(last.Node)
            && Of(last.Node) is { Role: ReplicaRole.Primary } report
            && report.Copy == last.Copy
            && report.Used == last.At
            ? report
            : null;
    }
}

/// <summary>A node's newest report about its replica.</summary>
public sealed record ReportedReplica(NodeId Node, ReplicaReport Report)
{
    /// <summary>The node has been silent for half of D, and may be dead. If it is the primary, replicas that have lost
    /// their stream stay synchronous, so that they can still take over.</summary>
    public bool IsOverdue { get; init; }

    /// <summary>This is the last primary, and it has lost flushed WAL. It is not promoted, and its WAL position proves
    /// nothing about acknowledged commits (rule 11).</summary>
    public bool IsSetBack { get; init; }
}
