namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>What to do about settings of Pacemaker that are not converted.</summary>
internal static class PacemakerHints
{
    private const string None = " has no counterpart";

    private const string Incomplete = ": pcs does not print all of it; import the output of cibadmin --query";

    /// <summary>Written by Pacemaker and its tools, or what drcm does anyway.</summary>
    private static readonly string[] Usual =
    [
        "clone-node-max=1",
        "cluster-infrastructure",
        "cluster-name",
        "dc-version",
        "description",
        "globally-unique=false",
        "interleave=true",
        "last-lrm-refresh",
        "notify=false",
        "ordered=false",
        "promotable=false",
        "record-pending",
        "enabled=true",
        "have-watchdog=false",
        "is-managed=true",
        "maintenance-mode=false",
        "no-quorum-policy=stop",
        "on-fail=restart",
        "pcmk_delay_base=0",
        "pcmk_delay_max=0",
        "stonith-action=reboot",
        "stonith-enabled=true",
        "symmetric-cluster=true",
        "target-role=Started",
        "type=member",
    ];

    /// <summary>By name, or by name and value.</summary>
    private static readonly Dictionary<string, string> Settings = new(StringComparer.Ordinal)
    {
        ["allow-migrate=true"] = "drcm stops a virtual machine and starts it on the other node",
        ["failure-timeout"] = "drcm forgets failures after 10 minutes without a new one",
        ["have-watchdog=true"] = "write self_fence = watchdog into [CM_SERVER], and stop sbd (docs/fencing.md)",
        ["interleave=false"] = "a copy waits only for what it needs on its own node",
        ["maintenance-mode=true"] = "drcm maintenance on does the same in a running cluster",
        ["multiple-active"] = "foreign in [CM_OPTIONS] says what happens to a second copy (docs/groups.md)",
        ["no-quorum-policy=ignore"] =
            "drcm never runs an exclusive resource without a majority; for two nodes read docs/two-nodes.md",
        ["ordered=true"] = "all nodes start their copies at the same time",
        ["pcmk_delay_max"] =
            "a delay is not random here; give one node delay=SECONDS in its fence line " + "(docs/fencing.md)",
        ["provides=unfencing"] = "the agent's action on has to run before drcmd starts (docs/fencing.md)",
        ["standby=on"] = "drcm node standby does the same in a running cluster",
        ["standby=true"] = "drcm node standby does the same in a running cluster",
        ["stonith-enabled=false"] =
            "Pacemaker took over without fencing, and here exclusive resources of a dead node "
            + "wait for it; set self_fence or fence (docs/fencing.md), or remove exclusive=yes from what may run twice",
        ["symmetrical=false"] = "the order also counts for stops here",
        ["target-role=Stopped"] = "drcm resource stop does the same in a running cluster",
    };

    /// <param name="setting"><c>name</c> or <c>name=value</c>.</param>
    public static bool IsUsual(string setting) => Usual.Contains(setting);

    /// <summary>The setting, and what to do about it.</summary>
    public static string Of(string name, string value)
    {
        var hint = Settings.GetValueOrDefault($"{name}={value}") ?? Settings.GetValueOrDefault(name);
        return $"{Shown(name, value)}{(hint is null ? None : $": {hint}")}";
    }

    /// <summary><c>name=value</c>, without passwords.</summary>
    public static string Shown(string name, string value) =>
        SecretPlaces.IsSecret($"{name}=") ? $"{name}={Secrets.Hidden}" : $"{name}={Secrets.Shown(value)}";

    /// <summary>The end of a sentence that begins with the name of an element.</summary>
    public static string Of(CibElement element) =>
        element.Name switch
        {
            PcsConfig.Unread => " was not understood",
            "clone" or "master" or "bundle" => Clone(element),
            "primitive" => Primitive(element),
            "rsc_location" => Location(element),
            "rsc_order" when element.Children.Any(s => s[PcsConfig.MaybeSorted].Length > 0) => Incomplete,
            "rsc_colocation" or "rsc_order" => ": write with, needs or apart into [CM_OPTIONS] (docs/groups.md)",
            "fencing-level" => ": a node has one fence agent; a program of your own can call several (docs/fencing.md)",
            "quorum" => ": drcm counts voters; a small third machine with witness = 1 replaces a quorum device",
            "alert" => ": write exec, program=FILE into [CM_ALERTS]; it gets other variables there (docs/alerts.md)",
            _ => None,
        };

    private static string Clone(CibElement clone) =>
        clone switch
        {
            _ when clone.All("primitive").Any(p => p["type"] is "ping" or "pingd") =>
                ": link_check in [CM_SERVER] asks such machines, and moves addresses with their groups "
                    + "(docs/addresses.md)",
            { Name: "clone" } when clone.Peek(PacemakerDefaults.Meta, "promotable") is null or "false" =>
                ": drcm runs only services and network file systems on several nodes, if they need "
                    + "nothing of Pacemaker "
                    + "(docs/checks.md)",
            _ when clone.All("primitive").FirstOrDefault(p => p["type"] == "drbd") is { } drbd =>
                $": write drbd:{PacemakerResources.Peek(drbd, "drbd_resource")} as the source of its file system, "
                    + "and drcm promotes it (docs/drbd.md). Without a file system, write a service that runs "
                    + "drbdadm primary and secondary; that needs fencing",
            _ when clone.All("primitive").Any(p => p["type"] is "pgsql" or "pgsqlms") =>
                ": write a row into [CM_POSTGRES] instead, and run drcm postgres init on the primary: "
                    + "its replicas stay (docs/postgresql.md)",
            _ when clone.All("primitive").Any(p => p["type"] == "galera") =>
                ": let systemd start it on every node, and a check move the address to one where it "
                    + "works (docs/checks.md)",
            { Name: "bundle" } => ": write the unit of systemd that runs the container into [CM_SERVICES]",
            _ => ": drcm promotes only PostgreSQL and DRBD; run it on one node at a time, with its data on a DRBD "
                + "resource (docs/drbd.md). If it can elect its own primary, a check with expect=one lets the address "
                + "follow (docs/checks.md)",
        };

    private static string Primitive(CibElement primitive) =>
        primitive switch
        {
            _ when primitive["template"].Length > 0 => Incomplete,
            _ when primitive["class"] == "stonith" =>
                ": write fence = AGENT, key=value into the [CM_NODE] of each host that it switches off "
                    + "(docs/fencing.md)",
            _ when primitive["type"] == "remote" => ": the host can be a node of its own, if it runs drcm",
            _ when primitive["provider"] == "pacemaker" => ": the agent needs Pacemaker",
            _ => None,
        };

    private static string Location(CibElement location)
    {
        var isNamed = location["rsc"].Length + location["rsc-pattern"].Length > 0;
        if (!isNamed && (location.Children.IsEmpty || location["node"].Length == 0))
            return Incomplete;
        return location.All("expression").Any(e => e["attribute"].StartsWith("ping", StringComparison.Ordinal))
            ? ": link_check in [CM_SERVER] moves addresses from a node that does not reach such machines "
                + "(docs/addresses.md)"
            : ": such rules have no counterpart; order the nodes, or write apart into [CM_OPTIONS]";
    }
}
