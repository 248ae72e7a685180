using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Heartbeat;

/// <summary>The resources of haresources: <c>script::argument::argument</c>, or a bare address.</summary>
/// <param name="isFenced">True if heartbeat switched a dead host off before it took over.</param>
internal sealed class HeartbeatResources(ImportedCluster cluster, bool isFenced)
{
    private const string Scripts = "/etc/drcm/resources";
    private const string Devices = "/dev/drbd";

    /// <summary>The DRBD resource of the line that is read, if it has one with its file system; empty: it has
    /// not.</summary>
    private string _drbd = "";

    public void Add(ImmutableArray<(string Node, ImmutableArray<string> Resources)> groups)
    {
        foreach (var (hostname, resources) in groups)
        {
            var home = hostname.Split('.')[0];
            var before = cluster.Resources.Count;
            _drbd = Drbd(resources);
            foreach (var resource in resources)
                Add(home, resource);
            var members = cluster.Resources.Skip(before).ToArray();
            if (members.Length < 2)
                continue;
            // Heartbeat starts a line from left to right, and moves it as a whole.
            var name = cluster.FreeGroup(members[^1].Nickname);
            var group = new ImportedGroup(name, [.. members.Select(m => m.Id)], home, Others(home));
            cluster.Groups.Add(group);
            cluster.Carry(
                $"the line of {home} with {group.Members.Length} resources as group:{group.Nickname}, in the same order"
            );
        }
        var services = cluster
            .Resources.Where(r => r.Kind == ResourceKind.Service && r.Options.IsEmpty && !StopsWithDisk(r.Id))
            .ToArray();
        if (services.Length > 0)
            cluster.Leave(
                $"{string.Join(", ", services.Select(s => s.Name))}: may run on both sides of a cut "
                    + "network, as with heartbeat; write exclusive=yes into [CM_OPTIONS] for what must not "
                    + "(docs/fencing.md)"
            );
    }

    private static string Drbd(ImmutableArray<string> line)
    {
        const string disk = "drbddisk::";
        return
            line.Count(r => r.StartsWith($"Filesystem::{Devices}", StringComparison.Ordinal)) == 1
            && line.Where(r => r.StartsWith(disk, StringComparison.Ordinal)).ToArray() is [var only]
            ? only[disk.Length..]
            : "";
    }

    /// <summary>True if an exclusive file system comes before the service in its group. Then one node runs
    /// both.</summary>
    private bool StopsWithDisk(ResourceId service)
    {
        var disks = cluster
            .Resources.Where(r => r.Kind == ResourceKind.Filesystem && !r.Options.IsEmpty)
            .Select(r => r.Id);
        var before = cluster.Groups.Find(g => g.Members.Contains(service))?.Members.TakeWhile(m => m != service) ?? [];
        return before.Intersect(disks).Any();
    }

    private void Add(string home, string resource)
    {
        var parts = resource.Split("::");
        switch (parts[0])
        {
            case "IPaddr" or "IPaddr2" or "IPv6addr" when parts.Length > 1:
                Address(home, parts[1]);
                break;
            case var bare when IPAddress.TryParse(bare.Split('/')[0], out _):
                Address(home, bare);
                break;
            case "Filesystem" when parts.Length > 2:
                FileSystem(home, parts);
                break;
            case "drbddisk" when _drbd.Length > 0:
                cluster.Carry($"{resource} on {home}, as {DiskSource.NameOf(_drbd)}: drcm makes its host primary");
                cluster.Leave(
                    $"{DiskSource.NameOf(_drbd)}: start DRBD at boot (systemctl enable drbd), and let "
                        + "its fence-peer handler ask drcm; drcm config check on each host has the lines (docs/drbd.md)"
                );
                break;
            case "drbddisk" when parts.Length > 1:
                cluster.Leave(
                    $"{resource} on {home}: write {DiskSource.NameOf(parts[1])} as the source of its "
                        + "file system, and drcm makes its host primary (docs/drbd.md)"
                );
                break;
            case "drbdupper" or "LinuxSCSI" or "LVM" or "Raid1" or "ServeRAID" or "ICP":
                cluster.Leave(
                    $"{resource} on {home}: no script comes for it; write one that takes SOURCE TARGET "
                        + "mount|unmount|watch, for a row of [CM_FILESYSTEMS] with exclusive=yes"
                );
                break;
            case "MailTo":
                cluster.Leave(
                    $"{resource} on {home}: mail is sent for the whole cluster, by [CM_ALERTS] or "
                        + "/etc/drcm/utils/watch_cluster.sh"
                );
                break;
            case "Crontab":
                cluster.Leave($"{resource} on {home}: write a row of [CM_CRONTABS] with the template of that crontab");
                break;
            case "SendArp"
            or "portblock"
            or "IPsrcaddr"
            or "AudibleAlarm"
            or "Delay"
            or "hto-mapfuncs"
            or "WinPopup"
            or "WAS"
            or "IProute"
            or "LVSSyncDaemonSwap"
            or "Xinetd"
            or "OCF"
            or "ids":
                cluster.Leave(
                    parts[0] == "SendArp"
                        ? $"{resource} on {home}: not needed, a floating address is announced to its "
                            + "neighbours as it comes"
                        : $"{resource} on {home}: has no counterpart"
                );
                break;
            default:
                Service(home, resource, parts);
                break;
        }
    }

