namespace Drcm.StateMachine.Configuration.Model;

public sealed record FilesystemDefinition : ScriptedDefinition
{
    private const string IdentityPrefix = "filesystem:";

    internal static KindLayout Layout =>
        new()
        {
            Kind = ResourceKind.Filesystem,
            Level = FeatureLevel.First,
            Word = "filesystem",
            LogFile = "filesystem_resource.log",
            StartOrder = 2,
            Section = "CM_FILESYSTEMS",
            HomeKey = "node_filesystems",
            BackupKey = "node_backup_filesystems",
            CheckKey = "filesystems_check",
            CheckInterval = TimeSpan.FromSeconds(30),
            Fields = ["nickname", "source", "target", "resource_script"],
            Remark =
                "A file system. source: a device, UUID=…, LABEL=…, SERVER:/DIRECTORY, or drbd:RESOURCE. "
                + "target: the mount point.",
            CanBeSeen = true,
            IsKeptBy = n => n.KeepFilesystems,
            Read = (id, v) =>
                new FilesystemDefinition
                {
                    Id = id,
                    Source = v[1],
                    Target = v[2],
                    Script = v[3],
                },
            Example = """
                data, 192.168.122.1:/data, /data, /etc/drcm/resources/nfs.sh
                ##shop, 192.168.122.1:/shop, /srv/shop, /etc/drcm/resources/nfs.sh
                """,
            StandIn = s => [s.Name, $"{s.Directory}/{s.Name}", s.Script],
        };

    public required string Source { get; init; }

    public required string Target { get; init; }

    /// <summary>The DRBD resource whose disk it is on, from the source <c>drbd:r0</c>; null: it is on no such disk, or
    /// names its device.</summary>
    public string? ReplicatedDisk => DiskSource.ResourceOf(Source);

    /// <summary>The same for every way to write the disk and the mount point.</summary>
    public override string Identity => $"{IdentityPrefix}{Disk} {WithoutNeedlessSlashes(Target)}";

    /// <summary>The DRBD resource in an <see cref="Identity"/>; null: it names none.</summary>
    public static string? DiskIn(string identity) =>
        identity is not null && identity.StartsWith(IdentityPrefix, StringComparison.Ordinal)
            ? DiskSource.ResourceOf(identity[IdentityPrefix.Length..].Split(' ')[0])
            : null;

    /// <summary>The source, in the same way for every spelling.</summary>
    internal string Disk => DiskTag.Of(Source)?.Identity ?? WithoutNeedlessSlashes(Source);

    internal override string IdentityAt(int level) =>
        level < FeatureLevel.Third ? $"filesystem:{Source} {Target.TrimEnd('/')}" : Identity;

    public override string Summary => $"{Secrets.Shown(Source)} {Target}";

    internal override ImmutableArray<string> Columns => [Id.Nickname, Source, Target, Script];

    /// <summary>A file system uses the one that its mount point is in. Two file systems on the same directory do not
    /// use each other.</summary>
    internal override ImmutableArray<string> Paths
    {
        get
        {
            var path = Target.TrimEnd('/');
            return [path[..Math.Max(0, path.LastIndexOf('/'))], Source];
        }
    }

    internal override ImmutableArray<(string Name, string Value)> AgentParameters =>
        [("device", Source.StartsWith('/') ? Source : DiskTag.Of(Source)?.ForAgent ?? Source), ("directory", Target)];

    /// <summary>A script that calls mount(8) would take <c>-U …</c> for an option of its own.</summary>
    private protected override ScriptLine OwnScriptFor(ScriptAction action) =>
        new(
            Script,
            Source.StartsWith('-') ? $"{DiskTag.Of(Source)}" : Source,
            Target,
            action switch
            {
                ScriptAction.Start => "mount",
                ScriptAction.Stop => "unmount",
                ScriptAction.Watch or ScriptAction.Status or ScriptAction.CatchUp or ScriptAction.Push => action.Word(),
            }
        )
        {
            Environment = IsExclusive ? ["DRCM_EXCLUSIVE=1"] : [],
        };

    public override bool IsAnotherThan(ResourceDefinition row) => Identity != row.Identity;

    /// <summary>Reports parameters of an OCF agent that name another disk or mount point than the row, because drcm
    /// watches those of the row.</summary>
    internal override IEnumerable<Diagnostic> Check(SourceMap sources, IHostFacts host)
    {
        foreach (var (name, value) in Agent?.Parameters ?? [])
        {
            if (
                Identity
                == (
                    name switch
                    {
                        "device" => this with { Source = value },
                        "directory" => this with { Target = value },
                        _ => this,
                    }
                ).Identity
            )
                continue;
            yield return Diagnostic.Warning(
                sources.Of(Id, "resource_script"),
                $"{Agent} of {Id} gets {name}={value}, and drcm looks for what the row has instead",
                $"write {value} into the row, and remove {name}="
            );
        }
        foreach (var finding in base.Check(sources, host))
            yield return finding;
    }

    private static string WithoutNeedlessSlashes(string path) =>
        path.StartsWith('/') ? $"/{string.Join('/', path.Split('/').Where(name => name is not ("" or ".")))}" : path;
}

/// <summary>Finds file systems that are destroyed if two nodes mount them.</summary>
internal static class SharedDisks
{
    /// <summary>Types of file systems that several nodes may mount at the same time.</summary>
    private static readonly string[] ClusterTypes = ["gfs2", "ocfs2"];

    /// <summary>True for a block device with a file system for one node.</summary>
    public static bool IsOne(FilesystemDefinition filesystem) =>
        (
            filesystem.Source.StartsWith("/dev/", StringComparison.Ordinal)
            || filesystem.ReplicatedDisk is not null
            || DiskTag.Of(filesystem.Source) is not null
        )
        && !filesystem
            .Script.Split([' ', '='], StringSplitOptions.RemoveEmptyEntries)
            .Any(w => ClusterTypes.Contains(w, StringComparer.Ordinal));
}
