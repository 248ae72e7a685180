using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Nodes;

/// <summary>What the daemon notices on its own host, apart from the results of actions. Reports go in through
/// <see cref="NodeCore.Notice"/>.</summary>
public sealed class OwnHost
{
    private readonly INodeEffects _effects;
    private readonly Reconciler _reconciler;
    private readonly OwnReadiness _readiness = new();
    private readonly OwnChecks _checks;
    private ImmutableArray<ReplicaReport> _databases = [];
    private ImmutableArray<UnfitReport> _unfitReplicas = [];
    private ImmutableArray<UnfitReport> _unfitDisks = [];

    internal OwnHost(NodeCoreOptions options, TimeSpan now, INodeEffects effects, Reconciler reconciler)
    {
        _effects = effects;
        _reconciler = reconciler;
        IsGuarded = options.IsGuarded;
        Mounts = new MountTable(options.LooksForMounts, reconciler);
        Links.See(now, options.Links);
        _checks = new OwnChecks(options.Self, options.Unfit);
        _unfitDisks = options.LooksForMounts ? NotSeen(options) : [];
    }

    /// <summary>Without a guard nothing exclusive is started. What runs is kept meanwhile; this daemon releases it at
    /// the end of the lease as always.</summary>
    internal bool IsGuarded { get; private set; }

    internal MountTable Mounts { get; }

    internal OwnLinks Links { get; } = new();

    internal ReportAges Ages { get; } = new();

    internal CrontabNotices Crontabs { get; } = new();

    /// <summary>What this host cannot serve at present.</summary>
    /// <param name="known">This node in the log.</param>
    internal ImmutableArray<UnfitReport> Unfit(ClusterState state, NodeState? known)
    {
        var all = _checks
            .Reports(state.Definition, state.Level)
            .AddRange(DatabaseReasons.ToSend(_unfitReplicas, known))
            .AddRange(_unfitDisks)
            .AddRange(_readiness.Reports(known, Runs));
        return all.Length <= UnfitReport.CountMax
            ? all
            : [.. all.OrderBy(u => HostFault.Of(u.What) is not null).Take(UnfitReport.CountMax)];
    }

    public void ChecksSeen(CheckResults results) => _checks.See(results);

    private bool Runs(string what) =>
        ResourceId.TryParse(what, out var resource) && _reconciler.Reports.Any(r => r.Slot.Resource == resource);

    internal ImmutableArray<ReplicaReport> DatabasesAt(TimeSpan now, ClusterState state)
    {
        var aged = Ages.Of(now, _databases, state.Definition, state.Level);
        return state.Level >= FeatureLevel.Fourth ? aged
            : state.Level < FeatureLevel.Third ? []
            : [.. aged.Select(replica => replica with { LacksTablespace = false })];
    }

    internal ImmutableArray<DiskReport> Disks { get; private set; } = [];

    internal ImmutableArray<CopyReport> Copies { get; private set; } = [];

    /// <summary>The present state of this host's copies of replicated directories.</summary>
    public void CopiesSeen(ImmutableArray<CopyReport> copies) => Copies = [.. copies.Take(CopyReport.CountMax)];

    internal string Gateways { get; private set; } = "";

    /// <summary>The addresses of the default gateways that this node of a pair would ask.</summary>
    public void GatewaysSeen(IEnumerable<string> addresses) =>
        Gateways = Words.Clip(string.Join(' ', new SortedSet<string>(addresses, StringComparer.Ordinal)));

    /// <summary>Another program has changed a resource that runs here.</summary>
    public void Disturbed(TimeSpan now, ResourceId resource) => _reconciler.LookAgain(now, resource);

    /// <summary>A process that a start or a monitor left running has ended.</summary>
    public void ProcessEnded(TimeSpan now, ResourceId resource) => _reconciler.ProcessEnded(now, resource);

    /// <summary>A guard has appeared or is gone.</summary>
    /// <param name="why">One sentence for the log.</param>
    public void GuardChanged(bool isGuarded, string why)
    {
        IsGuarded = isGuarded;
        _effects.Note(why);
    }