    /// <summary><c>address[/netmask[/interface][/broadcast]]</c>. Heartbeat takes several slashes for one.</summary>
    private void Address(string home, string text)
    {
        var parts = text.Split('/', StringSplitOptions.RemoveEmptyEntries);
        var isV6 = parts[0].Contains(':', StringComparison.Ordinal);
        var name = cluster.FreeName(ResourceKind.Ip, $"ip_{parts[0].Split('.', ':')[^1]}");
        var netmask =
            parts.Length > 1 ? parts[1]
            : isV6 ? "64"
            : "24";
        var device = parts.Length > 2 && !char.IsAsciiDigit(parts[2][0]) ? parts[2] : null;
        cluster.Resources.Add(
            new ImportedResource(
                ResourceKind.Ip,
                name,
                [parts[0], netmask, device ?? "eth0", $"{Scripts}/{(isV6 ? "ipv6addr.sh" : "ipv4addr.sh")}"],
                home,
                Others(home)
            )
        );
        if (parts.Length < 2 || device is null)
            cluster.Leave(
                $"{text} on {home}: heartbeat found netmask and interface by the routes; /{netmask} on "
                    + $"{device ?? "eth0"} is assumed in [CM_IPADDRS], correct it"
            );
        var rest = parts.Skip(device is null ? 2 : 3).Where(b => !Broadcast.IsUsual(b, parts[0], netmask)).ToArray();
        if (rest.Length > 0)
            cluster.Leave(
                $"{text} on {home}: the broadcast address {string.Join('/', rest)} has no counterpart; drcm uses the "
                    + "last one of the network"
            );
        cluster.Carry($"{text} on {home}, as ip:{name}");
    }

    private void FileSystem(string home, string[] parts)
    {
        var (source, target, type, options) = (
            Device(parts[1]),
            parts[2],
            parts.Length > 3 ? parts[3] : "",
            parts.Length > 4 ? parts[4] : ""
        );
        var isDrbd = _drbd.Length > 0 && source.StartsWith(Devices, StringComparison.Ordinal);
        if (isDrbd)
            source = DiskSource.NameOf(_drbd);
        var isRemote =
            type is "nfs" or "nfs4" or "cifs" or "smbfs"
            || source.Contains(":/", StringComparison.Ordinal)
            || source.StartsWith("//", StringComparison.Ordinal);
        var isCifs = type is "cifs" or "smbfs" || source.StartsWith("//", StringComparison.Ordinal);
        var script =
            isCifs ? $"{Scripts}/cifs.sh"
            : isRemote || type.Length == 0 ? $"{Scripts}/nfs.sh"
            : $"{Scripts}/nfs.sh --type {type}";
        if (options.Length > 0)
            script += $" --options {options}";
        if (isDrbd)
            script += $" {DiskSource.KillUsers}";
        var name = cluster.FreeName(ResourceKind.Filesystem, target.Trim('/').Replace('/', '_'));
        cluster.Resources.Add(
            new ImportedResource(ResourceKind.Filesystem, name, [source, target, script], home, Others(home))
            {
                Options = isRemote ? [] : ["exclusive=yes"],
            }
        );
        if (!isRemote && !isDrbd)
        {
            cluster.Leave(
                $"Filesystem {source} on {target}: a disk must never be mounted twice, so it is exclusive; "
                    + "after a crash it moves only with self_fence or fence configured (docs/fencing.md)"
            );
        }
        cluster.Carry($"Filesystem {target} on {home}, as filesystem:{name}");
    }

    /// <summary>A disk may be named by an option of mount: <c>-Ldata</c>.</summary>
    private static string Device(string source) =>
        source switch
        {
            ['-', 'L', .. var label] => Tagged("LABEL", label),
            ['-', 'U', .. var uuid] => Tagged("UUID", uuid),
            _ => source,
        };

    private static string Tagged(string tag, string value) => $"{tag}={value.Trim()}";

    private void Service(string home, string resource, string[] parts)
    {
        var name = cluster.FreeName(ResourceKind.Service, Path.GetFileName(parts[0]));
        cluster.Resources.Add(
            new ImportedResource(
                ResourceKind.Service,
                name,
                [Path.GetFileName(parts[0]), $"{Scripts}/service.sh"],
                home,
                Others(home)
            )
            {
                Options = isFenced ? ["exclusive=yes"] : [],
            }
        );
        if (parts.Length > 1)
            cluster.Leave(
                $"{resource} on {home}: its arguments are not carried over; service.sh starts {parts[0]} "
                    + "as the system does"
            );
        cluster.Carry($"{parts[0]} on {home}, as service:{name}");
    }

    private ImmutableArray<string> Others(string home) => [.. cluster.Nodes.Select(n => n.Name).Where(n => n != home)];
}
