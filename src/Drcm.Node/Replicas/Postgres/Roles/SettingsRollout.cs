using Drcm.Node.Host.Clock;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Decides when the server of this node gets new PostgreSQL settings from cm.cfg: one replica first, and the
/// others when it reports that they work. Each server tries them itself, so two that begin at once do no
/// harm.</summary>
/// <remarks>The lines are the settings and <c>pg_hba.conf</c> rules in cm.cfg; a digest identifies one version of them.
/// A trial reloads the server with them and opens a new session; if that works, they are accepted. A limit is a setting
/// such as <c>max_connections</c>, for which a replica needs at least its primary's value. The order <c>Serve</c> means
/// that this server is the primary.</remarks>
internal sealed class SettingsRollout(ReplicaContext context, MaintenanceHold maintenance)
{
    /// <summary>How long a replica waits for each replica whose name sorts before its own, which may hang or be in
    /// maintenance.</summary>
    private static readonly TimeSpan TurnLength = TimeSpan.FromSeconds(10);

    /// <summary>Lists the settings that wait for a restart, and whether each lowers a limit. A limit that drcm has
    /// raised on the command line is not marked as pending. A setting that was added and removed again stays
    /// marked.</summary>
    private static readonly string PendingRestartQuery = $"""
        select name, wanted < setting::numeric from (
          select s.name, s.setting, case when coalesce(f.setting, boot_val) ~ '^[0-9]+$'
            then coalesce(f.setting, boot_val)::numeric end as wanted
          from pg_settings s left join (
            select distinct on (1) lower(name) as name, setting from pg_file_settings order by 1, seqno desc) f
            using (name)
          where s.name in {ServerLimits.Names}) l
        where wanted <> setting::numeric
        union all
        select name, false from pg_settings where pending_restart and name not in {ServerLimits.Names}
          and (source <> 'default' or lower(name) in (select lower(name) from pg_file_settings))
        order by 1
        """;

    private readonly SettingsTrial _trial = new(context);
    private (string Digest, TimeSpan Since) _wanted = ("", default);
    private volatile TaskCompletionSource<string?>? _reloadRequest;

    /// <summary>The state of this server's settings, as far as it is known without the primary.</summary>
    public ReplicaSettings Report { get; private set; } = ReplicaSettings.None;

    /// <summary>Why the server lacks the lines of cm.cfg, with the remedy; null: it has them, or gets them
    /// soon.</summary>
    public string? Fault { get; private set; }

