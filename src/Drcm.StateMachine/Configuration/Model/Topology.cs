using System.Runtime.CompilerServices;
using Drcm.StateMachine.Configuration.Model.Uses;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>A definition arranged for decisions: the candidates of each slot in order, and the configured voters.
/// Computed once per definition.</summary>
public sealed class Topology
{
    private static readonly ConditionalWeakTable<ClusterDefinition, Topology> Known = new();

    private readonly ILookup<ResourceId, SlotId> _byResource;
    private readonly ILookup<NodeId, SlotTopology> _byHome;
    private readonly Dictionary<SlotId, SlotTopology> _byId;
    private ImmutableSortedDictionary<ResourceId, TimeSpan>? _usersTime;
    private ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>>? _order;

    /// <summary>The topology that was requested last. It saves look-ups, because a daemon has one definition and
    /// requests its topology several times for each event.</summary>
    private static Topology? _newest;

    private Topology(ClusterDefinition definition)
    {
        Definition = definition;
        Sites = new Sites(definition.Nodes);
        Resources = definition.Resources.DistinctBy(r => r.Id).ToImmutableSortedDictionary(r => r.Id, r => r);
        Nodes = definition.Nodes.DistinctBy(n => n.Id).ToImmutableSortedDictionary(n => n.Id, n => n);
        WantedVoters = [.. definition.Nodes.Where(n => n.IsVoter).Select(n => n.Id)];
        Slots = SlotsOf(definition, Resources);
        InOrder = [.. Slots.Values];
        Links =
        [
            .. definition
                .Resources.OfType<IpAddressDefinition>()
                .Select(ip => ip.Link)
                .Distinct(StringComparer.Ordinal),
        ];
        Checks = definition
            .Checks.DistinctBy(c => c.Nickname)
            .ToImmutableSortedDictionary(c => c.Nickname, c => c, StringComparer.Ordinal);
        Uses = FilesystemUses.Of(definition);
        After = StartOrder.Of(definition, Uses);
        Groups = GroupDefinition.ByMember(definition.Groups);
        Unit.Join(Slots, After);
        Follows = Followed.Of(Slots, Uses);
        Needs = Relations.Needs(Resources, After);
        NeededBy = Relations.Reverse(Needs);
        Apart = Relations.Apart(Slots);
        _byResource = InOrder.Select(s => s.Id).ToLookup(s => s.Resource);
        _byHome = InOrder.ToLookup(s => s.Id.Home);
        _byId = InOrder.ToDictionary(s => s.Id);
        Databases = [.. InOrder.Where(s => s.Resource is DatabaseDefinition)];
        Disks = [.. InOrder.Where(s => s.Resource is FilesystemDefinition { ReplicatedDisk: not null })];
        Filesystems = [.. Resources.Keys.Where(r => r.Kind == ResourceKind.Filesystem)];
        foreach (var slot in InOrder)
            slot.Follow(Uses);
    }

    public ClusterDefinition Definition { get; }

    public Sites Sites { get; }

    public ImmutableSortedDictionary<NodeId, NodeDefinition> Nodes { get; }

    public ImmutableSortedDictionary<ResourceId, ResourceDefinition> Resources { get; }

    public ImmutableSortedDictionary<SlotId, SlotTopology> Slots { get; }

    /// <summary>The slots, sorted by identifier.</summary>
    public ImmutableArray<SlotTopology> InOrder { get; }

    /// <summary>The slots of replicated databases, sorted.</summary>
    public ImmutableArray<SlotTopology> Databases { get; }

    /// <summary>All file systems, sorted.</summary>
    public ImmutableArray<ResourceId> Filesystems { get; }

    /// <summary>The slots of file systems on DRBD, sorted.</summary>
    public ImmutableArray<SlotTopology> Disks { get; }

    /// <summary><see cref="IpAddressDefinition.Link"/> of all addresses, each once.</summary>
    public ImmutableArray<string> Links { get; }

    /// <summary>The checks by nickname.</summary>
    public ImmutableSortedDictionary<string, CheckDefinition> Checks { get; }

    /// <summary>The resources that each resource uses, mostly file systems. Resources that use nothing are left
    /// out.</summary>
    public ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Uses { get; }

    /// <summary>The resources after which each resource starts: those that it uses, and the members before it in its
    /// group.</summary>
    public ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> After { get; }

    /// <summary>The group of each member.</summary>
    public ImmutableSortedDictionary<ResourceId, GroupDefinition> Groups { get; }

    /// <summary>Resources that each slot uses and that do not move with it. It runs where they run. Slots that follow
    /// nothing are left out.</summary>
    public ImmutableSortedDictionary<SlotId, ImmutableArray<ResourceId>> Follows { get; }

    /// <summary>The resources that have to run somewhere in the cluster before each resource starts. Resources that
    /// need nothing are left out.</summary>
    public ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Needs { get; }

