namespace Drcm.StateMachine.Configuration.Model;

/// <summary>The primary of a database that has a copy on each of its nodes. A server runs on all of them; the slot
/// goes to the node that the log has promoted.</summary>
public abstract record DatabaseDefinition : ResourceDefinition
{
    private protected DatabaseDefinition() { }

    /// <summary>Where the data are on each node, in the words of the kind.</summary>
    public required string Cluster { get; init; }

    /// <summary>The folder with the server's programs; empty: those of the distribution.</summary>
    public string Programs { get; init; } = "";

    /// <summary>What commits do when too few replicas are left.</summary>
    public SyncMode Sync { get; init; }

    /// <summary>Commits wait rather than use too few replicas.</summary>
    public bool IsStrict => Sync != SyncMode.Available;

    /// <summary>How many replicas have to flush a commit before it is acknowledged.</summary>
    public int SyncCopies { get; init; } = 1;

    /// <summary>Time without an answer after which a server counts as hung, and a replica as stalled.</summary>
    public TimeSpan HangTimeout { get; init; } = HangDefault;

    /// <summary>The <see cref="Names"/> of <see cref="RemoteNodes"/>.</summary>
    public string Remote { get; init; } = "";

    /// <summary>Nodes for which no commit waits, and which take over only if an operator chooses them.</summary>
    public ImmutableArray<NodeId> RemoteNodes => [.. Names(Remote).Select(name => new NodeId(name))];

    /// <summary>The age of the data on such a node that raises an alert.</summary>
    public TimeSpan RemoteDelay { get; init; } = RemoteDelayDefault;

    /// <summary>The replicas copy the slots of logical consumers that ask for it.</summary>
    public bool KeepsLogicalSlots { get; init; }

    /// <summary>The <see cref="Names"/> of slots that exist on each node.</summary>
    public string PhysicalSlots { get; init; } = "";

    /// <summary>The shell text that calls the backup tool; empty: it is taken from the server's settings.</summary>
    public string BackupCommand { get; init; } = "";

    /// <summary>The age of the last good backup that raises an alert; 0: none does.</summary>
    public int BackupMaxHours { get; init; }

    /// <summary>The names in an option: separated by blanks, or <c>none</c>.</summary>
    public static ImmutableArray<string> Names(string? option) =>
        option is null or "none" ? [] : [.. option.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)];

    internal static TimeSpan RemoteDelayDefault => TimeSpan.FromSeconds(60);

    /// <summary>A primary that hangs is then replaced within 10 s.</summary>
    internal static TimeSpan HangDefault => TimeSpan.FromSeconds(7);

    /// <summary>Program and arguments that run before a planned move ends the sessions; empty: none.</summary>
    public string BeforeMove { get; init; } = "";

    /// <summary>Program and arguments that undo <see cref="BeforeMove"/>; empty: none.</summary>
    public string AfterMove { get; init; } = "";

    /// <summary>How long a planned move waits for <see cref="BeforeMove"/>.</summary>
    public TimeSpan BeforeMoveTimeout { get; init; } = BeforeMoveDefault;

    /// <summary>All clients of a pooler wait that long for one that keeps its transaction open.</summary>
    internal static TimeSpan BeforeMoveDefault => TimeSpan.FromSeconds(2);

    /// <summary>What nodes demand of the primary when they connect to it.</summary>
    public ReplicationTls Tls { get; init; }

    /// <summary>File with the authorities that sign the certificates of the servers; empty: none.</summary>
    public string TlsAuthorities { get; init; } = "";

    /// <summary>Each move ends the sessions of its clients.</summary>
    internal override FailbackPolicy FailbackBy(FailbackPolicy cluster) => new(FailbackKind.Manual, TimeSpan.Zero);

    /// <summary>drcmd drives the server itself.</summary>
    public override ScriptLine? ScriptFor(ScriptAction action) => null;

    public override bool IsAnotherThan(ResourceDefinition row) => Identity != row.Identity;
}

/// <summary><c>sync</c> of a database.</summary>
public enum SyncMode
{
    /// <summary>The primary continues with the replicas that are left, or alone.</summary>
    Available,

    /// <summary>Commits wait until enough replicas have them.</summary>
    Always,

    /// <summary>Commits wait until enough replicas outside of the primary's site have them.</summary>
    Sites,
}

/// <summary><c>replication_tls</c> of a database. Each value includes those before it.</summary>
public enum ReplicationTls
{
    /// <summary>WAL and copies are encrypted if the server offers that.</summary>
    Prefer,

    /// <summary>All connections between the nodes are encrypted.</summary>
    Require,

    /// <summary>A known authority has signed the certificate of the server.</summary>
    VerifyCa,

    /// <summary>The certificate is for the host name of its node.</summary>
    VerifyFull,
}

public static class SyncModes
{
    /// <summary>The value of <c>sync</c> in cm.cfg.</summary>
    public static string Word(this SyncMode sync) => sync.ToString().ToLowerInvariant();
}
