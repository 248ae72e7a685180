using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>What the code for one PostgreSQL database needs on this node: its files, its stored state, its
/// configuration, and callbacks into the daemon.</summary>
/// <param name="Database">Its name in cm.cfg.</param>
/// <param name="Addresses">Gives the address of each node's server.</param>
/// <param name="LostAfter">Time without WAL from the primary after which a replica counts as lost.</param>
/// <param name="Notice">Receives what an administrator should know.</param>
internal sealed record ReplicaContext(
    string Database,
    DatabaseFiles Files,
    ReplicaStateFile StateFile,
    Func<NodeId, PrimaryAddress> Addresses,
    TimeSpan LostAfter,
    Action<string> Notice
)
{
    public NodeId Self { get; init; }

    public TimeProvider Time => Files.Time;

    /// <summary>The PostgreSQL cluster, as cm.cfg names it.</summary>
    public string Cluster { get; init; } = "";

    /// <summary>Names the database for <see cref="Safety"/>.</summary>
    public string Subject => new ResourceId(ResourceKind.Postgres, Database).ToString();

    /// <summary>Keeps replaced data. The default, without a daemon, has its record beside the state file.</summary>
    public DataSafety Safety
    {
        get => LazyInitializer.EnsureInitialized(ref field, () => new(Path.GetDirectoryName(StateFile.Path)!));
        init;
    }

    /// <summary>An operator's stored consent to replace an unrelated database in the data directory.</summary>
    public ReplaceConsent ReplaceConsent => new(StateFile.Path, Time);

    /// <summary>The folders of other databases and replicated directories, which a restore must not use.</summary>
    public Func<CancellationToken, Task<string[]>> OtherFolders { get; init; } = _ => Task.FromResult<string[]>([]);

    public OwnFolders Folders =>
        LazyInitializer.EnsureInitialized(ref field, () =>
            new(StateFile.Path + KeptData.OwnRecord, Files.Owner, ReportDeletion)
            {
                Linked = () =>
                    TablespaceLink
                        .In(Files.Data)
                        .Select(link => link.Location)
                        .Concat(new FileInfo(Files.Wal).LinkTarget is null ? [] : [Files.Wal]),
            }
        );

    public SettingsFile Settings =>
        LazyInitializer.EnsureInitialized(ref field, () => new($"{StateFile.Path}@settings"));

    /// <summary>Recognises a data directory that was never used, and so need not be kept when replaced.</summary>
    public UnusedCluster Unused { get; } = new();

    public IdleReceiver Receiver { get; } = new();

    /// <summary>The lines that cm.cfg has for the server now.</summary>
    public Func<SharedSettings> WantedSettings { get; init; } = () => SharedSettings.None;

    /// <summary>The commands that run before and after a switchover; null: none.</summary>
    public SwitchoverHooks? Hooks { get; init; }

    /// <summary>The TLS that cm.cfg demands now, without the name of a host; null: none.</summary>
    public Func<TlsRequirement?> Tls { get; init; } = () => null;

    /// <summary>The option <c>pgbackrest</c> that cm.cfg has now; empty: none.</summary>
    public Func<string> BackupCommand { get; init; } = () => "";

    /// <summary>The option <c>backup_max_hours</c> that cm.cfg has now; 0: none.</summary>
    public Func<int> BackupMaxHours { get; init; } = () => 0;

    /// <summary>The replication slots that cm.cfg wants for the users' own consumers, such as Barman.</summary>
    public Func<WantedSlots> Slots { get; init; } = () => WantedSlots.None;

    /// <summary>No other node is listed for the database. The primary then tries new settings itself, instead of
    /// waiting for a replica to try them first.</summary>
    public Func<bool> IsOnlyReplica { get; init; } = () => true;

    /// <summary>The distribution's systemd unit. See <see cref="DistributionUnit.Of(string)"/>.</summary>
    public string? Unit { get; init; }

    /// <summary>Receives the path of each folder with former data that was deleted.</summary>
    public Action<string> Deleted { get; init; } = _ => { };

    /// <summary>Receives why this node's data no longer count in takeovers, as words that follow "the copy".</summary>
    public Action<string> SetAside { get; init; } = _ => { };

    /// <summary>Whether the log has a node as down, or no longer has it.</summary>
    public Func<NodeId, bool> IsDown { get; init; } = _ => false;

    /// <summary>What the nodes report about their replicas.</summary>
    public Func<Task<ReplicaReport[]>> ReplicaReports { get; init; } = () => Task.FromResult<ReplicaReport[]>([]);

    /// <summary>Whether this node may stop retrying a failed first start as a primary. That is so if the cluster log
    /// has withdrawn <c>drcm postgres init</c>, or would then do so
    /// (<see cref="DatabaseState.MayBeWithdrawn"/>).</summary>
    public Func<bool> MayGiveUp { get; init; } = () => false;

    /// <summary>How long the first start as a primary may keep failing before the node gives it up.</summary>
    public TimeSpan BeginTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long PostgreSQL may do no work during its first promotion before drcm stops it as hung.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Time without an answer after which the server counts as hung, and a replica as stalled.</summary>
    public Func<TimeSpan> HungAfter { get; init; } = () => TimeSpan.MaxValue;

    /// <summary>Addresses from which nodes copy the data; empty: they use the local socket, as the superuser.</summary>
    public Func<ImmutableArray<string>> Nodes { get; init; } = () => [];

    public Func<ImmutableArray<ClientAddress>> Clients { get; init; } = () => [];

    /// <summary>Whether each replica needs a replication slot (<see cref="ReplicaSlots"/>). That is so if commits wait
    /// for several replicas, or if the replicas copy logical slots.</summary>
    public Func<bool> HasSlots { get; init; } = () => false;

    /// <summary>The replica needs a slot, but its stored name marks it as having none. It has to reconnect.</summary>
    public bool LacksSlot => HasSlots() && !ReplicaName.HasSlot(StateFile.Stored.Name);

    private void ReportDeletion(OwnFolder folder)
    {
        Notice($"{Database}: deleted {folder.Path}");
        Deleted(folder.Path);
    }
}
