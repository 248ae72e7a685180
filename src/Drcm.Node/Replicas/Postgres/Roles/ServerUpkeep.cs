using Drcm.Node.Host.Scripts;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Restores;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>The periodic work on a PostgreSQL server that has reached the role that the cluster log orders
/// (<c>Serve</c> as the primary, or <c>Follow</c> one): maintains access rules, replication slots and the WAL archive,
/// compares a replica with its primary, and finds problems. Others may change settings, roles, files and keys at any
/// time. Without these checks, the damage might show only at the next failover.</summary>
internal sealed class ServerUpkeep(ReplicaContext context, MaintenanceHold maintenance)
{
    /// <summary>Interval between comparisons, each of which opens a session on the primary.</summary>
    private static readonly TimeSpan CompareInterval = TimeSpan.FromSeconds(30);

    private readonly DatabaseSettings _settings = new(context.Files, context.Nodes, context.Settings, context.Tls);
    private readonly ReplicaComparison _comparison = new(context);
    private readonly ReplicaSlots _replicaSlots = new();
    private readonly UnappliedCommits _unapplied = new(context);
    private readonly MountOrder _mounts = new(context.Files, ControlGroups.Unit, words =>
        DistributionUnit.TellSystemdAsync(context, words, "a shutdown may unmount its disk too early")
    );
    private (
        long At,
        bool IsPrimary,
        ReplicaSettings Own,
        ReplicaSettings? OfPrimary,
        TlsRequirement? Tls
    )? _lastComparison;
    private string? _loginProblem;
    private (string? Password, string Verifier) _nodeLogin = (null, "");
    private (int Reloads, string? LoadedAt, LogIndex? Entry) _comparisonInputs;
    private bool _isUnitMasked;

    public WalArchive Archive { get; } = new(context);

    public BackupWatch Backups { get; } = new(context);

    public SettingsRollout SettingsRollout { get; } = new(context, maintenance);

    /// <summary>The value for <see cref="ReplicaReport.Settings"/>; null: there is nothing to report.</summary>
    public ReplicaSettings? Settings { get; private set; }

    public DataRemoval Removal { get; } = new();

    /// <summary>A replica: its test of the data directory's disk.</summary>
    public WriteWait TestWrite { get; } = new(context.Time);

    /// <summary>A replica: what clients of the primary would miss here, with the remedy; null: nothing is
    /// known.</summary>
    public string? DifferenceFromPrimary { get; private set; }

    /// <summary>A replica: the newest report of its primary; null: none is known.</summary>
    public ReplicaReport? Primary { get; private set; }

    /// <summary>The effects of all problems that the last check has found, from which the report to the leader takes
    /// its flags. They include a refusal of TLS whose text another problem hides.</summary>
    public ProblemEffects Effects
    {
        get => _comparison.IsTlsRefused ? field | ProblemEffects.RefusesReplicas : field;
        private set;
    }

    public UserSlots Slots { get; } = new(context);