    /// <summary>At the next <see cref="ApplyIfDueAsync"/>, the server tries the lines of cm.cfg with its other files,
    /// even if no other server has, or if they have failed before.</summary>
    /// <returns>Why they have failed; null: the server uses them.</returns>
    public Task<string?> ReloadAsync() =>
        (_reloadRequest ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>How often an operator has had the server read its files. After each time, <c>ServerUpkeep</c> repeats
    /// its comparison with the primary at once.</summary>
    public int Reloads { get; private set; }

    /// <summary>Gives a new replica the lines of cm.cfg without a trial if another server uses them, so that it needs
    /// no restart for them.</summary>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public async Task AdoptProvenSettingsAsync(CancellationToken cancellationToken)
    {
        var (settingsFile, wanted) = (context.Settings, context.WantedSettings());
        if (
            settingsFile.Accepted != SharedSettings.None
            || wanted == SharedSettings.None
            || settingsFile.Refused is not null
        )
            return;
        if ((await ReportsOfOthersAsync(cancellationToken)).Any(c => c.Settings?.Used == wanted.Digest))
            settingsFile.Kept = settingsFile.Kept with { Accepted = wanted };
    }

    /// <summary>Tries new lines if it is this server's turn or an operator has asked, and updates the report.</summary>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public async Task ApplyIfDueAsync(ReplicaOrder order, DatabaseSession session, CancellationToken cancellationToken)
    {
        // The request is read first, so that the lines are not older than it.
        var (reloadRequest, settingsFile, wanted) = (_reloadRequest, context.Settings, context.WantedSettings());
        if (wanted.Digest != _wanted.Digest)
            _wanted = (wanted.Digest, MonotonicClock.Now);
        if (settingsFile.Refused?.Digest != wanted.Digest)
            settingsFile.Refused = null;
        var others = wanted == settingsFile.Accepted ? [] : await ReportsOfOthersAsync(cancellationToken);
        RefusedSettings? refused = null;
        if (
            !maintenance.IsOn
            && (reloadRequest is not null || (wanted != settingsFile.Accepted && IsTurnToTry(order, others)))
        )
        {
            refused = await _trial.RunAsync(wanted, session, cancellationToken);
            // If lines that were already accepted fail, the fault is in the administrator's own files.
            settingsFile.Refused = wanted == settingsFile.Accepted ? null : refused;
        }
        await UpdateReportAsync(session, cancellationToken);
        var lacksReplicaForTrial =
            wanted != settingsFile.Accepted && order is Serve && !others.Any(IsStreamingReplica) && !maintenance.IsOn;
        Fault =
            settingsFile.Refused is { } refusal
                ? "it keeps its former settings; correct cm.cfg, or the host and run drcm postgres reload: "
                    + $"{refusal.Why}"
            : lacksReplicaForTrial
                ? "no replica can try the settings of cm.cfg; drcm postgres reload tries them on the primary"
            : null;
        if (reloadRequest is null)
            return;
        _reloadRequest = null;
        Reloads++;
        reloadRequest.SetResult(maintenance.IsOn ? "it is in maintenance" : refused?.Why);
    }

    private static bool IsStreamingReplica(ReplicaReport report) =>
        report is { Role: ReplicaRole.Standby, Receipt: StreamState.Streaming };

    /// <summary>Whether this server may try the new lines now: another server uses them, or this one is the first to
    /// try. A primary goes first only if it is the only node.</summary>
    private bool IsTurnToTry(ReplicaOrder order, ReplicaReport[] others)
    {
        var (digest, now) = (_wanted.Digest, MonotonicClock.Now);
        if (context.Settings.Refused is { } refused)
            return now >= refused.RetryAt;
        var settingsOfOthers = others
            .Where(c => c.Role != ReplicaRole.Down)
            .Select(c => c.Settings ?? ReplicaSettings.None)
            .ToArray();
        if (digest.Length > 0 && settingsOfOthers.Any(s => s.Refused == digest))
            return false;
        if (settingsOfOthers.Any(s => s.Used == digest))
            return true;
        if (order is Serve)
            return context.IsOnlyReplica();
        // Nobody has tried the lines yet. The replicas take turns in the order of their names. A server that answers
        // late reports no stream for a moment, and keeps its turn.
        var replicasAhead = others.Count(c =>
            c is { Role: ReplicaRole.Standby, Receipt: not StreamState.Lost }
            && string.CompareOrdinal(c.Copy, context.StateFile.Stored.Name) < 0
        );
        return now - _wanted.Since >= replicasAhead * TurnLength;
    }

    private async Task UpdateReportAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        var settingsFile = context.Settings;
        var pending = await session.AskAsync(PendingRestartQuery, cancellationToken);
        string[] names = [.. pending.Select(row => row[0]!)];
        if (await session.OneAsync(SettingsTrial.DigestInUse, cancellationToken) == settingsFile.Accepted.Digest)
        {
            // The server works with these lines, so they become the fallbacks for a later start that fails.
            var kept = settingsFile.Kept;
            settingsFile.Kept = kept with
            {
                Loaded = kept.Accepted.With(kept.Loaded, names),
                Started = settingsFile.AtLastStart ?? kept.Started,
            };
        }
        Report = new ReplicaSettings(
            settingsFile.Accepted.Digest,
            settingsFile.Refused?.Digest ?? "",
            ReplicaSettings.ListOf(names),
            Differing: "",
            HasLowerLimit: pending.Exists(row => row[1] == "t")
        );
    }

    private async Task<ReplicaReport[]> ReportsOfOthersAsync(CancellationToken cancellationToken) =>
        [
            .. (await context.ReplicaReports().WaitAsync(cancellationToken)).Where(c =>
                c.Copy != context.StateFile.Stored.Name
            ),
        ];
}
