namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>The keys of <c>[CM_SERVER]</c> that all nodes agree on, in the order of the canonical text. Some defaults
/// depend on the values of earlier keys.</summary>
internal static class ClusterKeys
{
    public const string LinkCheck = "link_check";

    public const string BootAlone = "boot_alone";

    /// <summary>Highest number of addresses. Each of them is queried every second.</summary>
    public const int LinkCheckMax = 32;

    private const int CountMax = 1_000_000;

    /// <summary>The name of the cluster must leave room for the incident in a text message.</summary>
    private const int NameCharsMax = 40;

    public static ImmutableArray<ConfigKey<ClusterDefinition>> All { get; } =
    [
        Key(
            "cluster_name",
            KeyTypes.Text with
            {
                Name = "name",
                Read = (server, key, _, _) => ReadName(server, key),
            },
            new(_ => "", "no name"),
            d => d.Name ?? "",
            (d, value) => d with { Name = value.Length > 0 ? value : null },
            "Shown in the status, on the status page and in alerts.",
            "cluster_name = shop",
            level: FeatureLevel.Fifth
        ),
        Key(
            "udpport",
            KeyTypes.Port,
            ConfigDefaults.Port,
            d => d.UdpPort,
            (d, value) => d with { UdpPort = value },
            "UDP port of the keep-alives, the same on all nodes. To change it, edit the file on every node.",
            "udpport = 53897",
            change: KeyChange.NotWhileRunning,
            isOriginal: true
        ),
        Key(
            "tcpport",
            KeyTypes.Port,
            ConfigDefaults.Port,
            d => d.TcpPort,
            (d, value) => d with { TcpPort = value },
            "TCP port of the cluster log, the same on all nodes. To change it, edit the file on every node.",
            "tcpport = 53897",
            change: KeyChange.NotWhileRunning,
            isOriginal: true
        ),
        Key(
            "keep_alive_interval_ms",
            KeyTypes.Milliseconds,
            ConfigDefaults.KeepAliveInterval,
            d => d.Timing.KeepAliveInterval,
            (d, value) => d with { Timing = d.Timing with { KeepAliveInterval = value } },
            "Delay before the next keep-alive if one is unanswered.",
            "keep_alive_interval_ms = 100"
        ),
        Key(
            "dead_node_count",
            KeyTypes.Number("keep-alives", 1, CountMax),
            ConfigDefaults.DeadNodeCount,
            d => TimingRules.DeadNodeCount(d.Timing),
            (d, value) => d with { Timing = d.Timing with { DeadAfter = DeadAfter(d, value) } },
            "A node is declared dead after this many keep-alive intervals without an answer. By default, this "
                + "failure timeout is 1.5 seconds. Use 3 or more.",
            "dead_node_count = 15",
            readFor: DeadNodeCount,
            isFatal: false,
            isOriginal: true
        ),
        Key(
            "lease_ms",
            KeyTypes.Milliseconds,
            new(d => TimingRules.DefaultLease(d.Timing.DeadAfter), "two thirds of the failure timeout"),
            d => d.Timing.Lease,
            (d, value) => d with { Timing = d.Timing with { Lease = value } },
            "How long a node may keep its exclusive resources without reaching a majority (docs/timing.md). "
                + "drcm config check prints the whole time budget.",
            "lease_ms = 1000"
        ),
        Key(
            "stop_budget_ms",
            KeyTypes.Milliseconds,
            new(
                d => TimingRules.DefaultStopBudget(d.Timing.DeadAfter, d.Timing.Lease),
                "the failure timeout, minus lease_ms and a reserve"
            ),
            d => d.Timing.StopBudget,
            (d, value) => d with { Timing = d.Timing with { StopBudget = value } },
            "Time that an owner has to release exclusive resources after its lease ends.",
            "stop_budget_ms = 477"
        ),
        Key(
            "election_timeout_ms",
            KeyTypes.Milliseconds,
            new(d => TimingRules.DefaultElectionTimeout(d.Timing.DeadAfter), "half of the failure timeout"),
            d => d.Timing.ElectionTimeout,
            (d, value) => d with { Timing = d.Timing with { ElectionTimeout = value } },
            "If the leader fails, a new leader is elected after 0.8 to 1.6 times this value.",
            "election_timeout_ms = 750"
        ),
        Key(
            "initdead",
            KeyTypes.SecondsOrZero,
            new(_ => TimeSpan.FromSeconds(10), "10; 30 for two nodes without a witness"),
            d => d.Timing.InitDead,
            (d, value) => d with { Timing = d.Timing with { InitDead = value } },
            "How long drcm waits for a node that has never been up. Its resources then start on backup nodes. "
                + "Two nodes without a witness have stricter rules (docs/two-nodes.md).",
            "initdead = 30"
        ),
        Key(
            "failback",
            KeyTypes.Failback,
            FailbackPolicy.Auto,
            d => d.Failback,
            (d, value) => d with { Failback = value },
            "When resources return to their home node. auto: as soon as the node is healthy. manual: only when "
                + "you move them. delay: after the node has been up for SECONDS.",
            "failback = auto"
        ),
        Key(
            "self_fence",
            KeyTypes.Word(("off", SelfFence.Off), ("watchdog", SelfFence.Watchdog), ("sysrq", SelfFence.Sysrq)),
            SelfFence.Off,
            d => d.SelfFence,
            (d, value) => d with { SelfFence = value },
            "How a host resets itself if it cannot stop an exclusive resource in time. With off, the host is "
                + "not reset, so the takeover waits until the host has been fenced or rebooted. Addresses and "
                + "crontabs do not need self_fence. Turning it on takes effect at once, but speeds up a failover "
                + "only after the resource has restarted (docs/fencing.md).",
            "self_fence = watchdog",
            change: KeyChange.NextStart
        ),
        new DescribedKey<ClusterDefinition>("arbitration_ip", FeatureLevel.First)
        {
            Type = "up to 4 IP addresses, or none",
            Default = "the default gateway",
            Written = d => d.GoesAlone ? d.ArbitrationAddresses : ["none"],
            Stored = (stored, key, d) =>
                stored.List(key) is var addresses && addresses is ["none"]
                    ? d with
                    {
                        GoesAlone = false,
                    }
                    : d with
                    {
                        ArbitrationAddresses = [.. addresses],
                    },
            Meaning =
                "Tie-breaker addresses for two nodes without a witness, such as the router. When the nodes lose "
                + "contact, a node may continue alone only if one of these addresses answers. none: it may continue "
                + "alone only after it has fenced the other node.",
            Example = "arbitration_ip = 192.168.10.1",
            Change = KeyChange.AtOnce,
            IsList = true,
        },
        new DescribedKey<ClusterDefinition>(LinkCheck, FeatureLevel.Second)
        {
            Type = $"up to {LinkCheckMax} IP addresses",
            Default = "only the carrier is checked",
            Written = d => d.LinkCheckAddresses,
            Stored = (stored, key, d) => d with { LinkCheckAddresses = [.. stored.List(key)] },
            Meaning =
                "Addresses, such as routers, that drcm probes to test the links of floating addresses. A link "
                + "counts as broken if no listed address in its network answers (docs/addresses.md).",
            Example = "link_check = 192.168.10.1",
            Change = KeyChange.AtOnce,
            IsList = true,
        },
        Key(
            BootAlone,
            KeyTypes.Flag,
            false,
            d => d.BootsAlone,
            (d, value) => d with { BootsAlone = value },
            "1: one of two nodes starts without the other after initdead, if the tie-breaker answers and no floating "
                + "address does. Only for clusters that have nothing but addresses and checks (docs/two-nodes.md).",
            "boot_alone = 0",
            level: FeatureLevel.Sixth,
            leftOut: "0"
        ),
    ];

