using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Converts clones: their resources are at home on several nodes, and checks keep what was colocated with them
/// where they work.</summary>
internal sealed class PacemakerClones
{
    /// <summary>Seconds between two looks through an agent whose resource has no monitor. Each starts a
    /// program.</summary>
    private const int IntervalOfAgents = 10;

    /// <summary>File systems that many hosts mount without a lock manager.</summary>
    private static readonly string[] FromServers = ["nfs", "nfs4", "cifs", "ceph", "glusterfs"];

    private readonly ImportedCluster _cluster;
    private readonly ImmutableArray<PacemakerUnit> _units;
    private readonly ImportedOrder _order;

    /// <summary>The check of each resource that something was colocated with.</summary>
    private readonly Dictionary<ResourceId, ImportedCheck> _checks = [];

    /// <param name="units">What runs on one node.</param>
    public PacemakerClones(
        CibElement configuration,
        ImmutableArray<PacemakerUnit> units,
        PacemakerResources converter,
        ImportedCluster cluster
    )
    {
        (_cluster, _units, _order) = (cluster, units, new ImportedOrder(cluster));
        All = [.. configuration.All("clone").Where(IsPlain).Select(c => Unit(c, converter))];
    }

    /// <summary>The clones that were converted.</summary>
    public ImmutableArray<PacemakerUnit> All { get; }

    /// <summary>Finds the home nodes. If there are fewer copies than nodes, the others are backups.</summary>
    public void Place(PacemakerPlaces places)
    {
        foreach (var clone in All)
        {
            string[] nodes = [.. places.Allowed(clone).OrderByDescending(n => n.Score).Select(n => n.Name)];
            if (nodes.Length == 0)
            {
                _cluster.Leave(
                    $"{clone.Id}: the location constraints allow no node; write its services into the "
                        + "lists of a [CM_NODE]"
                );
                continue;
            }
            _ = int.TryParse(clone.Element.Take(PacemakerDefaults.Meta, "clone-max"), out var max);
            var copies = max > 0 ? Math.Min(max, nodes.Length) : nodes.Length;
            foreach (var (_, service) in clone.Members)
            {
                _cluster.Change(service.ToString(), l =>
                    l with
                    {
                        Home = nodes[0],
                        Copies = [.. nodes[1..copies]],
                        Backups = [.. nodes[copies..]],
                    }
                );
            }
        }
    }

    /// <summary>Converts the constraints that name clones, unless they also name what was not imported.</summary>
    public void Relate(CibElement configuration)
    {
        var orders = Pairs(configuration.All("rsc_order"));
        var colocations = Pairs(configuration.All("rsc_colocation").Where(c => CibScore.Of(c["score"]) > 0));
        // Orders decide in which direction "with" goes.
        foreach (var pair in orders.Concat(colocations))
        {
            pair.Settle();
            if (Clone(pair.Resource) is { } later && Clone(pair.Other) is { } earlier)
                With(later.Members[0].Resource, earlier.Members[^1].Resource);
        }
        foreach (var pair in colocations.Where(IsMixed))
            Colocate(pair);
        foreach (var pair in orders.Where(IsMixed))
        {
            if (Clone(pair.Resource) is not null)
                Leave(
                    pair,
                    $"{pair.Resource} does not wait for {pair.Other}; if it binds to an address that comes "
                        + "later, set net.ipv4.ip_nonlocal_bind=1"
                );
            else if (!colocations.Any(c => c.Resource == pair.Resource && c.Other == pair.Other))
                Leave(
                    pair,
                    $"{pair.Resource} does not wait for {pair.Other}; write needs into [CM_OPTIONS] if it has "
                        + "to (docs/groups.md)"
                );
        }
    }

    private ImmutableArray<PacemakerConstraint> Pairs(IEnumerable<CibElement> constraints) =>
        [
            .. constraints
                .Select(PacemakerConstraint.Of)
                .Where(pairs => pairs.All(p => IsKnown(p.Resource) && IsKnown(p.Other)))
                .Where(pairs => pairs.All(p => (Clone(p.Resource) ?? Clone(p.Other)) is not null))
                .SelectMany(pairs => pairs),
        ];

