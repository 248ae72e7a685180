namespace Drcm.StateMachine.Configuration.Model;

/// <summary>The primary of a PostgreSQL that has a copy on each of its nodes. PostgreSQL runs on all of them; the slot
/// goes to the node that the log has promoted (docs/internals/postgres.md).</summary>
public sealed record PostgresDefinition : DatabaseDefinition
{
    internal static KindLayout Layout =>
        new()
        {
            Kind = ResourceKind.Postgres,
            Level = FeatureLevel.Third,
            Word = "postgres",
            LogFile = "postgres_resource.log",
            StartOrder = 3,
            Section = "CM_POSTGRES",
            HomeKey = "node_postgres",
            BackupKey = "node_backup_postgres",
            CheckKey = "postgres_check",
            CheckInterval = TimeSpan.FromSeconds(5),
            Fields = ["nickname", "cluster"],
            Remark =
                "A PostgreSQL primary with replicas on the other nodes. cluster: the PostgreSQL instance, as "
                + "VERSION/NAME on Debian, otherwise as its data directory.",
            Programs = 0,
            Server = "PostgreSQL",
            ServerSections = [PostgresSections.Settings, PostgresSections.Access],
            IsAlwaysExclusive = true,
            CanBeSeen = true,
            Fault = v =>
                v[1].StartsWith('/')
                || (v[1].Split('/') is [{ Length: > 0 } version, { Length: > 0 }] && version.All(char.IsAsciiDigit))
                    ? null
                    : (
                        $"{Diagnostic.Shown(v[1])} is neither VERSION/NAME nor a data directory",
                        "write for example 17/main, or /var/lib/pgsql/data"
                    ),
            Read = (id, v) => new PostgresDefinition { Id = id, Cluster = v[1] },
            Example = "##shop, 17/main",
            StandIn = s => [$"{s.Directory}/{s.Name}"],
            CanBePlayed = false,
        };

    public override string Identity => $"postgres:{Cluster}";

    public override string Summary => Cluster;

    internal override ImmutableArray<string> Columns => [Id.Nickname, Cluster];

    internal override ImmutableArray<string> Paths => [];

    internal override IEnumerable<Diagnostic> Check(SourceMap sources, IHostFacts host) => [];
}
