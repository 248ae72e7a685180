using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Replaces promotable clones of <c>ocf:linbit:drbd</c> in a configuration, because drcm makes a host primary
/// when it mounts the file system: that gets the source <c>drbd:NAME</c>, and whatever runs with the master runs with
/// the file system.</summary>
internal sealed class PacemakerDisks
{
    private const string Parameters = "instance_attributes";
    private const string Device = "device";

    /// <summary>Names of devices of DRBD, with the name of the resource or without it.</summary>
    private const string Devices = "/dev/drbd";
    private const string ByName = "/dev/drbd/by-res/";

    /// <summary>Settings of the clone that say what drcm does anyway.</summary>
    private static readonly string[] Usual =
    [
        "promotable",
        "notify",
        "interleave",
        "ordered",
        "globally-unique",
        "clone-max",
        "clone-node-max",
        "master-max",
        "master-node-max",
        "promoted-max",
        "promoted-node-max",
        "target-role",
        "drbd_resource",
    ];

    private static readonly string[] PlainRoles = ["", "Started", "Master", "Promoted"];
    private static readonly string[] PlainActions = ["", "start", "promote"];
    private static readonly string[] Constraints = ["rsc_colocation", "rsc_order", "rsc_location"];

    private readonly CibElement _configuration;
    private readonly ImmutableArray<Disk> _disks;

    private PacemakerDisks(CibElement configuration, ImportedCluster cluster)
    {
        _configuration = configuration;
        Disk[] found = [.. configuration.All("clone", "master").Select(Find).OfType<Disk>()];
        // A file system that two of them claim is on neither for certain.
        _disks = [.. found.Where(d => found.Count(o => o.Filesystem == d.Filesystem) == 1)];
        foreach (var disk in _disks)
        {
            cluster.Carry(
                $"ocf:linbit:drbd {disk.Primitive.Id} as the source {disk.Source} of {disk.Filesystem.Id}: "
                    + "drcm makes its host primary"
            );
            cluster.Leave(
                $"{disk.Source}: start DRBD at boot (systemctl enable drbd), and let its fence-peer handler ask drcm; "
                    + "drcm config check on each host has the lines (docs/drbd.md)"
            );
        }
    }

    public static CibElement Resolve(CibElement configuration, ImportedCluster cluster)
    {
        var disks = new PacemakerDisks(configuration, cluster);
        return disks._disks.IsEmpty ? configuration : disks.Resolved(configuration);
    }

    /// <summary>Removes <c>exclusive=yes</c> from the services that start after a file system on DRBD, on its node.
    /// DRBD protects their data, and the option would make each takeover wait for fencing.</summary>
    public static void FreeServices(ImportedCluster cluster)
    {
        var open = new Queue<ImportedListing>(
            cluster.Resources.Where(r =>
                r.Kind == ResourceKind.Filesystem && DiskSource.ResourceOf(r.Values[0]) is not null
            )
        );
        var onDisk = new HashSet<string>();
        while (open.TryDequeue(out var listing))
        {
            if (!onDisk.Add(listing.Name))
                continue;
            var group = cluster.Groups.Find(g => g.Members.Any(m => m.ToString() == listing.Name));
            var later = (group?.Members ?? []).SkipWhile(m => m.ToString() != listing.Name);
            var with = cluster
                .Groups.Concat<ImportedListing>(cluster.Resources)
                .Where(l => l.Related("with").Any(other => other == listing.Name || other == group?.Name));
            var members = later.Concat((listing as ImportedGroup)?.Members ?? []).ToHashSet();
            foreach (var next in with.Concat(cluster.Resources.Where(r => members.Contains(r.Id))))
                open.Enqueue(next);
        }
        foreach (var name in onDisk.Where(n => n.StartsWith("service:", StringComparison.Ordinal)))
            cluster.Change(name, l => l with { Options = l.Options.Remove("exclusive=yes") });
    }

    /// <returns>Null: it is no DRBD resource with one primary, or not for one file system.</returns>
    private Disk? Find(CibElement clone)
    {
        if (
            clone.All("primitive").ToArray() is not [{ } drbd]
            || drbd["type"] != "drbd"
            || PacemakerResources.Peek(drbd, "drbd_resource") is not { Length: > 0 } name
        )
            return null;
        if (
            clone
                .Pairs(PacemakerDefaults.Meta)
                .Any(p => p["name"] is "master-max" or "promoted-max" && p["value"] != "1")
        )
            return null;
        var filesystems = _configuration
            .All("primitive")
            .Where(p => PacemakerResources.KindOf(p) == ResourceKind.Filesystem)
            .ToArray();
        var named = filesystems
            .Where(f =>
                PacemakerResources.Peek(f, Device) is var device
                && (device == ByName + name || device == $"{ByName}{name}/0")
            )
            .ToArray();
        var numbered = filesystems.Where(f => IsNumbered(PacemakerResources.Peek(f, Device)));
        if (named.Length == 0)
            named = [.. numbered.Where(f => IsWith(f, clone, drbd))];
        return named is [{ } filesystem]
            ? new Disk(clone, drbd, filesystem, UnitOf(filesystem), DiskSource.NameOf(name))
            : null;
    }

