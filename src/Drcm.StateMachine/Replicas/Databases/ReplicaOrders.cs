using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases;

/// <summary>Derives what a node's database server has to do (follow, detach, promote, serve, switch over or stop) from
/// the replicated state. Pure: the same state and report give the same order.</summary>
/// <remarks>Each node's control loop calls it, so the leader steers servers only through the cluster log. <c>Last</c>
/// is the newest promotion, which allows one start as a primary. <c>Copy</c> names a node's data, and <c>List</c> the
/// synchronous replicas. To detach is to end replication for a failover. The numbered rules are in
/// docs/internals/postgres.md.</remarks>
public static class ReplicaOrders
{
    /// <param name="database">Null: cm.cfg no longer has it. While a new database is configured and the log has no
    /// record of it yet, nothing is ordered: its PostgreSQL may be in use.</param>
    /// <param name="report">The node's present report about its replica.</param>
    public static ReplicaOrder Of(DatabaseState? database, NodeId self, ReplicaReport report) =>
        database is null
            ? new StopManaging(LogIndex.None)
            : OrderOf(database, self, report) with
            {
                Loss = database.Loss,
                History = database.Promotions,
                IsInDoubt = database.IsInDoubt,
                Chosen = database.IsLossAccepted ? database.Successors.Copies.FirstOrDefault() : null,
            };

    private static ReplicaOrder OrderOf(DatabaseState database, NodeId self, ReplicaReport report)
    {
        if (database.IsStopped)
            return new StayStopped(database.Last.At);
        if (database.AwaitsPrimary)
            return new DetachReplica(database.TakeoverAt);
        var last = database.Last;
        if (last.Node != self)
            return new Follow(last.At, last.Node);
        // A restored backup has another name, and must not use the promotion of the copy that it replaces (rule 7).
        if (last.Copy != report.Copy)
            return new DetachReplica(last.At);
        // This node has not started as a primary under the newest promotion yet.
        if (report.Used != last.At)
            return new Promote(last.At, database.List);
        // After a crash, the primary waits for a new promotion (rule 1).
        if (report.Role is not (ReplicaRole.Primary or ReplicaRole.Promoting))
            return new DetachReplica(last.At);
        return database.Move is { } move
            ? new DemoteForSwitchover(move.At, move.Copy)
            : new Serve(database.ListAt, database.List);
    }
}
