using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases;

/// <summary>The moment of a switchover in which the former primary has stopped, and its node still has the floating
/// address. Clients are refused at once there; without a host for the address, each would wait a second. The server
/// gets no order meanwhile, because as a replica it would accept these clients.</summary>
/// <remarks>The leader leaves the group on a node that reports <see cref="ReplicaReport.IsHandingOver"/>, until the
/// next primary serves. Both sides only delay steps, so no safety rule depends on this class.</remarks>
public sealed class Handover
{
    /// <summary>The longest wait. After it, the takeover may need the answer of the former primary.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(1);

    /// <summary>The time within which even a busy leader has revoked the database's resource.</summary>
    private static readonly TimeSpan RevokeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The promotion of the primary that has stopped for the switchover.</summary>
    private Promotion? _ended;
    private TimeSpan? _stoppedAt;

    /// <summary>The server stays stopped, and the address stays on this node.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>The primary has just stopped for a switchover, and the leader is about to revoke the database's
    /// resource. Meanwhile the resource's probe reports it as active, so that the stop is no failure.</summary>
    public bool IsRecent { get; private set; }

    /// <summary>Whether the log has ordered a switchover away from this node's primary. A node that has other data than
    /// at its promotion has no primary to hand over.</summary>
    /// <param name="report">Null: there is none yet.</param>
    public static bool IsOrdered(DatabaseState? database, NodeId self, ReplicaReport? report) =>
        database is { Move: { } move, Last: var last }
        && last.Node == self
        && move.Node != self
        && (report is null || report.Copy == last.Copy);

    /// <summary>Takes the newest state of the log and of the server.</summary>
    /// <param name="isResourceStarted">The node has not stopped the database's resource.</param>
    /// <param name="isMaintained">In a maintenance, the leader revokes nothing.</param>
    public void See(
        DatabaseState? database,
        ReplicaReport report,
        bool isResourceStarted,
        bool isMaintained,
        TimeSpan now
    )
    {
        ArgumentNullException.ThrowIfNull(report);
        if (
            database is { Move: { } move, Last: var last }
            && move.Node != last.Node
            && (report.Role, report.Used) == (ReplicaRole.Down, last.At)
            && _ended != last
        )
            (_ended, _stoppedAt) = (last, now);
        if (!isResourceStarted || isMaintained)
            _stoppedAt = null;
        IsRecent = now - _stoppedAt < RevokeTimeout;
        IsWaiting = now - _stoppedAt < WaitMax && database is not null && AdvancesWithoutServer(database);
    }

    /// <summary>Whether the switchover can continue while this server stays stopped. It cannot if the next primary has
    /// the closed list of synchronous replicas: all commits then wait for this server to return.</summary>
    private bool AdvancesWithoutServer(DatabaseState database) =>
        database.Last == _ended
            ? database.Move is not null
            : !database.AwaitsPrimary && database.List != SyncList.Closed;
}
