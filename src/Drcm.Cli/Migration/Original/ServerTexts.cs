namespace Drcm.Cli.Migration.Original;

/// <summary>Prompt and help texts of <c>drcm_server</c>.</summary>
internal static class ServerTexts
{
    public const string Prompt = "DRCM> ";

    public const string Help = """
        Usage: drcm_server [args]
          without --client it becomes the daemon, drcmd, with the same options

        args:
             --help                      Print this and exit
             --version                   Print version number and exit
             --check-config              Check the CM config file and exit; writes a default one where there is none
             --config-file="cm.cfg"      Specify configuration CFG file location (default /etc/drcm/cm.cfg)
             --log-file="drcm.log"       Log to this file of log_dir, or to a path
             --log-level=1               Set logging level, 0-5
             --log-file-clear            Clear the log file when program starts
             --log-disable               Disable logging, override cfg setting
             --debug                     Enable debug mode
             --debug-level=1             Set debugging level, 1-5
             --verbose                   Echo log messages to the console; drcmd always does
             --verbose-level=1           Set verbose level, 0-5
             --node="NODENAME"           Which [CM_NODE] this is (default: the one whose hostname is that of this host)
             --run-dir, --log-dir, --spool-dir="DIR"
                                         Instead of those of the configuration

        Client:
             --client                    Interactive console
             --client --command="help"   Commands: cm_stat, rstats, ping, printcfg, help
             -n"NAME"                    Of ping and rstats: one node, by nodename, address, hostname, or localhost
             -c5                         Of ping with -n: how many

        The options of /etc/default/drcm and /etc/sysconfig/drcm_server are read by the service (see drcm_server(8)).
        The same and more, for people and as JSON: drcm --help

        """;

    /// <summary>The original's help text, byte for byte.</summary>
    public static string ClientHelp { get; } =
        """
            DRCM non-interactive input args

            Cluster Manager Status Monitor:
            	drcm_server --client --command=cm_stat

            Test connectivity to all active cluster nodes:
            	drcm_server --client --command=ping

            Ping single node by name or IP:
            	drcm_server --client --command=ping -n"CMNODE_nodename"
            	drcm_server --client --command=ping -n"localhost"
            	drcm_server --client --command=ping -n"$(uname -n)"
            	drcm_server --client --command=ping -c5 -n"$(uname -n)"

            Print cluster configuration:
            	drcm_server --client --command=printcfg

            Print raw stats buffer for each cluster node:
            	drcm_server --client --command=rstats

            Print raw stats for single node by name or IP:
            	drcm_server --client --command=rstats -n"CMNODE_nodename"
            	drcm_server --client --command=rstats -n"localhost"
            	drcm_server --client --command=rstats -n"$(uname -n)"


            """;

    public const string ConsoleHelp = """
        DRCM console commands

        cm_stat  - Cluster Manager Status Monitor
        ping     - Test connectivity to all active cluster nodes; ping -nNAME for one
        printcfg - Print cluster configuration
        rstats   - Print raw stats buffer for each cluster node; rstats -nNAME for one
        help     - This list
        exit     - Leave the console; quit and Ctrl-D do as well

        """;

    public static string Version(string release) =>
        $"\nDataReel Cluster Manager compatible server, drcm version {release}\n\n";

    /// <summary>A time as the original writes it, <c>Nov 22 12:03:59</c>: local, without a year.</summary>
    public static string Time(DateTimeOffset at) =>
        at.ToLocalTime().ToString("MMM dd HH:mm:ss", CultureInfo.InvariantCulture);
}
