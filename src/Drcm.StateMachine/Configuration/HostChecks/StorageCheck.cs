using System.Text.RegularExpressions;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Finds mount points and shared disks that a host lacks, and disks that are nearly full.</summary>
internal static partial class StorageCheck
{
    /// <summary>A disk is nearly full if less than this is free, and less than one part in <see cref="FreeParts"/>.
    /// Either limit alone would be wrong for very small or very large disks.</summary>
    private const long FreeBytesMin = 1024L * 1024 * 1024;

    private const int FreeParts = 20;

    /// <param name="here">The node of this host; null if it is not known.</param>
    public static IEnumerable<Diagnostic> Mounts(
        ClusterDefinition definition,
        NodeDefinition? here,
        SourceMap sources,
        IHostFacts host
    )
    {
        // A look at a stale mount would hang.
        var mounted = (host.Read("/proc/self/mounts") ?? "")
            .Split('\n')
            .Select(l => l.Split(' '))
            .Where(l => l.Length > 1)
            .Select(l => l[1].Replace("\\040", " ", StringComparison.Ordinal))
            .ToHashSet(StringComparer.Ordinal);
        foreach (var filesystem in definition.Resources.OfType<FilesystemDefinition>())
        {
            if (here is not null && !ReleaseRules.MayRun(here, filesystem.Id))
                continue;
            if (mounted.Contains(filesystem.Target.TrimEnd('/')))
                continue;
            if (MountPoint(definition, filesystem, host) is var (what, remedy))
                yield return Lacks(filesystem, "target", what, remedy);
            if (IsDiskMissing(definition, filesystem, host))
            {
                yield return Lacks(
                    filesystem,
                    "source",
                    $"this host has no disk {filesystem.Source}",
                    "attach the shared disk to this host, or write a name that lsblk -f lists on every node"
                );
            }
        }

        Diagnostic Lacks(FilesystemDefinition row, string field, string what, string remedy) =>
            Diagnostic.Warning(sources.Of(row.Id, field), what, remedy) with
            {
                Prevents = row.Id,
            };
    }

    /// <summary>The directories that drcm writes to on this host.</summary>
    public static IEnumerable<Diagnostic> Room(CmConfigFile file, NodeDefinition? here, IHostFacts host)
    {
        var copies =
            from row in file.Definition?.Replications ?? []
            where here is not null && ReleaseRules.MayRun(here, row.Follows)
            where !IsOnClusterDisk(file.Definition!, row.Directory)
            select row.Directory;
        // Directories with the same figures are on the same disk.
        return copies
            .Prepend(file.Local.LogDir)
            .Prepend(file.Local.SpoolDir)
            .Select(path => (Path: path, Room: host.RoomAt(path)))
            .Where(d => d.Room is { Free: < FreeBytesMin } room && room.Free < room.Size / FreeParts)
            .DistinctBy(d => d.Room!.Value.Size)
            .Select(d =>
                Diagnostic.Warning(
                    default,
                    $"only {Words.Size(d.Room!.Value.Free)} are free for {d.Path}",
                    "free space on that disk"
                ) with
                {
                    Fault = new HostFault(HostFaultKind.Room, d.Path),
                }
            );
    }

    /// <summary>Whether the path is in a file system of the cluster. Only the node that has mounted it can see
    /// it.</summary>
    public static bool IsOnClusterDisk(ClusterDefinition definition, string path) =>
        definition.Resources.Any(r =>
            r is FilesystemDefinition disk
            && $"{path}/".StartsWith($"{disk.Target.TrimEnd('/')}/", StringComparison.Ordinal)
        );

    private static (string What, string Remedy)? MountPoint(
        ClusterDefinition definition,
        FilesystemDefinition filesystem,
        IHostFacts host
    )
    {
        var target = filesystem.Target.TrimEnd('/');
        if (target is not ['/', ..] || IsOnClusterDisk(definition, target[..target.LastIndexOf('/')]))
            return null;
        return host.Stat(target) switch
        {
            { IsDirectory: false } => (
                $"the mount point {target} is a file",
                "move it away, and make a directory there"
            ),
            null when NeedsMountPoint(host.Read(ScriptWords.First(filesystem.Script)) ?? "") => (
                $"the mount point {target} is missing",
                $"mkdir -p {ShellWords.Quoted(target)}"
            ),
            _ => null,
        };
    }

    /// <summary>The scripts of drcm and the OCF agent make the directory. A script of the site may not.</summary>
    private static bool NeedsMountPoint(string script) =>
        MountCommand().IsMatch(script) && !script.Contains("mkdir", StringComparison.Ordinal);

    /// <summary>False if something else may provide the disk on the owner alone: a script of the site, an earlier
    /// member of its group, or a resource that it needs.</summary>
    private static bool IsDiskMissing(ClusterDefinition definition, FilesystemDefinition filesystem, IHostFacts host)
    {
        var onlyMounts =
            filesystem.Agent is { Type: "Filesystem" }
            || ScriptWords.First(filesystem.Script).EndsWith("/resources/nfs.sh", StringComparison.Ordinal);
        var group = Topology.Of(definition).Groups.GetValueOrDefault(filesystem.Id);
        if (
            !onlyMounts
            || filesystem.Needs.Length > 0
            || group?.Before(filesystem.Id).Any(m => m.Kind is ResourceKind.Service or ResourceKind.Application) == true
        )
            return false;
        if (DiskTag.Of(filesystem.Source) is not { } tag)
            return filesystem.Source.StartsWith("/dev/", StringComparison.Ordinal)
                && host.Stat(filesystem.Source) is null;
        // Without udev, there are no such links. Case does not matter in a UUID.
        var name = tag.Path.LastIndexOf('/');
        return host.Stat("/dev/disk") is not null
            && host.Stat(tag.Path) is null
            && !host.Names(tag.Path[..name]).Contains(tag.Path[(name + 1)..], StringComparer.OrdinalIgnoreCase);
    }

    [GeneratedRegex("""^[^#\n]*?(?<![\w.-])mount[ \t]+["$-]""", RegexOptions.Multiline, matchTimeoutMilliseconds: -1)]
    private static partial Regex MountCommand();
}
