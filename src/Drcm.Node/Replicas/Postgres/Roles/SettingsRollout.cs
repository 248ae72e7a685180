using Drcm.Node.Host.Clock;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Decides when the server of this node gets new lines of cm.cfg: one replica first, and the others when it
/// reports that they work. Each server tries them itself, so two that begin at once do no harm.</summary>
internal sealed class SettingsRollout(ReplicaContext context, MaintenanceHold hold)
{
    /// <summary>A replica waits so long for each one before it, which may hang or be in maintenance.</summary>
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(10);

    /// <summary>A limit that drcm has raised on the command line is not marked as pending. A setting that was
    /// added and removed again stays marked.</summary>
    private static readonly string PendingNames = $"""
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
    private volatile TaskCompletionSource<string?>? _reload;

    /// <summary>As far as it is known without the primary.</summary>
    public ReplicaSettings Report { get; private set; } = ReplicaSettings.None;

    /// <summary>Why the server lacks the lines of cm.cfg, with the remedy; null: it has them, or gets them
    /// soon.</summary>
    public string? Fault { get; private set; }

    /// <summary>At the next <see cref="KeepAsync"/>, the server tries the lines of cm.cfg with its other files, even if
    /// no other server has, or if they have failed before.</summary>
    /// <returns>Why they have failed; null: the server uses them.</returns>
    public Task<string?> ReloadAsync() => (_reload ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>How often an operator has had the server read its files.</summary>
    public int Reloads { get; private set; }

    /// <summary>A new copy starts with what the others use, so that it needs no restart for it.</summary>
    /// <exception cref="IOException">The disk refuses.</exception>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        var (memory, wanted) = (context.Settings, context.WantedSettings());
        if (memory.Accepted != SharedSettings.None || wanted == SharedSettings.None || memory.Refused is not null)
            return;
        if ((await OthersAsync(cancellationToken)).Any(c => c.Settings?.Used == wanted.Digest))
            memory.Kept = memory.Kept with { Accepted = wanted };
    }

    /// <exception cref="DatabaseException">The server does not answer.</exception>
    /// <exception cref="IOException">The disk refuses.</exception>
    public async Task KeepAsync(ReplicaOrder order, DatabaseSession session, CancellationToken cancellationToken)
    {
        var (memory, wanted, asked) = (context.Settings, context.WantedSettings(), _reload);
        if (wanted.Digest != _wanted.Digest)
            _wanted = (wanted.Digest, MonotonicClock.Now);
        if (memory.Refused?.Digest != wanted.Digest)
            memory.Refused = null;
        var others = wanted == memory.Accepted ? [] : await OthersAsync(cancellationToken);
        RefusedSettings? refused = null;
        if (!hold.IsOn && (asked is not null || (wanted != memory.Accepted && IsDue(order, others))))
        {
            refused = await _trial.RunAsync(wanted, session, cancellationToken);
            // Otherwise the administrator's own files have the fault.
            memory.Refused = wanted == memory.Accepted ? null : refused;
        }
        await SeeAsync(session, cancellationToken);
        Fault =
            memory.Refused is { } lasting
                ? "it keeps its former settings; correct cm.cfg, or the host and run drcm postgres reload: "
                    + $"{lasting.Why}"
            : wanted != memory.Accepted && order is Serve && !others.Any(IsReplica) && !hold.IsOn
                ? "no replica can try the settings of cm.cfg; drcm postgres reload tries them on the primary"
            : null;
        if (asked is null)
            return;
        _reload = null;
        Reloads++;
        asked.SetResult(hold.IsOn ? "it is in maintenance" : refused?.Why);
    }

    private static bool IsReplica(ReplicaReport copy) =>
        copy is { Role: ReplicaRole.Standby, Receipt: StreamState.Streaming };

    private bool IsDue(ReplicaOrder order, ReplicaReport[] others)
    {
        var (digest, now) = (_wanted.Digest, MonotonicClock.Now);
        if (context.Settings.Refused is { } refused)
            return now >= refused.RetryAt;
        var known = others
            .Where(c => c.Role != ReplicaRole.Down)
            .Select(c => c.Settings ?? ReplicaSettings.None)
            .ToArray();
        if (digest.Length > 0 && known.Any(s => s.Refused == digest))
            return false;
        if (known.Any(s => s.Used == digest))
            return true;
        if (order is Serve)
            return context.IsOnlyCopy();
        var before = others.Count(c => IsReplica(c) && string.CompareOrdinal(c.Copy, context.Memory.Stored.Name) < 0);
        return now - _wanted.Since >= before * Turn;
    }

    private async Task SeeAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        var memory = context.Settings;
        var pending = await session.AskAsync(PendingNames, cancellationToken);
        string[] names = [.. pending.Select(row => row[0]!)];
        if (await session.OneAsync(SettingsTrial.DigestInUse, cancellationToken) == memory.Accepted.Digest)
        {
            var kept = memory.Kept;
            memory.Kept = kept with
            {
                Loaded = kept.Accepted.With(kept.Loaded, names),
                Started = memory.OfStart ?? kept.Started,
            };
        }
        Report = new ReplicaSettings(
            memory.Accepted.Digest,
            memory.Refused?.Digest ?? "",
            ReplicaSettings.ListOf(names),
            Differing: "",
            HasLowerLimit: pending.Exists(row => row[1] == "t")
        );
    }

    private async Task<ReplicaReport[]> OthersAsync(CancellationToken cancellationToken) =>
        [
            .. (await context.ReplicaReports().WaitAsync(cancellationToken)).Where(c =>
                c.Copy != context.Memory.Stored.Name
            ),
        ];
}
