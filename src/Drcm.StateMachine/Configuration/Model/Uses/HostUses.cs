namespace Drcm.StateMachine.Configuration.Model.Uses;

/// <summary>Finds options in the units of services and in the templates of crontabs.</summary>
/// <remarks>All nodes must agree on the users of a file system, but units differ from host to host. So only cm.cfg
/// counts: <c>drcm config apply</c> adds the rows that it finds to the file that it applies, where people can see and
/// change them. <c>drcm config check</c> reports them.</remarks>
public static class HostUses
{
    /// <summary>Properties of a unit that name what it needs, and what starts it.</summary>
    public static ImmutableArray<string> Properties { get; } =
    [
        "RequiresMountsFor",
        "WorkingDirectory",
        "RootDirectory",
        "ReadWritePaths",
        "ExecStart",
        "Id",
        "LoadState",
        "ActiveState",
        "UnitFileState",
        "WantedBy",
        "RequiredBy",
        "UpheldBy",
        "TriggeredBy",
        "Persistent",
    ];

    /// <summary>Line in the properties of a unit that is not installed.</summary>
    public const string UnitNotFound = "LoadState=not-found";

    /// <summary>Resources that have their own <c>with</c> are skipped.</summary>
    /// <param name="kept">Further file systems that each resource uses; null: none.</param>
    public static ImmutableArray<FoundOption> Of(
        ClusterDefinition definition,
        IHostFacts host,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>>? kept = null
    )
    {
        var filesystems = definition.Resources.OfType<FilesystemDefinition>().ToArray();
        if (filesystems.Length == 0)
            return [];
        var (uses, listings) = (Topology.Of(definition).Uses, Listing.Of(definition));
        var known = kept is null ? uses : Relations.Joined(uses, kept);
        var found = ImmutableArray.CreateBuilder<FoundOption>();
        foreach (var resource in definition.Resources.Where(r => r.With.Length == 0))
        {
            var used = known.GetValueOrDefault(resource.Id, []);
            var others = filesystems
                .Where(f =>
                    !used.Contains(f.Id) && Listing.Find(listings, resource.Id).Meets(Listing.Find(listings, f.Id))
                )
                .ToArray();
            if (others.Length == 0)
                continue;
            (FilesystemDefinition Filesystem, string Why)[] told =
            [
                .. resource
                    .HostLines(host)
                    .SelectMany(l =>
                        others.Where(f => PathWords.IsBelow(l.Text, f.Target.TrimEnd('/'))).Select(f => (f, l.Why))
                    ),
            ];
            if (told.Length == 0)
                continue;
            ResourceId[] with = [.. used.Union(told.Select(t => t.Filesystem.Id)).Order()];
            found.Add(
                new FoundOption(
                    resource.Id,
                    $"with={string.Join(' ', with)}",
                    told[0].Why,
                    $"uses {string.Join(", ", with)}"
                )
            );
        }
        return found.ToImmutable();
    }
}
