namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>The keys of <c>[CM_NODE]</c>, in the order of the canonical text.</summary>
internal static class NodeKeys
{
    public const string Groups = "node_groups";

    public const string BackupGroups = "node_backup_groups";

    public static ImmutableArray<ConfigKey<NodeDefinition>> All { get; } =
    [
        Identity(
            "nodename",
            "name",
            "",
            n => [n.Id.Value],
            (stored, key, n) => n with { Id = new NodeId(stored.Text(key)) },
            "Name of the node in this file, in commands and in events. To rename a node, remove it with drcm node "
                + "remove, and let its host join again with drcm node join --name.",
            "nodename = cmnode1",
            KeyChange.NotWhileRunning
        ),
        Identity(
            "hostname",
            "name",
            "",
            n => [n.Hostname],
            (stored, key, n) => n with { Hostname = stored.Text(key) },
            "What uname -n prints on the node.",
            "hostname = vm1.example.com",
            KeyChange.AtOnce
        ),
        Identity(
            "keep_alive_ip",
            "IP addresses",
            "",
            n => n.KeepAliveAddresses,
            (stored, key, n) => n with { KeepAliveAddresses = [.. stored.List(key)] },
            "One or more addresses at which the other nodes reach this node. To change the first address, edit "
                + "the file on every node. drcm config apply can add and remove the other addresses.",
            "keep_alive_ip = 192.168.122.111",
            KeyChange.NotWhileRunning
        ),
        Flag(
            "node_is_active",
            "1",
            n => n.IsActive,
            (n, value) => n with { IsActive = value },
            "0: the node stays in the file but takes no part in the cluster, and its resources run on their "
                + "backup nodes.",
            "node_is_active = 1"
        ),
        Flag(
            "witness",
            "0",
            n => n.IsWitness,
            (n, value) => n with { IsWitness = value },
            "1: the node votes, and runs no resources. With a small third machine as a witness, two nodes still have a "
                + "majority when one of them is lost.",
            "witness = 0"
        ),
        Flag(
            "voter",
            "1; with more than 7 nodes, only the first 5 vote",
            n => n.IsVoter,
            (n, value) => n with { IsVoter = value },
            "1: the node votes, so it counts towards the quorum.",
            "voter = 1",
            has: n => n.IsActive
        ),
        new DescribedKey<NodeDefinition>("site", FeatureLevel.Fifth)
        {
            Type = "name",
            Default = "a site of its own",
            Written = n => n.Site.Length > 0 ? [n.Site] : [],
            Stored = (stored, key, n) => n with { Site = stored.Optional(key) ?? "" },
            Meaning =
                "Location of the node, such as its data centre, room or hypervisor. drcm assumes that nodes at one "
                + "site can fail together (docs/sites.md).",
            Example = "site = oslo",
            Change = KeyChange.AtOnce,
        },
        new DescribedKey<NodeDefinition>("behind_nat", FeatureLevel.Fifth)
        {
            Type = "1 or 0",
            Default = "0",
            Written = n => n.IsBehindNat ? ["1"] : [],
            Stored = (stored, key, n) => n with { IsBehindNat = stored.Optional(key) == "1" },
            Meaning =
                "1: keep_alive_ip is a public address whose ports are forwarded to the host, as for a witness in a "
                + "cloud. This node then listens on all interfaces.",
            Example = "behind_nat = 0",
            Change = KeyChange.Restart,
        },
        Keep("services", "services continue", n => n.KeepServices, (n, value) => n with { KeepServices = value }),
        Keep(
            "filesystems",
            "file systems stay mounted",
            n => n.KeepFilesystems,
            (n, value) => n with { KeepFilesystems = value }
        ),
        Keep(
            "applications",
            "applications continue",
            n => n.KeepApplications,
            (n, value) => n with { KeepApplications = value }
        ),
        new DescribedKey<NodeDefinition>("fence", FeatureLevel.First)
        {
            Type = "agent, key=value, …",
            Written = n => n.Fence?.Values ?? [],
            IsList = true,
            Stored = (stored, key, n) => n with { Fence = Fence(stored, key) },
            Meaning =
                "The fence agent (fence_*) and its options. The other nodes use it to switch this node off if it "
                + "is "
                + "unreachable and may still run an exclusive resource. action=reboot reboots the node instead. "
                + "delay=SECONDS delays the fencing of this node, so that it survives if two nodes try to fence each "
                + "other (docs/fencing.md).",
            Example = "fence = fence_ipmilan, ip=192.168.122.211, username=admin, password=secret, lanplus=1",
            Change = KeyChange.AtOnce,
        },
        .. KindLayout.All.Select(Check),
        .. KindLayout.All.SelectMany(Lists),
        .. GroupLists(),
    ];