    private static bool IsNumbered(string device) =>
        device.StartsWith(Devices, StringComparison.Ordinal) && !device.StartsWith(ByName, StringComparison.Ordinal);

    /// <summary>A constraint names the file system, or its group, and the clone.</summary>
    private bool IsWith(CibElement filesystem, CibElement clone, CibElement drbd)
    {
        var unit = UnitOf(filesystem);
        return _configuration
            .All("rsc_colocation", "rsc_order")
            .Select(Names)
            .Any(names => names.Any(unit.Contains) && names.Any(n => n == clone.Id || n == drbd.Id));
    }

    /// <summary>The IDs of a resource, its group, and the other members.</summary>
    private ImmutableArray<string> UnitOf(CibElement resource) =>
        _configuration.All("group").FirstOrDefault(g => g.Children.Contains(resource)) is { } group
            ? [group.Id, .. group.Children.Select(c => c.Id)]
            : [resource.Id];

    private static ImmutableArray<string> Names(CibElement constraint) =>
        [
            .. new[] { "rsc", "with-rsc", "first", "then" }.Select(n => constraint[n]).Where(n => n.Length > 0),
            .. constraint.All("resource_ref").Select(r => r.Id),
        ];

    private CibElement Resolved(CibElement element)
    {
        if (_disks.Any(d => d.Promoted == element))
            return Settled(element);
        if (_disks.FirstOrDefault(d => d.Filesystem == element) is { } disk)
            return Mounted(element, disk.Source);
        return Constraints.Contains(element.Name)
            ? _disks.Where(d => Names(element).Any(d.Has)).Aggregate(element, Renamed)
            : new CibElement(element.Name, element.Attributes, [.. element.Children.Select(Resolved)]);
    }

    /// <summary>Marks what drcm does as well. The import lists the rest.</summary>
    public static CibElement Settled(CibElement clone)
    {
        clone.Settle();
        foreach (var part in clone.All())
        {
            if (part.Name == "primitive")
                part.Settle("class", "provider", "type");
            else if (part.Name == "op")
                part.Settle("name", "interval", "timeout", "role");
            else if (part.Name == CibElement.Pair && Usual.Contains(part["name"]))
                part.Done();
        }
        return clone;
    }

    private static CibElement Mounted(CibElement element, string source) =>
        element.Name == CibElement.Pair && element["name"] == Device
            ? new CibElement(
                element.Name,
                [.. element.Attributes.Select(a => a.Name == "value" ? (a.Name, source) : a)],
                []
            )
            : new CibElement(
                element.Name,
                element.Attributes,
                [.. element.Children.Select(c => c.Name is Parameters or CibElement.Pair ? Mounted(c, source) : c)]
            );

    /// <summary>The constraint with the file system in the place of the clone.</summary>
    private static CibElement Renamed(CibElement constraint, Disk disk)
    {
        if (!IsPlain(constraint))
            return constraint;
        string[] others = [.. Names(constraint).Where(n => !disk.Has(n))];
        var isWithin = Array.Exists(others, disk.Unit.Contains);
        if (constraint.Name == "rsc_location" || !others.All(disk.Unit.Contains))
            return Rename(constraint, disk, isWithin)!;
        // It is between the two, and the source of the file system says the same.
        foreach (var part in constraint.All())
            part.Settle(
                "rsc",
                "with-rsc",
                "rsc-role",
                "with-rsc-role",
                "first",
                "then",
                "first-action",
                "then-action",
                "score",
                "kind",
                "role",
                "action",
                "sequential",
                "require-all",
                "symmetrical"
            );
        return constraint;
    }

    private static bool IsPlain(CibElement constraint) =>
        constraint
            .All()
            .SelectMany(e => e.Attributes)
            .All(a =>
                a.Name.EndsWith("role", StringComparison.Ordinal)
                    ? PlainRoles.Contains(a.Value)
                    : !a.Name.EndsWith("action", StringComparison.Ordinal) || PlainActions.Contains(a.Value)
            );

    /// <param name="isThere">The constraint names the unit of the file system already, so the clone is only left
    /// out.</param>
    private static CibElement? Rename(CibElement element, Disk disk, bool isThere)
    {
        if (element.Name == "resource_ref")
            return !disk.Has(element.Id) ? element
                : isThere ? null
                : new CibElement(element.Name, [("id", disk.Filesystem.Id)], []);
        var attributes = element
            .Attributes.Where(a =>
                !a.Name.EndsWith("role", StringComparison.Ordinal)
                && !a.Name.EndsWith("action", StringComparison.Ordinal)
            )
            .Select(a => a.Name != "id" && disk.Has(a.Value) ? (a.Name, disk.Filesystem.Id) : a);
        ImmutableArray<CibElement> children =
        [
            .. element.Children.Select(c => Rename(c, disk, isThere)).OfType<CibElement>(),
        ];
        return element.Name == "resource_set" && children.IsEmpty
            ? null
            : new CibElement(element.Name, [.. attributes], children);
    }

    /// <param name="Unit">IDs of the file system, its group, and the other members.</param>
    private sealed record Disk(
        CibElement Promoted,
        CibElement Primitive,
        CibElement Filesystem,
        ImmutableArray<string> Unit,
        string Source
    )
    {
        public bool Has(string id) => id == Promoted.Id || id == Primitive.Id;
    }
}