    /// <summary>The resources that need each resource.</summary>
    public ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> NeededBy { get; }

    /// <summary>The resources with which each slot avoids sharing its node. Slots that avoid nothing are left
    /// out.</summary>
    public ImmutableSortedDictionary<SlotId, ImmutableArray<ResourceId>> Apart { get; }

    /// <summary>The voters that the configuration asks for; <c>ClusterState.Voters</c> has the present ones.</summary>
    public ImmutableSortedSet<NodeId> WantedVoters { get; }

    /// <summary>The name of a resource in a sentence about several resources: its group, if all members of the group
    /// are among them.</summary>
    public string NameOf(ResourceId resource, ImmutableArray<ResourceId> among) =>
        Groups.TryGetValue(resource, out var group) && group.Members.All(among.Contains)
            ? group.Name
            : resource.ToString();

    /// <summary>The slots of a resource, one for each of its homes.</summary>
    public IEnumerable<SlotId> SlotsOf(ResourceId resource) => _byResource[resource];

    /// <summary>The slot with this identifier; null if it is not configured. Faster than <see cref="Slots"/>.</summary>
    public SlotTopology? SlotOf(SlotId id) => _byId.GetValueOrDefault(id);

    /// <summary>The slots whose home is the node.</summary>
    public IEnumerable<SlotTopology> AtHomeOn(NodeId node) => _byHome[node];

    /// <summary>The checks that a node makes: those of everything that it may run.</summary>
    public ImmutableArray<CheckDefinition> ChecksOn(NodeId node) =>
        Checks.IsEmpty
            ? []
            :
            [
                .. InOrder
                    .Where(s => s.Lists(Definition, node))
                    .SelectMany(s => s.Unit.Checks)
                    .Distinct()
                    .Order(StringComparer.Ordinal)
                    .Select(c => Checks[c]),
            ];

    /// <summary>Nicknames of the unit's checks with <c>expect=one</c>.</summary>
    public ImmutableArray<string> RolesOf(Unit unit) => unit.Checks.RemoveAll(check => !Checks[check].IsRole);

    /// <summary>Whether the name, as <c>check:primary</c>, is that of a check with <c>expect=one</c>.</summary>
    public bool IsRole(string name) =>
        CheckDefinition.NicknameIn(name) is { } nickname && Checks.GetValueOrDefault(nickname) is { IsRole: true };

    /// <summary>True if the resource has to stop before an exclusive one can be released. Addresses and crontabs never
    /// wait.</summary>
    public bool UsesExclusive(ResourceId resource) =>
        After.TryGetValue(resource, out var before)
        && before.Any(b => !b.Kind.IsAlwaysExclusive() && Resources[b].IsExclusive);

    /// <summary>True if one node at a time runs the resource, and every node that may run it checks whether it was
    /// started there without drcm.</summary>
    public bool IsLookedFor(ResourceDefinition resource) =>
        resource
            is {
                Id.Kind: ResourceKind.Service or ResourceKind.Application,
                Foreign: not ForeignPolicy.Ignore,
                AnswersStatus: true
            }
        && (resource.IsExclusive || UsesExclusive(resource.Id));

    /// <summary>How long the resource may have to wait until everything that starts after it has stopped. Resources
    /// that depend on each other stop one after the other, all others at the same time. Earlier releases do not count
    /// this time.</summary>
    public TimeSpan UsersTime(ResourceId resource, int level)
    {
        if (level < FeatureLevel.Second || resource.Kind.IsAlwaysExclusive())
            return TimeSpan.Zero;
        _usersTime ??= UsersTimes();
        return _usersTime.GetValueOrDefault(resource);
    }

    /// <summary>Computes <see cref="UsersTime"/> of all resources. Each is counted after all resources that start after
    /// it. The loop ends, because <see cref="Configuration.Reading"/> refuses an order with a cycle.</summary>
    private ImmutableSortedDictionary<ResourceId, TimeSpan> UsersTimes()
    {
        var open = After.ToDictionary(a => a.Key, _ => 0);
        foreach (var before in After.Values.SelectMany(b => b))
            open[before] = open.GetValueOrDefault(before) + 1;
        var times = ImmutableSortedDictionary.CreateBuilder<ResourceId, TimeSpan>();
        var next = new Stack<ResourceId>(open.Where(o => o.Value == 0).Select(o => o.Key));
        while (next.TryPop(out var user))
        {
            var time = Resources[user].StopTimeout + ReleaseRules.KillTime + times.GetValueOrDefault(user);
            foreach (var before in After.GetValueOrDefault(user, []))
            {
                if (time > times.GetValueOrDefault(before))
                    times[before] = time;
                if (--open[before] == 0)
                    next.Push(before);
            }
        }
        return times.ToImmutable();
    }