    /// <summary>A definition without values. Each key then sets its part.</summary>
    public static NodeDefinition Blank { get; } =
        new()
        {
            Id = default,
            Hostname = "",
            KeepAliveAddresses = [],
            IsActive = false,
            IsWitness = false,
            IsVoter = false,
            HomeResources = [],
            Backups = [],
        };

    private static DescribedKey<NodeDefinition> Identity(
        string name,
        string type,
        string otherwise,
        Func<NodeDefinition, IEnumerable<string>> written,
        Func<StoredPairs, string, NodeDefinition, NodeDefinition> stored,
        string meaning,
        string example,
        KeyChange change
    ) =>
        new(name, FeatureLevel.First)
        {
            Type = type,
            Default = otherwise,
            Written = written,
            Stored = stored,
            Meaning = meaning,
            Example = example,
            Change = change,
            IsList = name == "keep_alive_ip",
            IsOriginal = name is not ("witness" or "voter"),
        };

    /// <param name="has">False for a node without the key.</param>
    private static DescribedKey<NodeDefinition> Flag(
        string name,
        string otherwise,
        Func<NodeDefinition, bool> get,
        Func<NodeDefinition, bool, NodeDefinition> set,
        string meaning,
        string example,
        Func<NodeDefinition, bool>? has = null
    ) =>
        Identity(
            name,
            KeyTypes.Flag.Name,
            otherwise,
            n => has?.Invoke(n) == false ? [] : [KeyTypes.Flag.Write(get(n))],
            (stored, key, n) => has?.Invoke(n) == false ? n : set(n, KeyTypes.Flag.ReadStored(stored, key)),
            meaning,
            example,
            KeyChange.AtOnce
        );

    private static ConfigKey<NodeDefinition, bool> Keep(
        string kind,
        string kept,
        Func<NodeDefinition, bool> get,
        Func<NodeDefinition, bool, NodeDefinition> set
    ) =>
        new($"keep_{kind}", FeatureLevel.First)
        {
            Type = KeyTypes.Flag,
            Default = false,
            Get = get,
            Set = set,
            Meaning =
                $"1: {kept} when you stop drcmd, unless they are exclusive or in a group. They then do not fail "
                + "over until drcmd is back, the host has rebooted, or you confirm that the host is off. Shutting "
                + "down the host still moves them.",
            Example = $"keep_{kind} = 1",
            Change = KeyChange.AtOnce,
            IsOriginal = true,
        };

    private static ConfigKey<NodeDefinition, TimeSpan> Check(KindLayout kind) =>
        new(kind.CheckKey, kind.Level)
        {
            Type = KeyTypes.Seconds,
            Default = kind.CheckInterval,
            Get = n => n.CheckIntervals[kind.Kind],
            Set = (n, value) => n with { CheckIntervals = n.CheckIntervals.SetItem(kind.Kind, value) },
            Meaning = $"How often the resources in [{kind.Section}] are monitored.",
            Example = $"{kind.CheckKey} = {DurationText.Seconds(kind.CheckInterval)}",
            Change = KeyChange.AtOnce,
            LeftOut = kind.IsOriginal ? null : DurationText.Seconds(kind.CheckInterval),
            IsOriginal = kind.IsOriginal,
            Spellings = kind.Kind == ResourceKind.Ip ? ["ipaddr_check", "ipapddrs_check"] : [],
            SpellingRemark =
                kind.Kind == ResourceKind.Ip
                    ? "; the DataReel Cluster Manager reads only ipaddr_check, and takes 60 s without it"
                    : "",
        };

