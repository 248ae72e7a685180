namespace Drcm.StateMachine.Configuration.HostChecks.Drbd;

/// <summary>Compares the DRBD resources of a host with what drcm needs of them. Each finding has the line to
/// write.</summary>
internal static class DrbdCheck
{
    private const string Version = "/proc/drbd";

    private const string AtBoot = "/etc/systemd/system/multi-user.target.wants";

    private const string Prefix = "drbd:";

    private static readonly string[] Fusers = ["/usr/bin/fuser", "/usr/sbin/fuser", "/bin/fuser"];

    /// <summary>Rules for a split brain, with the values that keep what each host has written.</summary>
    private static readonly (string Rule, string[] Keeping)[] AfterSplitBrain =
    [
        ("after-sb-0pri", ["disconnect", "discard-zero-changes"]),
        // With consensus, the first rule decides.
        ("after-sb-1pri", ["disconnect", "consensus"]),
        ("after-sb-2pri", ["disconnect"]),
    ];

    /// <param name="here">The node of this host; null if it is not known.</param>
    public static IEnumerable<Diagnostic> Check(
        ClusterDefinition definition,
        NodeDefinition? here,
        SourceMap sources,
        IHostFacts host
    )
    {
        foreach (var filesystem in definition.Resources.OfType<FilesystemDefinition>())
        {
            if (filesystem.ReplicatedDisk is not { } name)
                continue;
            if (here is not null && !ReleaseRules.MayRun(here, filesystem.Id))
                continue;
            var at = sources.Of(filesystem.Id, "source");
            var shown = DrbdFile.Shown(host, name);
            var file = DrbdFile.Read(shown);
            if (file is null && DrbdFile.FaultIn(shown) is { } fault)
            {
                yield return Diagnostic.Warning(
                    at,
                    $"drbdadm cannot read its files, so DRBD cannot call the handler of {name}: {fault}",
                    $"correct that file; drbdadm dump {name} checks it"
                ) with
                {
                    Prevents = filesystem.Id,
                };
            }
            else if (file is null)
            {
                const string remedy = "copy its file from the other host to /etc/drbd.d, or write it (docs/drbd.md)";
                yield return Diagnostic.Warning(at, $"this host has no DRBD resource {name}", remedy) with
                {
                    Prevents = filesystem.Id,
                    IsWatched = true,
                };
            }
            var found = file is null
                ? []
                : Resource(file, isNine: host.Read(Version)?.StartsWith("version: 8", StringComparison.Ordinal) != true)
                    .Concat(InForce(file, host));
            foreach (var (what, remedy) in found.Concat(Host(filesystem, host)))
                yield return Diagnostic.Warning(at, what, remedy);
            if (file is { AsksDrcm: true } && definition.Nodes.Count(n => ReleaseRules.MayRun(n, filesystem.Id)) == 1)
            {
                yield return Diagnostic.Warning(
                    at,
                    $"{filesystem.Id} has no backup node, so its writes wait if the other host of {name} fails",
                    $"list that host as a backup node, or run drbdadm down {name} there"
                );
            }
            if (!definition.IsPair)
                continue;
            foreach (
                var node in definition.Nodes.Where(n =>
                    n.KeepAliveAddresses.Length == 1 && ReleaseRules.MayRun(n, filesystem.Id)
                )
            )
            {
                yield return Diagnostic.Warning(
                    sources.Of(node.Id, "keep_alive_ip"),
                    $"{node.Id} has one keep_alive_ip: if that network fails, writes to {name} wait until one "
                        + "node continues alone",
                    "add an address on another network, for example that of DRBD; or add a witness"
                );
            }
        }
    }

    /// <summary>What is wrong with the resource, each with the line to write.</summary>
    internal static IEnumerable<(string What, string Remedy)> Resource(DrbdFile file, bool isNine)
    {
        var (name, place) = (file.Name, file.File.Length > 0 ? file.File.Split(':')[0] : "its file");
        string In(string line) =>
            $"write into resource {file.Name} in {place}: {line}; then drbdadm adjust {file.Name}";
        if (file.Protocol != "C")
            yield return (
                $"{name} uses protocol {file.Protocol}: a takeover may lose the newest writes, and waits for fencing",
                In("net { protocol C; }")
            );
        foreach (var (rule, keeping) in AfterSplitBrain)
        {
            if (file.Option($"net {rule}") is { } value && !keeping.Contains(value, StringComparer.Ordinal))
                yield return (
                    $"{name} has {rule} {value}: after a split brain, DRBD may discard the copy with the "
                        + "acknowledged writes",
                    In($"net {{ {rule} disconnect; }}")
                );
        }
        if (file.AllowsTwoPrimaries)
        {
            yield return (
                $"{name} allows two primaries, which destroy a file system for one host, so a takeover "
                    + "waits for fencing",
                In("net { allow-two-primaries no; }")
            );
        }
        if (file.Option("options quorum") is not (null or "off"))
        {
            foreach (var (what, setting) in QuorumFaults(file))
                yield return (what, In(setting));
        }
        if (file.HasQuorum)
            yield break;
        if (
            file.Option("disk fencing") != "resource-and-stonith"
            && file.Option("net fencing") != "resource-and-stonith"
        )
            yield return (
                $"a primary of {name} writes on without its peer: a takeover may lose these writes, "
                    + "and waits for fencing",
                In($"{(isNine ? "net" : "disk")} {{ fencing resource-and-stonith; }}")
            );
        if (!file.FencePeer.Contains(DrbdFile.Handler, StringComparison.Ordinal))
            yield return (
                $"DRBD does not ask drcm when a primary of {name} loses its peer",
                In($"handlers {{ fence-peer \"/usr/bin/{DrbdFile.Handler}\"; }}")
            );
    }

