using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Resumes a replica's paused WAL replay and removes an apply delay, except in maintenance. Such a replica
/// still confirms commits. But a takeover would first have to replay them all, and the replica connects to no new
/// primary.</summary>
internal sealed class ReplayHolds(ReplicaContext context, MaintenanceHold maintenance)
{
    public const string Delay = "recovery_min_apply_delay";

    /// <summary>Asks whether the replay is paused, and whether it is delayed. drcm's file overrides a delay in all
    /// files but that of <c>ALTER SYSTEM</c>.</summary>
    private static readonly string PauseAndDelayQuery = $"""
        select pg_is_wal_replay_paused(),
          exists (select from pg_settings where name = '{Delay}' and setting <> '0' and {OverridingSettings.Condition})
        where pg_is_in_recovery()
        """;

    /// <summary>The pause or delay that stays because of maintenance, as a clause; null: none.</summary>
    public string? LeftForMaintenance { get; private set; }

    /// <summary>Ends the pause and the delay. The server must have no recovery target: resuming at that target would
    /// promote it.</summary>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public async Task EndAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        var (isPaused, isDelayed) = await session.AskAsync(PauseAndDelayQuery, cancellationToken)
            is [[var paused, var delayed]]
            ? (paused == "t", delayed == "t")
            : (false, false);
        var staysForMaintenance = maintenance.IsOn && (isPaused || isDelayed);
        LeftForMaintenance = staysForMaintenance
            ? $"its replay is {(isPaused ? "paused" : "delayed")} until " + "the maintenance ends"
            : null;
        if (staysForMaintenance)
            return;
        if (isPaused)
        {
            _ = await session.AskAsync("select pg_wal_replay_resume()", cancellationToken);
            context.Notice(
                $"{context.Database}: the replay was paused, and continues; drcm allows a pause in maintenance"
            );
        }
        if (isDelayed)
        {
            _ = await session.AskAsync($"alter system reset {Delay}", cancellationToken);
            await DatabaseSettings.ReloadAsync(session, cancellationToken);
            context.Notice($"{context.Database}: removed from postgresql.auto.conf, because drcm decides it: {Delay}");
        }
    }
}
