using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Checks whether the host has what cm.cfg needs. Used by <c>drcm config check</c> and by the daemon at its
/// start.</summary>
public static class HostCheck
{
    /// <param name="file">The file as it was read. The daemon first puts its overridden directories into
    /// <c>Local</c>.</param>
    /// <param name="configPath">Absolute path of the file. The auth key is beside it.</param>
    /// <param name="node">The node of this host; if null, that of <see cref="OwnNode"/>.</param>
    /// <param name="host">The host.</param>
    /// <returns>Findings by line and column.</returns>
    public static ImmutableArray<Diagnostic> Check(CmConfigFile file, string configPath, NodeId? node, IHostFacts host)
    {
        IEnumerable<Diagnostic> found = host.IsRoot
            ? []
            :
            [
                Diagnostic.Warning(
                    default,
                    "this user is not root",
                    "run as root: otherwise some files appear to be missing"
                ),
            ];
        var here = node is { } id
            ? file.Definition?.Nodes.FirstOrDefault(n => n.Id == id)
            : OwnNode(file.Definition, host);
        if (here is not null)
            found = found.Concat(HostNames.MissingAddresses(here, file.Sources, host));
        else if (file.Definition is { } known)
            found = found.Append(Unknown(known, node, host));
        found = found
            .Concat(Directories(file, configPath, host))
            .Concat(AuthKey(configPath, host))
            .Concat(StorageCheck.Room(file, here, host));
        if (file.Definition is { } definition)
        {
            if (here is not { IsWitness: true })
                found = found.Concat(Resources(file, definition, here, host));
            found = found
                .Concat(SecretFiles.Check(definition, configPath, host))
                .Concat(AlertCheck.Check(definition, file.Sources, host))
                .Concat(FenceCheck.Check(definition, here?.Id, file.Sources, host));
        }
        // A node that the file removes runs nothing.
        var isRemoved = node is not null && here is null;
        return
        [
            .. found
                .Select(d => !isRemoved && Serves(here, d) && !IsOnDisk(file, d) ? d : d with { Prevents = null })
                .OrderBy(d => d.Line)
                .ThenBy(d => d.Column),
        ];
    }

    /// <summary>The node that a daemon without <c>--node</c> would be; null: none.</summary>
    public static NodeDefinition? OwnNode(ClusterDefinition? definition, IHostFacts host) =>
        (host.IsContainer ? definition?.NodeAt(host.Addresses.Select(a => IPAddress.Parse(a.Address))) : null)
        ?? definition?.NodeOf(host.Hostname);

    private static bool Serves(NodeDefinition? here, Diagnostic finding) =>
        here is null || finding.Prevents is not { } resource || ReleaseRules.MayRun(here, resource);

    /// <summary>Whether a missing file belongs on a shared disk. Such a file is there once the node has mounted the
    /// disk.</summary>
    private static bool IsOnDisk(CmConfigFile file, Diagnostic finding) =>
        finding.Missing.Length > 0 && StorageCheck.IsOnClusterDisk(file.Definition!, finding.Missing);

    private static Diagnostic Unknown(ClusterDefinition definition, NodeId? node, IHostFacts host) =>
        node is null && host.IsContainer
            ? Diagnostic.Error(default, "no [CM_NODE] has an address of this container", ConfigDefaults.FixedAddress)
        : node is null
            ? Diagnostic.Error(
                default,
                $"no [CM_NODE] has the hostname of this host, {host.Hostname}",
                $"write hostname = {host.Hostname} in the section of this node"
            )
        : Diagnostic.Error(
            default,
            $"no [CM_NODE] has the nodename {node}",
            $"name one of {string.Join(", ", definition.Nodes.Select(n => n.Id))}"
        );

    /// <summary>Checks what a node needs to run resources. A witness needs none of it.</summary>
    private static IEnumerable<Diagnostic> Resources(
        CmConfigFile file,
        ClusterDefinition definition,
        NodeDefinition? here,
        IHostFacts host
    ) =>
        [
            .. definition.Resources.SelectMany(r => r.Check(file.Sources, host)),
            .. TemplateCheck.Check(file, definition, host),
            .. HostNames.Check(definition, here, file.Sources, host),
            .. StorageCheck.Mounts(definition, here, file.Sources, host),
            .. here is null ? [] : ReplicationCheck.Check(definition, here, host),
            .. SameUnits.Check(definition, file.Sources, host),
            .. CheckedHost.Check(definition, here, file.Sources, host),
            .. BootUnits.Check(definition, here, file.Sources, host),
            .. LoadBalancer.Check(definition, here, file.Sources, host),
            .. DrbdCheck.Check(definition, here, file.Sources, host),
            .. here is null ? [] : PostgresCheck.Check(definition, here, file.Sources, host),
            .. Gate(definition, host),
            .. here is null ? [] : Watchdog(file, definition, here, host),
            .. Arbitrators.Check(definition, host),
        ];

