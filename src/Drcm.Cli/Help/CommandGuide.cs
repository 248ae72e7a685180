namespace Drcm.Cli.Help;

/// <summary>A summary and examples for each command that people type. The help pages and the manual page use them, and
/// a test parses each example.</summary>
internal static class CommandGuide
{
    /// <param name="Words">The command, without <c>drcm</c>.</param>
    /// <param name="Summary">Fits on one line of a list of commands.</param>
    /// <param name="Endings">What follows the command in each example.</param>
    internal sealed record Entry(string Words, string Summary, params string[] Endings)
    {
        public IEnumerable<string> Examples => Endings.Select(ending => $"drcm {Words} {ending}".TrimEnd());
    }

    /// <summary>All commands by job, in the order of <c>drcm help --all</c>.</summary>
    public static ImmutableArray<(string Title, Entry[] Entries)> Chapters { get; } =
    [
        (
            "See what runs, and why",
            [
                new("status", "where each resource runs, and what is wrong", "", "--watch", "--check"),
                new("why", "why a resource or node is in its state", "web", "n2", "web --at 03:12"),
                new("logs", "what a resource has logged, on all nodes", "web", "web --since 1h", "web --follow"),
                new("events", "the cluster's last decisions", "", "--follow", "--since 2h --resource web"),
                new("audit", "availability, outages and former owners", "--since 24h", "--outages --since 30d"),
                new("runs-here", "for scripts: does this node run a resource?", "web", "web --quiet && ./backup.sh"),
                new("ping", "which nodes this node reaches", ""),
                new("timing", "the worst pauses, and the timing to choose", "", "--since 7d"),
            ]
        ),
        (
            "Run the cluster",
            [
                new("resource move", "move a resource to a node, or let it return", "web n2 --wait", "web"),
                new("resource stop", "keep a resource stopped", "web", "web --until 18:00"),
                new("resource start", "start a resource that you have stopped", "web --wait"),
                new("resource restart", "restart a resource on its node", "service:web --wait"),
                new("resource clear", "forget the failures of a resource", "web", "service:web --stopped"),
                new("node standby", "move all resources off a node", "n1 --wait", "n1 --for 2h", "n1 --dry-run"),
                new("node activate", "let a node run resources again", "n1 --wait"),
                new("node confirm-down", "confirm that a node is switched off", "n2 --reason \"pulled the plug\""),
                new("maintenance on", "keep drcm from starting, stopping or moving", "", "web --for 30m"),
                new("maintenance off", "end maintenance", "", "web"),
                new("cluster stop", "stop all resources on all nodes", "", "--dry-run"),
                new("cluster start", "start all resources again", ""),
                new("alerts list", "incidents, recipients and silences", ""),
                new("alerts silence", "send no alerts for some time", "n1 8h --reason \"new disk\"", "n1 off"),
                new("alerts test", "send a test message to each recipient", ""),
            ]
        ),
        (
            "Change the configuration",
            [
                new("config edit", "edit cm.cfg, and apply it on all nodes", "", "--with-files"),
                new("config apply", "apply a file on all nodes", "new.cfg --dry-run", "new.cfg --wait"),
                new("config check", "report the problems of a file", "new.cfg", "--cluster"),
                new("config show", "the configuration in effect, with defaults", ""),
                new("config history", "list earlier configurations", ""),
                new("config diff", "compare two configurations", "", "7 16"),
                new("config rollback", "return to an earlier configuration", "", "7 --dry-run"),
                new("config restore", "discard unapplied edits to this node's cm.cfg", ""),
                new("config template", "print a sample with comments", "--output new.cfg"),
                new("agents list", "the OCF agents of this host", "", "heartbeat"),
                new("agents show", "the parameters of an OCF agent", "ocf:heartbeat:pgsql"),
            ]
        ),
        (
            "Add and remove hosts",
            [
                new("cluster init", "start a new cluster on this host", "", "--name n1 --address 192.168.10.11"),
                new("node invite", "print the command with which a new host joins", "", "--for 2h"),
                new("node join", "add this host to a cluster", "192.168.10.11 TOKEN", "192.168.10.11 TOKEN --witness"),
                new("node remove", "take a node out of the cluster", "n3 --dry-run", "n3"),
                new("cluster recover", "continue when most hosts are lost for good", "--dry-run"),
                new("auth init", "create the auth key", ""),
                new("auth show", "print the fingerprint of the auth key", ""),
                new("auth rotate", "replace the auth key on all nodes", ""),
            ]
        ),
        (
            "Replicated data",
            [
                new("postgres status", "the servers of each database, and their lag", "", "shop --verbose"),
                new("postgres init", "set up the primary and its replicas", "shop --dry-run", "shop"),
                new("postgres switchover", "move the primary", "shop", "shop n2"),
                new("postgres reload", "reload the settings on all servers", "shop"),
                new("postgres restart", "restart this node's replica, or all servers", "shop", "shop --all"),
                new("postgres reinit", "rebuild a replica", "shop n2"),
                new(
                    "postgres restore",
                    "replace a database with a backup",
                    "shop --rehearse",
                    "shop --to \"2026-11-22 14:05:00\""
                ),
                new("postgres upgrade", "upgrade to another major version", "shop 18 --check", "shop 18"),
                new("postgres cancel", "cancel a running drcm postgres command", "shop"),
                new("postgres accept-loss", "take over without the newest commits", "shop n2 --dry-run"),
                new("drbd init", "create a DRBD resource from two empty disks", "r0 --disk /dev/vdb --nodes n1,n2"),
                new("drbd accept-loss", "take over with an outdated disk", "r0 n2 --dry-run"),
                new("sync status", "replicated directories, and their last pushes", ""),
                new("sync run", "push a replicated directory now", "wiki", "wiki --dry-run"),
                new("aside list", "data that drcm has set aside", ""),
                new("aside restore", "copy files back that were set aside", "n1 PATH --dry-run"),
                new("aside remove", "delete data that were set aside", "n1 PATH"),
            ]
        ),
        (
            "Try things out",
            [
                new("demo", "show a failover on loopback addresses", "", "--stay"),
                new("simulate", "forecast a failure or a change", "--each", "--fail n1", "--config new.cfg --each"),
                new(
                    "drill",
                    "move a node's resources away and back",
                    "n1 --dry-run",
                    "n1 --probe \"curl -fsS -m 1 http://192.168.10.50/\""
                ),
            ]
        ),
        (
            "Come from another cluster manager",
            [
                new("import keepalived", "convert keepalived.conf", "n1=n1.conf n2=n2.conf --output new.cfg"),
                new("import pacemaker", "convert the configuration of Pacemaker", "cib.xml --output new.cfg"),
                new("import heartbeat", "convert ha.cf and haresources", "--dir /etc/ha.d --output new.cfg"),
                new("import drbd-reactor", "convert the promoters of drbd-reactor", "/etc/drbd-reactor.d/*.toml"),
                new("import patroni", "convert the files of Patroni", "n1.yml n2.yml --output new.cfg"),
                new("import repmgr", "convert the files of repmgr", "n1.conf n2.conf --output new.cfg"),
                new("import pg_auto_failover", "convert the files of pg_auto_failover", "n1.cfg n2.cfg"),
                new("import drcm", "check the files of the DataReel Cluster Manager", "--dir /etc/drcm"),
            ]
        ),
        (
            "Support",
            [
                new("report", "write an archive for support, without secrets", "", "/tmp/report.tar.gz"),
                new("version", "the releases of drcm and of the daemon", ""),
                new("audit verify", "check the history against the cluster log", ""),
                new("audit rebuild", "recreate the history from the cluster log", ""),
                new("log verify", "check the cluster log of a stopped node", ""),
                new("log inspect", "print the cluster log", "--last 50"),
                new("completion bash", "print the completion script for bash", ">> ~/.bash_completion"),
                new("completion zsh", "print the completion script for zsh", "> ~/.zfunc/_drcm"),
            ]
        ),
    ];

    /// <summary>The commands of <c>drcm --help</c>, each followed by its usual arguments.</summary>
    public static ImmutableArray<(string Title, (string Words, string Arguments)[] Commands)> Daily { get; } =
    [
        (
            "See what runs, and why",
            [("status", ""), ("why", "NAME"), ("logs", "RESOURCE"), ("events", ""), ("audit", "")]
        ),
        (
            "Run the cluster",
            [
                ("config edit", ""),
                ("node standby", "NODE"),
                ("node activate", "NODE"),
                ("resource move", "RESOURCE [NODE]"),
                ("resource restart", "RESOURCE"),
                ("resource clear", "RESOURCE"),
                ("maintenance on", "[NAME]"),
                ("maintenance off", "[NAME]"),
            ]
        ),
    ];

    public static IEnumerable<Entry> Entries => Chapters.SelectMany(chapter => chapter.Entries);

    /// <param name="path">All words of a command, beginning with <c>drcm</c>.</param>
    /// <returns>Null for a family, and for a hidden command.</returns>
    public static Entry? Of(string path) => Entries.FirstOrDefault(entry => $"drcm {entry.Words}" == path);
}
