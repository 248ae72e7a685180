using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Patroni;

/// <summary>Lists every setting of a manager of PostgreSQL that the import has not used. Values may be passwords, so
/// only those of commands are shown.</summary>
internal static class ReplicaRest
{
    private const string Commands =
        "drcm does not run these commands. exec in [CM_ALERTS] tells a program about a takeover (docs/alerts.md), "
        + "and an address in the group of the database moves with the primary";

    private const string None = "these settings have no counterpart";

    /// <summary>By a key in the path. The first row that fits counts.</summary>
    private static readonly (string[] Keys, string Hint)[] Hints =
    [
        (
            [
                "callbacks",
                "pre_promote",
                "before_stop",
                "promote_command",
                "follow_command",
                "event_notification_command",
                "failover_validation_command",
                "child_nodes_disconnect_command",
            ],
            Commands
        ),
        (
            ["recovery_conf", "restore_command"],
            "drcm decides how a replica gets its WAL, and sets no restore_command (docs/postgresql.md)"
        ),
        (
            ["parameters", "pg_hba", "pg_ident", "custom_conf"],
            "these get no row, because they differ between the nodes, do not count, or have no form in cm.cfg. "
                + "PostgreSQL keeps what its own files have now; edit those on each node"
        ),
        (["slots"], "name the physical ones in physical_slots of [CM_OPTIONS]; for logical ones, see logical_slots"),
        (["replicatefrom"], "every replica now follows the primary"),
        (["location"], "drcm knows no locations; name the nodes that must not be promoted in remote of [CM_OPTIONS]"),
        (["failover", "pause"], "drcm replaces a lost primary by itself, except after drcm maintenance on"),
        (["watchdog"], "self_fence = watchdog in [CM_SERVER] uses a watchdog (docs/fencing.md)"),
        (
            ["restapi"],
            "the REST API ends; let a proxy ask drcm's HTTP port for /postgres/db/primary and /postgres/db/standby "
                + "(docs/postgresql-daily.md)"
        ),
        (
            ["etcd", "etcd3", "consul", "zookeeper", "exhibitor", "kubernetes", "raft", "monitor"],
            "drcm needs no such server, because its nodes vote"
        ),
        (
            ["include", "include_dir", "include_if_exists"],
            "the import does not read other files; add their lines to the file, and import it again"
        ),
    ];

    public static void List(ImportedCluster cluster, ManagerSettings[] nodes)
    {
        var unused = nodes.SelectMany(n => n.Unused.Select(s => (n.Node, Hint: HintOf(s.Key), Path: s.Key, s.Value)));
        foreach (var hint in unused.GroupBy(s => s.Hint).OrderBy(h => h.Key == None))
        {
            var settings = hint.GroupBy(
                    s => s.Hint == Commands ? $"{s.Path} = {Diagnostic.Shown(s.Value)}" : s.Path,
                    s => s.Node
                )
                .Select(s => s.Count() == nodes.Length ? s.Key : $"{s.Key} of {string.Join(" and ", s)}");
            cluster.Leave($"{string.Join(", ", settings)}: {hint.Key}");
        }
    }

    private static string HintOf(string path)
    {
        var keys = path.Split('.');
        return Array.Find(Hints, h => h.Keys.Intersect(keys).Any()).Hint ?? None;
    }
}
