namespace Drcm.Cli.Migration.Import.Patroni;

/// <summary>A manager of PostgreSQL with streaming replicas: where its files have what drcm needs, and how it lets go
/// of a running server.</summary>
/// <param name="Name">As in its documentation.</param>
/// <param name="Read">Reads one file.</param>
/// <param name="Node">Paths of the node's name, the first that is there counts.</param>
/// <param name="Address">Paths of a setting that contains the node's address.</param>
/// <param name="Data">Path of the data directory.</param>
/// <param name="LetGo">Commands after which the primary runs without the manager, with {start} for the command that
/// starts PostgreSQL.</param>
/// <param name="Slots">Pattern of the names of its replication slots; null: they are named after the nodes.</param>
internal sealed record ReplicaManager(
    string Name,
    Func<string, IReadOnlyDictionary<string, string>> Read,
    string[] Node,
    string[] Address,
    string Data,
    string LetGo,
    string? Slots = null
)
{
    public static ReplicaManager Patroni { get; } =
        new(
            "Patroni",
            YamlText.Read,
            ["name"],
            ["postgresql.connect_address", "restapi.connect_address"],
            "postgresql.data_dir",
            "patronictl pause --wait; then on each node, replicas first: systemctl disable --now patroni (Debian: "
                + "patroni@VERSION-NAME), "
                + "then stop PostgreSQL and start it again: {start}"
        );

    public static ReplicaManager Repmgr { get; } =
        new(
            "repmgr",
            ManagerSettings.OfLines,
            ["node_name"],
            ["conninfo"],
            "data_directory",
            "on each node: systemctl disable --now repmgrd",
            "repmgr_slot_%"
        );

    public static ReplicaManager AutoFailover { get; } =
        new(
            "pg_auto_failover",
            ManagerSettings.OfLines,
            ["pg_autoctl.name", "pg_autoctl.hostname"],
            ["pg_autoctl.hostname"],
            "postgresql.pgdata",
            "on each node, replicas first: systemctl disable --now pgautofailover. That also stops PostgreSQL, "
                + "so start it again on the primary: {start}",
            "pgautofailover_standby_%"
        );
}