    /// <summary>Warns if a frozen node would keep its floating addresses for too long without the kernel gate
    /// (O18).</summary>
    private static IEnumerable<Diagnostic> Gate(ClusterDefinition definition, IHostFacts host)
    {
        if (
            host.HasNftables
            || !definition.Resources.Any(r => r is IpAddressDefinition)
            || TimingRules.AreLifetimesEnough(definition.Timing)
        )
            yield break;
        var least = TimingRules.AddressLifetime(definition.Timing.Lease) + TimingRules.LifetimeLateness;
        yield return Diagnostic.Warning(
            default,
            "libnftables.so.1 is missing: if drcmd and its guard are frozen together, this node keeps its floating "
                + "addresses for longer than D",
            "install libnftables1 (Debian, Ubuntu) or nftables (others), or make D at least "
                + $"{DurationText.Seconds(least)} s"
        );
    }

    /// <summary>Examines the watchdog device without opening it, because opening starts it.</summary>
    private static IEnumerable<Diagnostic> Watchdog(
        CmConfigFile file,
        ClusterDefinition definition,
        NodeDefinition here,
        IHostFacts host
    )
    {
        if (ReleaseRules.SelfFenceOf(definition, here.Id) != SelfFence.Watchdog)
            yield break;
        var device = file.Local.WatchdogDevice;
        if (host.Stat(device) is not { IsDirectory: false })
        {
            yield return Diagnostic.Error(
                file.Sources.Of("watchdog"),
                $"self_fence = watchdog, and {device} is missing: exclusive services, applications and file systems "
                    + "are not started here",
                "load the driver of the watchdog (or modprobe softdog, which does not help if the kernel hangs), "
                    + "or write self_fence = off or sysrq"
            );
        }
        else if (!WatchdogRules.MayGoOnWithoutGuard(device, host))
        {
            yield return Diagnostic.Error(
                file.Sources.Of("watchdog"),
                $"the driver of {device} stops it when its guard is killed: exclusive services, applications and file "
                    + "systems are not started here",
                "load the driver with nowayout=1 (/etc/modprobe.d), or write self_fence = off or sysrq"
            );
        }
    }

    private static IEnumerable<Diagnostic> Directories(CmConfigFile file, string configPath, IHostFacts host)
    {
        (string Path, SourcePosition At, string Name)[] needed =
        [
            (configPath[..Math.Max(1, configPath.LastIndexOf('/'))], default, "the directory of cm.cfg"),
            (file.Local.RunDir, file.Sources.Of("run_dir"), "run_dir"),
            (file.Local.LogDir, file.Sources.Of("log_dir"), "log_dir"),
            (file.Local.SpoolDir, file.Sources.Of("spool_dir"), "spool_dir"),
        ];
        foreach (var (path, at, name) in needed)
        {
            if (host.Stat(path) is not { IsDirectory: true })
                yield return Diagnostic.Error(at, $"{name} {path} is missing", $"mkdir -p {path}");
        }
        if (
            host.Stat(file.Local.SpoolDir) is { IsDirectory: true } spool
            && AuthKeyRules.IsWritableByOthers(spool.Mode)
        )
        {
            yield return Diagnostic.Error(
                file.Sources.Of("spool_dir"),
                $"spool_dir {file.Local.SpoolDir} has mode {AuthKeyRules.Octal(spool.Mode)}: "
                    + "others may forge its promises",
                $"chmod 700 {file.Local.SpoolDir}"
            );
        }
    }

    private static IEnumerable<Diagnostic> AuthKey(string configPath, IHostFacts host)
    {
        configPath = AuthKeyRules.KeyedBy(configPath, path => host.Stat(path) is not null);
        var directory = AuthKeyRules.DirectoryOf(configPath);
        var key = AuthKeyRules.KeyPathOf(configPath);
        var hash = AuthKeyRules.HashPathOf(configPath);
        var secret = host.ReadBytes(key);
        return
        [
            .. host.Stat(directory) is { IsDirectory: true } found
                ? AuthKeyRules.CheckDirectory(directory, found.Mode)
                : [],
            .. host.Stat(key) is { IsDirectory: false, IsReadable: true } file
                ? AuthKeyRules
                    .Check(key, file.Mode, file.Length)
                    .Select((d, i) => i == 0 ? SecretFiles.Exposing(d, key, host) : d)
                :
                [
                    Diagnostic.Error(
                        default,
                        $"the auth key {key} is missing or cannot be read",
                        AuthKeyRules.MissingRemedy
                    ),
                ],
            .. secret is not null && AuthKeyRules.CheckText(key, secret) is { } typed
                ? [typed]
                : Array.Empty<Diagnostic>(),
            // Without the key, its hash is missing as well; making one would make another key.
            .. host.Stat(hash) is not { IsDirectory: false, IsReadable: true }
                ? host.Stat(key) is null
                    ? []
                    :
                    [
                        Diagnostic.Warning(
                            default,
                            $"{hash} is missing or cannot be read",
                            "only tools of the original need it; drcm auth init writes it"
                        ),
                    ]
                : secret is not null
                && host.Read(hash) is { } written
                && AuthKeyRules.CheckHash(key, secret, written) is { } fault
                    ? [fault]
                    : Array.Empty<Diagnostic>(),
        ];
    }
}
