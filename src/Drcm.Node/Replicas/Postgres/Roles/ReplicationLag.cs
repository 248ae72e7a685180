using Drcm.Node.Host.Clock;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Measures how old a replica's data are: the time since the primary had WAL that is not replayed yet. The
/// status shows it, and checks of read addresses compare it with their limit.</summary>
internal sealed class ReplicationLag(ReplicaContext context, LostPrimary lostPrimary)
{
    /// <summary>Resolution of the lag. A finer one would only make each report differ from the last.</summary>
    private const long StepMs = 100;

    private readonly ReplayDelay _replayDelay = new();

    /// <summary>The last known report of a primary. It stays while the primary's daemon restarts.</summary>
    private ReplicaReport? _primaryReport;

    private bool _hasSampledReplica;

    /// <returns>Null: the lag is unknown.</returns>
    public long? MillisecondsOf(OrderProgress progress, ServerFacts replica) =>
        _replayDelay.At(MonotonicClock.Now, PrimaryEndOf(progress, replica), replica.Replayed) is { } delay
            ? (long)delay.TotalMilliseconds / StepMs * StepMs
            : null;

    /// <summary>The end of the primary's WAL, for the replication lag; null: unknown. The primary's own report counts
    /// too, because a WAL receiver keeps the last end that it has seen if it hangs, and for a minute if its primary is
    /// lost.</summary>
    private long? PrimaryEndOf(OrderProgress progress, ServerFacts replica)
    {
        var hasLostStream = progress.FollowedPrimary is not null && !replica.IsStreaming;
        if (replica.PrimaryEnd is not { } seenByReceiver || hasLostStream || lostPrimary.IsUnreachable)
            return null;
        return _primaryReport?.End is { } reported && reported.Timeline == replica.End.Timeline
            ? Math.Max(seenByReceiver, reported.Position)
            : seenByReceiver;
    }

    /// <summary>Updates the last known report of the primary. The first poll takes that of any primary, because it is
    /// not known yet which one the replica follows.</summary>
    /// <param name="followed">The report of the primary that the last periodic check has seen.</param>
    public async Task UpdatePrimaryReportAsync(ReplicaReport? followed, CancellationToken cancellationToken)
    {
        var reported = _hasSampledReplica ? [] : await context.ReplicaReports().WaitAsync(cancellationToken);
        _primaryReport = followed
            ?? reported.FirstOrDefault(report => report.Role == ReplicaRole.Primary)
            ?? _primaryReport;
        _hasSampledReplica = true;
    }
}