    /// <summary>All resources that have to run before this one, on its node or elsewhere, directly or
    /// indirectly.</summary>
    public IEnumerable<ResourceId> AllBefore(ResourceId resource) =>
        After.ContainsKey(resource) || Needs.ContainsKey(resource)
            ? StartOrder.AllBefore(_order ??= Relations.Joined(After, Needs), resource).Where(r => r != resource)
            : [];

    public static Topology Of(ClusterDefinition definition)
    {
        if (_newest is { } newest && ReferenceEquals(newest.Definition, definition))
            return newest;
        return _newest = Known.GetValue(definition, d => new Topology(d));
    }

    private static ImmutableSortedDictionary<SlotId, SlotTopology> SlotsOf(
        ClusterDefinition definition,
        ImmutableSortedDictionary<ResourceId, ResourceDefinition> resources
    )
    {
        var candidates = new SortedDictionary<SlotId, List<int>>();
        for (var i = 0; i < definition.Nodes.Length; i++)
        {
            foreach (var resource in definition.Nodes[i].HomeResources)
            {
                if (resources.ContainsKey(resource))
                    candidates.TryAdd(new SlotId(resource, definition.Nodes[i].Id), [i]);
            }
        }
        for (var i = 0; i < definition.Nodes.Length; i++)
        {
            foreach (var slot in definition.Nodes[i].Backups)
            {
                if (candidates.TryGetValue(slot, out var list) && !list.Contains(i))
                    list.Add(i);
            }
        }
        var groups = GroupDefinition.ByMember(definition.Groups);
        return candidates.ToImmutableSortedDictionary(c => c.Key, c => Slot(c.Key, c.Value));

        SlotTopology Slot(SlotId id, List<int> listed)
        {
            int[] ranked =
            [
                .. definition
                    .Rankings.GetValueOrDefault(id.Resource, [])
                    .SelectMany(node => listed.Skip(1).Where(c => definition.Nodes[c].Id == node)),
            ];
            var ordered = ranked.Length == 0 ? listed : ranked.Prepend(listed[0]).Union(listed);
            return new SlotTopology(id, resources[id.Resource], [.. ordered])
            {
                Group = groups.GetValueOrDefault(id.Resource),
                RankedBackups = ranked.Length,
            };
        }
    }
}

/// <summary>One slot of a definition.</summary>
/// <param name="candidates">Positions in <see cref="ClusterDefinition.Nodes"/>: the home node, then the backups of
/// <see cref="ClusterDefinition.Rankings"/>, then the others in file order.</param>
public sealed class SlotTopology(SlotId id, ResourceDefinition resource, ImmutableArray<int> candidates)
{
    private Unit? _unit;

    public SlotId Id { get; } = id;

    public ResourceDefinition Resource { get; } = resource;

    public ImmutableArray<int> Candidates { get; } = candidates;

    /// <summary>The number of backups that have their place from <see cref="ClusterDefinition.Rankings"/>.</summary>
    public int RankedBackups { get; init; }

    /// <summary>The slots that run together with this one, and the slot itself.</summary>
    public Unit Unit
    {
        get => _unit ??= new Unit([this]);
        internal set => _unit = value;
    }

    /// <summary>The identity that the slot's owner holds exclusively in the cluster
    /// (<see cref="ResourceDefinition.Identity"/>); empty if the resource is not exclusive.</summary>
    public string Identity { get; } = resource.IsExclusive ? resource.Identity : "";

    /// <summary><see cref="Identity"/> as it is in the log of a cluster with that feature level.</summary>
    public string IdentityAt(int level) =>
        Identity.Length > 0 && level < FeatureLevel.Third ? Resource.IdentityAt(level) : Identity;

    /// <summary>The group of the slot; null if there is none.</summary>
    public GroupDefinition? Group { get; init; }

    /// <summary>What the resource uses on its node: <see cref="Topology.Uses"/>.</summary>
    public ImmutableArray<ResourceId> Uses { get; private set; } = [];

    /// <summary>Whether the slot uses a resource that does not move with it.</summary>
    public bool UsesOthers { get; private set; }

    /// <summary>True if failures of the slot never move it: in a group, a faulty crontab is no reason to move a
    /// database.</summary>
    public bool IsOnlyReported => Group is not null && Id.Resource.Kind == ResourceKind.Cron;

    /// <summary>The rank of a place in <see cref="Candidates"/>. Sites decide only between equal ranks.</summary>
    internal int RankAt(int place) => RankedBackups == 0 ? 0 : Math.Min(place, RankedBackups + 1);

    internal void Follow(ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> uses)
    {
        Uses = uses.GetValueOrDefault(Id.Resource, []);
        UsesOthers = Uses.Any(u => !Unit.Members.Any(m => m.Id.Resource == u));
    }

    /// <summary>True if the node is the slot's home node or one of its backup nodes.</summary>
    public bool Lists(ClusterDefinition definition, NodeId node)
    {
        foreach (var candidate in Candidates)
        {
            if (definition.Nodes[candidate].Id == node)
                return true;
        }
        return false;
    }
}