    /// <summary>Follows changes of the nodes, and of the administrator's <c>pg_hba.conf</c>.</summary>
    /// <returns>Why the former lines stay in force; null: they do not.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public async Task<string?> UpdateAccessRulesAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        var (hasChanged, why) = (false, default(string));
        _ = BestEffort.Do(() => hasChanged = _settings.WriteIncluded(), reason => why = reason);
        if (hasChanged)
            await DatabaseSettings.ReloadAsync(session, cancellationToken);
        return why is null ? null : $"changes of pg_hba.conf have no effect: {why.TrimEnd('.')}";
    }

    /// <summary>Makes sure that the primary has the role with which the other nodes log in.</summary>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    public async Task EnsureNodeRoleAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        if (!context.Nodes().IsEmpty)
            await NodeRole.EnsureAsync(session, NodeVerifier(), cancellationToken);
    }

    /// <summary>The verifier of the nodes' password. It is slow to compute by design, so it is cached.</summary>
    private string NodeVerifier()
    {
        var password = context.Addresses(context.Self).Password;
        if (_nodeLogin.Password != password)
            _nodeLogin = (password, NodeRole.VerifierOf(password));
        return _nodeLogin.Verifier;
    }

    /// <returns>What has to be corrected, each with its remedy.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public async Task<ReplicaProblem[]> RunAsync(
        ReplicaOrder order,
        DatabaseSession session,
        CancellationToken cancellationToken
    )
    {
        if (order is Serve serve)
        {
            await EnsureNodeRoleAsync(session, cancellationToken);
            await Slots.ServeAsync(serve.List, session, cancellationToken);
            await KeepSlotsAsync(serve.List, session, cancellationToken);
            await Archive.ServeAsync(serve, session, cancellationToken);
            if (Backups.IsDue && await session.OneAsync("show archive_command", cancellationToken) is { } command)
                Backups.Begin(command, cancellationToken);
        }
        // The followed primary is the one that has used the promotion at the order's log index.
        Primary =
            order is Follow
                ? (await context.ReplicaReports().WaitAsync(cancellationToken)).FirstOrDefault(report =>
                    report.Role == ReplicaRole.Primary && report.Used == order.Entry
                )
                : null;
        if (order is Follow follow)
        {
            await Archive.FollowAsync(order, cancellationToken);
            await Slots.FollowAsync(context.Addresses(follow.Primary), session, cancellationToken);
        }
        if (order is Serve or Follow)
        {
            await CompareAsync(order, session, cancellationToken);
            var differing = ReplicaSettings.ListOf(order is Follow ? _comparison.Differing : []);
            var settings = SettingsRollout.Report with { Differing = differing };
            Settings = settings == ReplicaSettings.None ? null : settings;
            await MaskUnitAsync(cancellationToken);
            await _mounts.FollowAsync();
        }
        var problems = await FindProblemsAsync(order, session, cancellationToken);
        Effects = problems.AllEffects();
        return problems;
    }

    private async Task<ReplicaProblem[]> FindProblemsAsync(
        ReplicaOrder order,
        DatabaseSession session,
        CancellationToken cancellationToken
    )
    {
        var nodes = context.Nodes();
        // A replica of a hung primary has nothing to write, and would not notice that its own disk hangs too.
        var flushes = Primary is { IsLate: true };
        var unwritable = order is Follow ? TestWrite.Measure(() => _settings.WhyNotWritable(flushes)) : null;
        var address = nodes.IsEmpty ? null : context.Addresses(context.Self).Host;
        ReplicaProblem[] settingProblems =
        [
            .. await SettingFaults.FindAsync(session, address, nodes.Length, cancellationToken),
            .. await SettingFaults.OfCommitsAsync(session, cancellationToken),
        ];
        return
        [
            .. ReplicaProblem.IfAny(ProblemEffects.IgnoresReloads, unwritable),
            .. AsProblems([SettingsRollout.Fault]),
            .. AsProblems([Slots.Problem]),
            .. AsProblems([new ServerFolders(context.Files).WhyNoLog()]),
            .. AsProblems([await TlsFiles.FindAsync(session, cancellationToken)]),
            .. settingProblems,
            .. AsProblems([.. await UnusedSlots.FindAsync(session, cancellationToken)]),
            .. AsProblems([_loginProblem]),
            .. order is Serve ? await FindProblemsOfPrimaryAsync(session, cancellationToken) : [],
        ];
    }

    private static IEnumerable<ReplicaProblem> AsProblems(string?[] texts) =>
        texts.SelectMany(text => ReplicaProblem.IfAny(ProblemEffects.None, text));

    /// <summary>Sets restored data aside that nobody has asked for.</summary>
    public Task SetAsideUnusedRestoresAsync(CancellationToken cancellationToken) =>
        Removal.Ended.IsCompleted && !maintenance.IsOn
            ? Removal.RunAsync(() => KeptData.SetAsideOverdue(context, context.Time.GetUtcNow()), cancellationToken)
            : Task.CompletedTask;

    /// <summary>Removes unused slots, and creates the replicas' slots while the synchronous list has only a
    /// placeholder, so that all commits wait. These commits may take all sessions, and a replica could not create its
    /// slot then.</summary>
    private async Task KeepSlotsAsync(SyncList list, DatabaseSession session, CancellationToken cancellationToken)
    {
        if (list == SyncList.Closed)
        {
            var reports = await context.ReplicaReports().WaitAsync(cancellationToken);
            var replicas = reports
                .Where(report => report.Role != ReplicaRole.Primary)
                .Select(report => report.Copy)
                .Where(ReplicaName.HasSlot);
            list = SyncList.Of(replicas, 1);
            foreach (var copy in list.Copies)
                await ReplicaSlots.KeepAsync(session, ReplicaSlots.Of(copy), cancellationToken);
        }
        await _replicaSlots.RemoveUnusedAsync(session, list, cancellationToken);
    }

    private async Task<ReplicaProblem[]> FindProblemsOfPrimaryAsync(
        DatabaseSession session,
        CancellationToken cancellationToken
    ) =>
        [
            .. AsProblems([.. UnreadableFiles.Find(context.Files)]),
            .. AsProblems([
                await SettingFaults.OfPortAsync(session, context.Database, context.Files.Port, cancellationToken),
            ]),
            .. AsProblems([await _unapplied.FindAsync(session, cancellationToken)]),
        ];

    /// <summary>Masks the distribution's systemd unit, once. A server that was stopped when the database began has not
    /// revealed its unit.</summary>
    private async Task MaskUnitAsync(CancellationToken cancellationToken)
    {
        if (_isUnitMasked || maintenance.IsOn || context.Unit is not { } unit)
            return;
        await DistributionUnit.MaskAsync(context, unit, cancellationToken);
        _isUnitMasked = true;
    }

    /// <summary>Compares a replica with its primary, or checks that a primary lets clients in. The result is reused for
    /// <see cref="CompareInterval"/>, unless settings or roles change.</summary>
    private async Task CompareAsync(ReplicaOrder order, DatabaseSession session, CancellationToken cancellationToken)
    {
        // Results from the server's other role no longer apply.
        if (_lastComparison?.IsPrimary != (order is Serve))
            (_lastComparison, DifferenceFromPrimary, _loginProblem) = (null, null, null);
        // A reload may have brought another certificate, and a promotion another primary.
        var loadedAt = await session.OneAsync("select pg_conf_load_time()::text", cancellationToken);
        var inputs = (SettingsRollout.Reloads, loadedAt, (order as Follow)?.Entry);
        if (_comparisonInputs != inputs && _lastComparison is { } former)
            _lastComparison = former with { At = 0 };
        _comparisonInputs = inputs;
        var (localSettings, primarySettings) = (SettingsRollout.Report, Primary?.Settings);
        // Replica and primary get new lines of cm.cfg one after the other.
        var primaryOrNone = primarySettings ?? ReplicaSettings.None;
        var isRolloutUnderWay =
            Primary is not null
            && localSettings.Used != primaryOrNone.Used
            && (localSettings.Refused, primaryOrNone.Refused) is ("", "");
        if (isRolloutUnderWay)
            return;
        var isFresh =
            _lastComparison is { } last
            && (last.Own, last.OfPrimary, last.Tls) == (localSettings, primarySettings, context.Tls())
            && context.Time.GetElapsedTime(last.At) < CompareInterval;
        if (isFresh || Postmaster.Of(context.Files) is not { } server)
            return;
        _lastComparison = (context.Time.GetTimestamp(), order is Serve, localSettings, primarySettings, context.Tls());
        using var timeout = new CancellationTokenSource(context.LostAfter, context.Time);
        using var timeLimit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            if (order is Follow follow)
                DifferenceFromPrimary = await _comparison.WhyNotAlikeAsync(
                    server,
                    session,
                    context.Addresses(follow.Primary),
                    timeLimit.Token
                );
            else
                _loginProblem = await _comparison.WhyClosedAsync(server, session, timeLimit.Token);
        }
        catch (Exception e)
            when (e is DatabaseException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            // The primary is busy, or runs an earlier release. The last result stays.
        }
    }
}
