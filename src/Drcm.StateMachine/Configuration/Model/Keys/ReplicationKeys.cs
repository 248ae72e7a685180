namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>The keys that may follow the columns of a row of <c>[CM_REPLICATION]</c>, in the order of the canonical
/// text.</summary>
internal static class ReplicationKeys
{
    private const int BandwidthMax = 10_000_000;

    public static ImmutableArray<ConfigKey<ReplicationDefinition>> All { get; } =
    [
        Key(
            "every",
            KeyTypes.Seconds,
            TimeSpan.FromMinutes(5),
            r => r.Every,
            (r, value) => r with { Every = value },
            "How often drcm copies the directory to the other nodes. Each such copy is called a push."
        ),
        Key(
            "timeout",
            KeyTypes.Seconds,
            TimeSpan.FromHours(1),
            r => r.Timeout,
            (r, value) => r with { Timeout = value },
            "Time limit of a push."
        ),
        Key(
            "handover",
            KeyTypes.SecondsOrZero,
            TimeSpan.FromMinutes(1),
            r => r.Handover,
            (r, value) => r with { Handover = value },
            "How long a planned move of the resource may wait for a last push. 0: the resource moves without a "
                + "last push."
        ),
        Key(
            "bandwidth",
            KeyTypes.Number("KiB/s", 0, BandwidthMax),
            0,
            r => r.BandwidthKib,
            (r, value) => r with { BandwidthKib = value },
            "Bandwidth limit of a push. 0: unlimited.",
            "bandwidth=20000"
        ),
        Key(
            "user",
            KeyTypes.Text,
            "root",
            r => r.User,
            (r, value) => r with { User = value },
            "Account on the other node."
        ),
        Key(
            "key",
            KeyTypes.Text,
            new(_ => "", "ssh's default keys"),
            r => r.KeyFile,
            (r, value) => r with { KeyFile = value },
            "Absolute path of root's private key for ssh.",
            "key=/root/.ssh/id_drcm"
        ),
        Key(
            "port",
            KeyTypes.Port,
            22,
            r => r.SshPort,
            (r, value) => r with { SshPort = value },
            "Port of sshd on the other node."
        ),
        Key(
            "mounted",
            KeyTypes.YesNo,
            false,
            r => r.MustBeMounted,
            (r, value) => r with { MustBeMounted = value },
            "yes: a node pushes or receives only while a file system is mounted on the directory."
        ),
        Key(
            "owners",
            KeyTypes.Word(("number", false), ("name", true)),
            false,
            r => r.HasOwnersByName,
            (r, value) => r with { HasOwnersByName = value },
            "Whether rsync matches users and groups between the nodes by numeric ID or by name.",
            "owners=name",
            FeatureLevel.Fifth,
            leftOut: "number"
        ),
        Key(
            "exclude",
            KeyTypes.Text,
            new(_ => "", "none"),
            r => r.Exclude,
            (r, value) => r with { Exclude = value },
            "Patterns of rsync, separated by blanks, with or without quotes. Matching files are neither copied nor "
                + "deleted. A leading / stands for the directory. Write ? for a blank in a name.",
            "exclude=/cache/ *.tmp",
            FeatureLevel.Fifth
        ),
        Key(
            "via",
            KeyTypes.Text,
            new(_ => "", "the first keep_alive_ip"),
            r => r.Via,
            (r, value) => r with { Via = value },
            "NODE:ADDRESS, separated by blanks: the addresses at which these nodes receive pushes. Each address "
                + "must belong to its node alone.",
            "via=cmnode2:10.9.0.2",
            FeatureLevel.Fifth
        ),
        Key(
            "wait",
            KeyTypes.SecondsOrZero,
            TimeSpan.FromMinutes(2),
            r => r.Wait,
            (r, value) => r with { Wait = value },
            "After drcm was off on all nodes: how long the resource waits for its last owner, before it starts on an "
                + "older copy.",
            "wait=600",
            FeatureLevel.Sixth,
            leftOut: "120"
        ),
        Key(
            "delay",
            KeyTypes.SecondsOrZero,
            TimeSpan.Zero,
            r => r.Delay,
            (r, value) => r with { Delay = value },
            "drcm pushes each change after this time. Deletions and large open files still wait for every. 0: all "
                + "changes wait for every.",
            "delay=1",
            FeatureLevel.Sixth,
            leftOut: "0"
        ),
    ];

    private static ConfigKey<ReplicationDefinition, T> Key<T>(
        string name,
        KeyType<T> type,
        KeyDefault<ReplicationDefinition, T> otherwise,
        Func<ReplicationDefinition, T> get,
        Func<ReplicationDefinition, T, ReplicationDefinition> set,
        string meaning,
        string? example = null,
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
            Example = example ?? $"{name}={type.Write(otherwise.Of(null!))}",
            Change = KeyChange.AtOnce,
            LeftOut = leftOut,
        };
}
