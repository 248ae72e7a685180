using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Finds out whether the primary of a replica still runs, although the cluster has declared its node down.
/// While it runs, the leader refuses <c>drcm postgres accept-loss</c>, a forced failover that could leave two
/// primaries. The stream does not show that: a receiver notices a lost host only after
/// <c>wal_receiver_timeout</c>.</summary>
internal sealed class LostPrimary(ReplicaContext context)
{
    /// <summary>Interval between probes, each of which opens a session on the primary.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(1);

    private Task<bool>? _probe;
    private long _probedAt;
    private bool _hasAnswered;

    /// <summary>At the last call, the log had the primary's node as down, and the primary had not answered. The
    /// replication lag then does not rely on the receiver's last known end of the primary's WAL.</summary>
    public bool IsUnreachable => _probe is not null && !_hasAnswered;

    /// <summary>Returns the result of the last probe without waiting, and starts the next probe if it is due.</summary>
    /// <returns>Whether the primary answers although its node is down
    /// (<see cref="ReplicaReport.ReachesLostPrimary"/>).</returns>
    public bool IsReached(ReplicaOrder? order, OrderProgress progress, ServerFacts? facts)
    {
        var streamsFromDownNode =
            order is Follow follow && facts is { IsStreaming: true } && context.IsDown(follow.Primary);
        if (!streamsFromDownNode || progress.FollowedPrimary is not PrimaryAddress primary)
        {
            (_probe, _hasAnswered) = (null, false);
            return false;
        }
#pragma warning disable VSTHRD002 // The task is complete.
        if (_probe is { IsCompletedSuccessfully: true } done)
            _hasAnswered = done.Result;
#pragma warning restore VSTHRD002
        if (_probe is null || (_probe.IsCompleted && context.Time.GetElapsedTime(_probedAt) >= ProbeInterval))
            (_probe, _probedAt) = (AnswersAsync(primary), context.Time.GetTimestamp());
        return _hasAnswered;
    }

    /// <summary>Whether the primary answers a login before its timeout. A refusal is an answer, too.</summary>
    private async Task<bool> AnswersAsync(PrimaryAddress primary)
    {
        try
        {
            await using var session = await DatabaseSession.OpenAsync(
                primary,
                context.Files.Owner,
                CancellationToken.None
            );
            return true;
        }
        catch (DatabaseException e)
        {
            return e.InnerException is Npgsql.PostgresException;
        }
    }
}