    private PacemakerUnit? Clone(string id) => All.FirstOrDefault(c => c.Has(id));

    private bool IsKnown(string id) => Clone(id) is not null || _units.Any(u => u.Has(id));

    private bool IsMixed(PacemakerConstraint pair) => Clone(pair.Resource) is null || Clone(pair.Other) is null;

    /// <summary>True if the copies know nothing of each other, and need nothing that only Pacemaker starts.</summary>
    private static bool IsPlain(CibElement clone) =>
        clone.All("primitive").Any()
        && clone.All("primitive").All(IsPlainPart)
        && !Array.Exists(["promotable", "notify", "globally-unique"], name =>
            clone.Peek(PacemakerDefaults.Meta, name) is "true"
        );

    private static bool IsPlainPart(CibElement primitive) =>
        PacemakerResources.KindOf(primitive) switch
        {
            ResourceKind.Service => !PacemakerObstacles.NeedsLocks(primitive),
            ResourceKind.Filesystem => FromServers.Contains(PacemakerResources.Peek(primitive, "fstype")),
            _ => false,
        };

    /// <summary>In a group, each service starts after the one before it.</summary>
    private PacemakerUnit Unit(CibElement clone, PacemakerResources converter)
    {
        ImmutableArray<(string Id, ResourceId Resource)> members =
        [
            .. clone.All("primitive").Select(p => (p.Id, converter.Add(p, isClone: true)!.Id)),
        ];
        foreach (var (later, earlier) in members.Skip(1).Zip(members))
            With(later.Resource, earlier.Resource);
        clone.Settle();
        foreach (var group in clone.All("group"))
            group.Settle();
        return new PacemakerUnit(clone, clone.Id, members);
    }

    /// <summary>On each node, one service follows the other.</summary>
    private void With(ResourceId later, ResourceId earlier)
    {
        var name = earlier.ToString();
        if (_order.TryAdd(later.ToString(), name))
            _cluster.Change(later.ToString(), l => l.Relate("with", name));
    }

    /// <summary>Whichever of the two was said to follow the other: here, the copies stay and the rest moves.</summary>
    private void Colocate(PacemakerConstraint pair)
    {
        var clone = Clone(pair.Other) ?? Clone(pair.Resource)!;
        var id = Clone(pair.Other) is null ? pair.Other : pair.Resource;
        var name = _units.First(u => u.Has(id)).NameOf(id);
        foreach (var (member, primitive) in clone.Members.Zip(clone.Element.All("primitive")))
        {
            if (!_checks.TryGetValue(member.Resource, out var check))
            {
                var resource = _cluster.Resources.First(r => r.Id == member.Resource);
                check = Check(_cluster.FreeCheck(member.Id), resource, primitive);
                _cluster.Checks.Add(_checks[member.Resource] = check);
            }
            _cluster.Change(name, l => l.Relate("with", check.Name));
        }
        if (id == pair.Other)
            Leave(pair, $"{clone.Id} ran only beside {name}; here it runs on every node");
    }

    private static ImportedCheck Check(string nickname, ImportedResource resource, CibElement primitive)
    {
        if (resource.Kind == ResourceKind.Filesystem)
            return new ImportedCheck(nickname, $"/usr/bin/mountpoint -q {ShellWords.Quoted(resource.Values[1])}", []);
        if (primitive["class"] != "ocf")
            return new ImportedCheck(nickname, $"service {resource.Values[0]}", []);
        var interval = PacemakerResources.Interval(primitive) ?? IntervalOfAgents;
        return new ImportedCheck(nickname, resource.Values[1], [$"check_interval={interval}", "fall=1"]);
    }

    private void Leave(PacemakerConstraint pair, string why) =>
        _cluster.Leave($"{pair.Element.Name} {pair.Element.Id}: {why}");
}