    /// <summary>The lists of groups. The stored text has the members of the groups in the other lists
    /// instead.</summary>
    private static IEnumerable<ConfigKey<NodeDefinition>> GroupLists() =>
        [
            new DescribedKey<NodeDefinition>(Groups, FeatureLevel.Second)
            {
                Type = "nicknames",
                Written = n => n.HomeGroups,
                Stored = null,
                IsList = true,
                Meaning =
                    $"Groups of [{GroupDefinition.Section}] whose home is this node. "
                    + "Do not list their members anywhere else.",
                Example = $"{Groups} = pg",
                Change = KeyChange.AtOnce,
            },
            new DescribedKey<NodeDefinition>(BackupGroups, FeatureLevel.Second)
            {
                Type = "nodename:nickname, …",
                Written = n => n.BackupGroups,
                Stored = null,
                IsList = true,
                Meaning = $"Groups of [{GroupDefinition.Section}] that this node takes over from others.",
                Example = $"{BackupGroups} = cmnode2:pg",
                Change = KeyChange.AtOnce,
            },
        ];

    private static IEnumerable<ConfigKey<NodeDefinition>> Lists(KindLayout kind) =>
        [
            new DescribedKey<NodeDefinition>(kind.HomeKey, kind.Level)
            {
                Type = "nicknames",
                Written = n => n.HomeResources.Where(r => r.Kind == kind.Kind).Select(r => r.Nickname),
                IsList = true,
                Stored = (stored, key, n) =>
                    n with
                    {
                        HomeResources =
                        [
                            .. n.HomeResources,
                            .. stored.List(key).Select(name => new ResourceId(kind.Kind, name)),
                        ],
                    },
                Meaning = $"Resources of [{kind.Section}] whose home is this node.",
                Example = $"{kind.HomeKey} = web",
                Change = KeyChange.AtOnce,
                IsOriginal = kind.IsOriginal,
            },
            new DescribedKey<NodeDefinition>(kind.BackupKey, kind.Level)
            {
                Type = "nodename:nickname, …",
                Written = n =>
                    n.Backups.Where(s => s.Resource.Kind == kind.Kind).Select(s => $"{s.Home}:{s.Resource.Nickname}"),
                IsList = true,
                Stored = (stored, key, n) =>
                    n with
                    {
                        Backups = [.. n.Backups, .. stored.List(key).Select(text => Backup(stored, kind, text))],
                    },
                Meaning = $"Resources of [{kind.Section}] that this node takes over from others.",
                Example = $"{kind.BackupKey} = cmnode2:web",
                Change = KeyChange.AtOnce,
                IsOriginal = kind.IsOriginal,
            },
        ];

    /// <summary>Reads <c>home:nickname</c>.</summary>
    private static SlotId Backup(StoredPairs stored, KindLayout kind, string text)
    {
        var colon = text.IndexOf(':', StringComparison.Ordinal);
        if (colon <= 0)
            throw stored.Damaged($"{kind.BackupKey} names no home node");
        return new SlotId(new ResourceId(kind.Kind, text[(colon + 1)..]), new NodeId(text[..colon]));
    }

    /// <summary>The inverse of <see cref="FenceDefinition.Values"/>.</summary>
    private static FenceDefinition? Fence(StoredPairs stored, string key)
    {
        const string reboot = "action=reboot",
            delay = "delay=";
        var words = stored.List(key);
        if (words.Length == 0)
            return null;
        var seconds = words.FirstOrDefault(w => w.StartsWith(delay, StringComparison.Ordinal));
        var span = seconds is null
            ? TimeSpan.Zero
            : StoredSpan.Seconds(seconds[delay.Length..]) ?? throw stored.Damaged($"delay of {key} is no duration");
        return new FenceDefinition(
            words[0],
            [.. words.Skip(1).Where(w => w != reboot && w != seconds)],
            words.Contains(reboot, StringComparer.Ordinal),
            span
        );
    }
}