    /// <summary>A definition without values. Each key then sets its part.</summary>
    public static ClusterDefinition Blank { get; } =
        new()
        {
            Timing = new TimingDefinition
            {
                KeepAliveInterval = default,
                DeadAfter = default,
                Lease = default,
                StopBudget = default,
                ElectionTimeout = default,
                InitDead = default,
            },
            Failback = default,
            UdpPort = 0,
            TcpPort = 0,
            Nodes = [],
            Resources = [],
        };

    private static ConfigKey<ClusterDefinition, T> Key<T>(
        string name,
        KeyType<T> type,
        KeyDefault<ClusterDefinition, T> otherwise,
        Func<ClusterDefinition, T> get,
        Func<ClusterDefinition, T, ClusterDefinition> set,
        string meaning,
        string example,
        KeyChange change = KeyChange.AtOnce,
        Func<KeyValues, ClusterDefinition, T>? readFor = null,
        bool isFatal = true,
        bool isOriginal = false,
        int level = FeatureLevel.First,
        string? leftOut = null
    ) =>
        new(name, level)
        {
            Type = type,
            Default = otherwise,
            Get = get,
            Set = set,
            Meaning = meaning,
            Example = example,
            Change = change,
            ReadFor = readFor,
            IsFatal = isFatal,
            LeftOut = leftOut,
            IsOriginal = isOriginal,
        };

    private static string ReadName(KeyValues server, string key)
    {
        if (server.Find(key) is not { } token)
            return "";
        if (token.Text.Length <= NameCharsMax && Sites.IsName(token.Text))
            return token.Text;
        server.Bag.Error(
            token.At,
            $"{key} {Diagnostic.Shown(token.Text)} cannot be used",
            $"use letters, digits, dots and dashes, at most {NameCharsMax}"
        );
        return "";
    }

    private static int DeadNodeCount(KeyValues server, ClusterDefinition cluster)
    {
        const string key = "dead_node_count";
        var count = server.Number(key, ConfigDefaults.DeadNodeCount, 1, CountMax, fatal: true);
        if ((decimal)cluster.Timing.KeepAliveInterval.Ticks * count > TimeSpan.TicksPerDay)
            server.Bag.Fatal(
                server.PositionOf(key),
                "dead_node_count x keep_alive_interval_ms is more than a day",
                "lower one of them"
            );
        return count;
    }

    private static TimeSpan DeadAfter(ClusterDefinition cluster, int count) =>
        new((long)Math.Min((decimal)cluster.Timing.KeepAliveInterval.Ticks * count, TimeSpan.TicksPerDay));
}
