namespace Drcm.StateMachine.Configuration.Model;

/// <summary>The primary of a PostgreSQL that has a copy on each of its nodes. PostgreSQL runs on all of them; the slot goes to the node that the
/// log has promoted (docs/internals/postgres.md).</summary>
public sealed record PostgresDefinition : ResourceDefinition
{
    internal static KindLayout Layout => new()
    {
        Kind = ResourceKind.Postgres, Level = FeatureLevel.Third, Word = "postgres", LogFile = "postgres_resource.log", StartOrder = 3, Section = "CM_POSTGRES",
        HomeKey = "node_postgres", BackupKey = "node_backup_postgres", CheckKey = "postgres_check", CheckInterval = TimeSpan.FromSeconds(5),
        Fields = ["nickname", "cluster"],
        Remark = "A PostgreSQL primary with standbys on the other nodes. cluster: VERSION/NAME on Debian, otherwise the data directory.",
        Programs = 0,
        IsAlwaysExclusive = true, CanBeSeen = true,
        Fault = v => v[1].StartsWith('/') || (v[1].Split('/') is [{ Length: > 0 } version, { Length: > 0 }] && version.All(char.IsAsciiDigit)) ? null
            : ($"{Diagnostic.Shown(v[1])} is neither VERSION/NAME nor a data directory", "write for example 17/main, or /var/lib/pgsql/data"),
        Read = (id, v) => new PostgresDefinition { Id = id, Cluster = v[1] },
        Example = "##shop, 17/main",
        StandIn = s => [$"{s.Directory}/{s.Name}"],
        CanBePlayed = false,
    };

    /// <summary><c>VERSION/NAME</c> as on Debian, or the data directory.</summary>
    public required string Cluster { get; init; }

    /// <summary>What commits do when too few standbys are left.</summary>
    public SyncMode Sync { get; init; }

    /// <summary>How many standbys have to flush a commit before it is acknowledged.</summary>
    public int SyncCopies { get; init; } = 1;

    /// <summary>Time without an answer after which a server counts as hung, and a standby as stalled.</summary>
    public TimeSpan HangTimeout { get; init; } = HangDefault;

    /// <summary>A primary that hangs is then replaced within 10 s.</summary>
    internal static TimeSpan HangDefault => TimeSpan.FromSeconds(7);

    public override string Identity => $"postgres:{Cluster}";

    public override string Summary => Cluster;

    internal override ImmutableArray<string> Columns => [Id.Nickname, Cluster];

    internal override ImmutableArray<string> Paths => [];

    /// <summary>Each move ends the sessions of its clients.</summary>
    internal override FailbackPolicy FailbackBy(FailbackPolicy cluster) => new(FailbackKind.Manual, TimeSpan.Zero);

    /// <summary>drcmd drives PostgreSQL itself.</summary>
    public override ScriptLine? ScriptFor(ScriptAction action) => null;

    public override bool IsAnotherThan(ResourceDefinition row) => Identity != row.Identity;

    internal override IEnumerable<Diagnostic> Check(SourceMap sources, IHostFacts host) => [];
}

/// <summary><c>sync</c> of a PostgreSQL.</summary>
public enum SyncMode
{
    /// <summary>The primary continues with the standbys that are left, or alone.</summary>
    Available,

    /// <summary>Commits wait until enough standbys have them.</summary>
    Always,
}
