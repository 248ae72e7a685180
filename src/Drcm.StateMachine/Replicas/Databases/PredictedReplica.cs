using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases;

/// <summary>Predicts a replica's reports, for forecasts. The predicted replica obeys each order at once, and has all
/// commits unless its base backup is still running.</summary>
/// <remarks>A forecast, as for <c>--dry-run</c>, runs the leader's decisions without touching a server. An order is the
/// role that the cluster log assigns to a server. <c>IsSilent</c> means that replication has stopped for a takeover,
/// <c>Copied</c> is the progress of a base backup, and <c>Last</c> is the newest promotion.</remarks>
public static class PredictedReplica
{
    /// <summary>A WAL position beyond every real one.</summary>
    private const long AllWal = long.MaxValue / 2;

    /// <summary>Like <see cref="After"/>, for a report of a running cluster: the primary and the target of a switchover
    /// count as having all WAL. A switchover waits for that, whatever lag the target last reported. The primary's last
    /// report may be older than those of its replicas.</summary>
    public static ReplicaReport AfterCatchingUp(ReplicaReport report, DatabaseState? database, NodeId node)
    {
        var after = After(report, database, node);
        var hasAllWal = database?.Move?.Node == node || (!report.IsSilent && database?.Last.Copy == report.Copy);
        if (!after.IsSilent || !hasAllWal)
            return after;
        var end = EndAfterPromotion(after.End, database!.Last.From);
        return EndingAt(after, end with { Position = Math.Max(after.End.Position, AllWal) });
    }

    /// <summary>The report of the replica after it has carried out its order.</summary>
    /// <param name="report">Its last report.</param>
    public static ReplicaReport After(ReplicaReport report, DatabaseState? database, NodeId node)
    {
        var order = ReplicaOrders.Of(database, node, report);
        if (order is Promote)
            return After(report with { Used = order.Entry, Role = ReplicaRole.Primary }, database, node);
        if (order is DemoteForSwitchover)
            return After(report with { Role = ReplicaRole.Standby }, database, node);
        report = report with
        {
            Entry = order.Entry,
            Role = order switch
            {
                Serve => ReplicaRole.Primary,
                StayStopped => ReplicaRole.Down,
                _ => ReplicaRole.Standby,
            },
            IsSilent = order is DetachReplica && report.Copied is null,
            Receipt =
                report.Copied is not null ? StreamState.Lost
                : order is Follow ? StreamState.Streaming
                : StreamState.Waiting,
            IsInForce = order is Serve,
            IsHandingOver = false,
            WasUnmanaged = report.WasUnmanaged && order is not (Serve or Follow),
            IsArchiveBehind = report.IsArchiveBehind && order is Serve,
            Flushed = order is Serve serve ? [.. serve.List.Members] : [],
        };
        return order is Serve or Follow ? EndingAt(report, EndAfterPromotion(report.End, database!.Last.From)) : report;
    }

    /// <summary>The replica keeps the backlog that it has reported.</summary>
    private static ReplicaReport EndingAt(ReplicaReport report, WalEnd end) =>
        report with
        {
            End = end,
            Replayed = report.Replayed == 0 ? 0 : end.Position - report.Unreplayed,
        };

    /// <summary>The end of the WAL after a promotion, which begins a new timeline.</summary>
    private static WalEnd EndAfterPromotion(WalEnd end, WalEnd fork) =>
        end.Timeline > fork.Timeline ? end : fork with { Timeline = fork.Timeline + 1 };
}