    private static IEnumerable<(string What, string Setting)> QuorumFaults(DrbdFile file)
    {
        var name = file.Name;
        if (file.Hosts.Length < 3)
            yield return (
                $"{name} has a quorum and two hosts: the survivor of a power cut cannot take over",
                "options { quorum off; }, or add a third host with disk none"
            );
        else if (!file.HasQuorum)
            yield return (
                $"the quorum of {name} is no majority of its {file.Hosts.Length} hosts, "
                    + "so two of them may write alone",
                "options { quorum majority; }"
            );
        else if (file.Option("options quorum") == "all" || file.Option("options quorum") == $"{file.Hosts.Length}")
            yield return (
                $"the quorum of {name} needs all its hosts, so nobody writes after one has failed",
                "options { quorum majority; }"
            );
        if (file.Option("options on-no-quorum") != "io-error")
            yield return (
                $"a host without a quorum freezes the writes to {name}, and cannot unmount it",
                "options { on-no-quorum io-error; }"
            );
    }

    private static IEnumerable<(string What, string Remedy)> InForce(DrbdFile file, IHostFacts host)
    {
        if (file.IsGuarded && DrbdKernelOptions.Guard(file, host.Show("drbdsetup", "show", file.Name)) == false)
            yield return (
                $"DRBD runs {file.Name} with other options than its file has: a takeover may lose writes, "
                    + "and waits for fencing",
                $"drbdadm adjust {file.Name}"
            );
        if (file.AsksDrcm && ScriptWords.First(file.FencePeer) is ['/', ..] program && host.Stat(program) is null)
            yield return (
                $"the handler of {file.Name} does not exist, so this host cannot take over: {program}",
                "write the path of drcm into fence-peer"
            );
    }

    private static IEnumerable<(string What, string Remedy)> Host(FilesystemDefinition filesystem, IHostFacts host)
    {
        var script = ScriptWords.First(filesystem.Script);
        if (filesystem.Agent is not null || host.Read(script)?.Contains(Prefix, StringComparison.Ordinal) == false)
            yield return (
                $"{script} does not know {filesystem.Source}, so it cannot mount {filesystem.Id}",
                "write /etc/drcm/resources/nfs.sh --type TYPE, of this release"
            );
        if (WhyUsersStay(filesystem, host) is { } stay)
            yield return stay;
        var (disk, target) = (filesystem.ReplicatedDisk, $"drbd@{filesystem.ReplicatedDisk}.target");
        var isEnabled = (host.Stat($"{AtBoot}/drbd.service") ?? host.Stat($"{AtBoot}/{target}")) is not null;
        if (host.Stat("/run/systemd/system") is not null && !isEnabled)
        {
            yield return (
                $"this host does not start DRBD at boot, so {disk} has no second copy after a reboot",
                $"systemctl enable drbd, or {target}"
            );
        }
    }

    private static (string What, string Remedy)? WhyUsersStay(FilesystemDefinition filesystem, IHostFacts host)
    {
        if (!filesystem.Script.Contains(DiskSource.KillUsers, StringComparison.Ordinal))
            return null;
        var script = ScriptWords.First(filesystem.Script);
        if (host.Read(script)?.Contains(DiskSource.KillUsers, StringComparison.Ordinal) == false)
        {
            return (
                $"{script} does not know {DiskSource.KillUsers}, so it cannot mount {filesystem.ReplicatedDisk}",
                "use the nfs.sh of this release"
            );
        }
        return Array.Exists(Fusers, path => host.Stat(path) is not null)
            ? null
            : (
                $"this host has no fuser, so {DiskSource.KillUsers} ends no process on {filesystem.ReplicatedDisk}",
                "install the package psmisc"
            );
    }
}
