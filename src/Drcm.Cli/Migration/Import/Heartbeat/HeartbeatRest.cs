using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Heartbeat;

/// <summary>Lists every line of ha.cf that the import has not used.</summary>
internal sealed class HeartbeatRest(ImportedCluster cluster)
{
    /// <summary>They only control heartbeat itself: its logs, messages and memory.</summary>
    private static readonly string[] Usual =
    [
        "badpack",
        "baud",
        "cluster",
        "compression",
        "compression_threshold",
        "conn_logd_time",
        "coredumps",
        "coreroot",
        "crm_daemon_dir",
        "crmd_spawns_pengine",
        "deadping",
        "debug",
        "debugfile",
        "enable_config_writes",
        "hbgenmethod",
        "hopfudge",
        "log_badpack",
        "log_config_changes",
        "log_pengine_inputs",
        "logfacility",
        "logfile",
        "max_rexmit_delay",
        "memreserve",
        "msgfmt",
        "realtime",
        "rtprio",
        "traditional_compression",
        "use_apphbd",
        "use_logd",
        "uuidfrom",
        "warntime",
    ];

    public static bool IsOn(string? word) =>
        word?.ToUpperInvariant() is "ON" or "YES" or "Y" or "TRUE" or "RESPAWN" or "1";

    public void List(ImmutableArray<HeartbeatDirective> directives)
    {
        foreach (var line in directives.Where(d => !d.IsUsed && !Usual.Contains(d.Name, StringComparer.Ordinal)))
        {
            if (line.Name is "crm" or "pacemaker" && !line.Words.Any(IsOn))
                continue;
            if (line is { Name: "autojoin", Value: "none" })
                continue;
            cluster.Leave(
                line.Name switch
                {
                    // Its arguments may contain passwords, so they are not printed.
                    "stonith" or "stonith_host" =>
                        $"{line.Name}: write fence = AGENT, key=value… into the [CM_NODE] of each node "
                            + "(docs/fencing.md)",
                    "crm" or "pacemaker" => "crm is on: resources are Pacemaker's then, and haresources is not in use; "
                        + "drcm import pacemaker reads them",
                    "watchdog" => $"{line.Text}: write self_fence = watchdog and watchdog = {line.Value} into "
                        + "[CM_SERVER] (docs/fencing.md)",
                    "respawn" or "apiauth" => $"{Secrets.Shown(line.Text)}: drcm starts no clients",
                    "ping" or "ping_group" when cluster.Nodes.Count != 2 =>
                        $"{line.Text}: a majority decides with this number of nodes; link_check in [CM_SERVER] asks "
                            + "such machines (docs/addresses.md)",
                    "ping" or "ping_group" => $"{line.Text}: write up to four IP addresses into arbitration_ip "
                        + "(docs/two-nodes.md)",
                    "serial" => $"{line.Text}: keep-alives go over IP only; list a second address in keep_alive_ip for "
                        + "a second path",
                    "udpport" => $"{line.Text}: drcm keeps to its own port, 53897 over UDP and TCP; open it, and 53898 "
                        + "over TCP for the status page",
                    "quorum_server" => $"{line.Text}: a small third machine with witness = 1 does this",
                    "autojoin" => $"{line.Text}: write a [CM_NODE] for each host",
                    _ => $"{line.Text}: has no counterpart",
                }
            );
        }
    }
}