    /// <summary>Jobs of a crontab were missed, interrupted or caught up on.</summary>
    public void CrontabNoticed(CrontabReport report) => Crontabs.Add(report);

    /// <summary>The table of mounts was read.</summary>
    /// <param name="configuredAt">Index of the configuration whose exclusive file systems were looked for.</param>
    public void MountsSeen(TimeSpan now, LogIndex configuredAt, ImmutableArray<SeenMount> mounts) =>
        Mounts.See(now, configuredAt, mounts);

    /// <summary>systemd was asked for the units behind the services of cm.cfg.</summary>
    public void UnitsSeen(UnitNames units) => _reconciler.UnitsSeen(units);

    /// <summary>The present state of all interfaces for this node's floating addresses.</summary>
    public void LinksSeen(TimeSpan now, ImmutableArray<SeenLink> links) => Links.See(now, links);

    /// <summary>The kernel gate cannot be opened although the node has a lease, or it works again.</summary>
    public void GateSeen(TimeSpan now, bool isStuck) => Links.SeeGate(now, isStuck);

    /// <summary>The present state of this host's copies of DRBD resources.</summary>
    /// <param name="unfit">Copies that nobody may use.</param>
    public void DisksSeen(ImmutableArray<DiskReport> disks, ImmutableArray<UnfitReport> unfit)
    {
        Disks = [.. disks.Take(DiskReport.CountMax)];
        _unfitDisks = Clipped(unfit);
    }

    /// <summary>All resources that this host could not start, because it lacks something, and all faults of the
    /// host.</summary>
    public void ReadinessSeen(ImmutableArray<UnfitReport> unready) => _readiness.See(Clipped(unready));

    /// <summary>All faults of the host that the daemon watches all the time.</summary>
    public void FaultsSeen(ImmutableArray<UnfitReport> faults) => _readiness.Watched = Clipped(faults);

    /// <summary>The present state of this host's copies of replicated databases.</summary>
    /// <param name="unfit">Copies that cannot do what the log orders.</param>
    public void DatabasesSeen(ImmutableArray<ReplicaReport> databases, ImmutableArray<UnfitReport> unfit)
    {
        foreach (var seen in databases)
        {
            if (_databases.Any(former => former.Database == seen.Database && former.Role != seen.Role))
                _reconciler.RoleChanged(seen.Database);
        }
        _databases = [.. databases.Take(ReplicaReport.CountMax)];
        _unfitReplicas = unfit;
    }

    /// <summary>A poll has shown that the last report about the database is current.</summary>
    public void DatabasePolled(TimeSpan now, ResourceId database) => Ages.Renew(now, database.Nickname);

    /// <summary>The DRBD resources of this node. Nothing is known about their copies yet.</summary>
    private static ImmutableArray<UnfitReport> NotSeen(NodeCoreOptions options) =>
        [
            .. options
                .Definition.Resources.OfType<FilesystemDefinition>()
                .Where(f => f.ReplicatedDisk is not null)
                .Where(f => options.Definition.Nodes.Any(n => n.Id == options.Self && ReleaseRules.MayRun(n, f.Id)))
                .Select(f => new UnfitReport(DiskSource.NameOf(f.ReplicatedDisk!), ""))
                .Distinct(),
        ];

    private static ImmutableArray<UnfitReport> Clipped(ImmutableArray<UnfitReport> unfit) =>
        [.. unfit.Select(u => u with { Why = Words.Clip(u.Why, UnfitReport.WhyCharsMax) })];

    /// <summary>Another program or machine interferes with a floating address, on this host or on its
    /// network.</summary>
    /// <param name="detail">A clause with cause and remedy.</param>
    public void AddressNoticed(TimeSpan now, ResourceId address, AddressTrouble trouble, string detail)
    {
        if (trouble == AddressTrouble.Added)
            _reconciler.AddressAdded(now, address, detail);
        else
            _reconciler.Notices.Notice(now, address, trouble, detail);
    }

    /// <summary>All floating addresses that this host has as its own at present.</summary>
    public void OwnAddressesSeen(ImmutableArray<AddressReport> addresses) => _reconciler.Notices.Last(addresses);
}
