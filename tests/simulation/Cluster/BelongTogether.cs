using System.Runtime.CompilerServices;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Uses;

namespace Drcm.Simulation.Cluster;

/// <summary>Which slots belong together, as docs/groups.md and docs/filesystems.md describe it to people. This states
/// the rules a second time, without the code that decides, so that a mistake there is noticed.</summary>
internal sealed class BelongTogether
{
    private static readonly ConditionalWeakTable<ClusterDefinition, BelongTogether> Known = [];

    private readonly ClusterDefinition _definition;
    private readonly ILookup<ResourceId, ResourceId> _needs;
    private readonly ILookup<ResourceId, ResourceId> _after;
    private readonly ILookup<ResourceId, ResourceId> _before;
    private readonly ILookup<ResourceId, NodeId> _homes;

    private BelongTogether(ClusterDefinition definition)
    {
        _definition = definition;
        _homes = definition.Nodes.SelectMany(n => n.HomeResources.Select(r => (r, n.Id))).ToLookup(h => h.r, h => h.Id);
        _needs = definition
            .Resources.SelectMany(r => Names(r.Needs).Select(n => (r.Id, n)))
            .ToLookup(n => n.Id, n => n.n);
        var shown = Pairs(IsShown);
        _after = shown.ToLookup(p => p.User, p => p.Used);
        var all = shown.Concat(Pairs(IsAssumed)).ToArray();
        (_after, _before) = (all.ToLookup(p => p.User, p => p.Used), all.ToLookup(p => p.Used, p => p.User));
    }

    public static BelongTogether Of(ClusterDefinition definition) =>
        Known.GetValue(definition, d => new BelongTogether(d));

    /// <summary>The slot, and all slots that share its node because one starts after the other, directly or
    /// indirectly.</summary>
    public HashSet<SlotId> All(SlotId slot) =>
        Closure(slot, s => Slots(_after[s.Resource].Concat(_before[s.Resource]), s.Home));

    /// <summary>The slot, and all slots after which it starts on its node.</summary>
    public HashSet<SlotId> AllBefore(SlotId slot) => Closure(slot, s => Slots(_after[s.Resource], s.Home));

    /// <summary>The slot, and all slots that have to run before it, on its node or elsewhere.</summary>
    public HashSet<SlotId> AllNeeded(SlotId slot) =>
        Closure(slot, s => Slots(_after[s.Resource], s.Home).Concat(Slots(_needs[s.Resource], default)));

    private (ResourceId User, ResourceId Used)[] Pairs(Func<ResourceDefinition, ResourceDefinition, bool> uses) =>
        [
            .. _definition.Resources.SelectMany(user =>
                _definition.Resources.Where(used => used != user && uses(user, used)).Select(used => (user.Id, used.Id))
            ),
        ];

    /// <summary>A group, a <c>with</c> or a path says that the one starts after the other.</summary>
    private bool IsShown(ResourceDefinition user, ResourceDefinition used)
    {
        if (GroupOf(user) is { } group && group == GroupOf(used))
            return group.Members.IndexOf(used.Id) < group.Members.IndexOf(user.Id);
        return user.With != "none"
            && (
                Names(user.With).Contains(used.Id)
                || (used is FilesystemDefinition disk && HasPathIn(user, disk.Target.TrimEnd('/')))
            );
    }

    private static bool HasPathIn(ResourceDefinition row, string directory) =>
        row
            .Columns.SelectMany(c => c.Split(' '))
            .Any(word =>
                word == directory
                    ? row is not FilesystemDefinition
                    : word.StartsWith($"{directory}/", StringComparison.Ordinal)
            );

    /// <summary>No row says anything, so a program counts as a user of the exclusive disks with its own nodes; but not
    /// if it needs something that runs there.</summary>
    private bool IsAssumed(ResourceDefinition user, ResourceDefinition used)
    {
        if (!IsBeside(user, used))
            return false;
        if (_definition.UseRule == UseRule.First)
            return true;
        var needed = Closure(user.Id, r => _after[r]).SelectMany(r => _needs[r]).SelectMany(AllBefore).ToHashSet();
        return !AllBefore(used.Id).Contains(user.Id)
            && !needed.Contains(used.Id)
            && !_definition.Resources.Any(r =>
                needed.Contains(r.Id) && (_after[r.Id].Contains(used.Id) || IsBeside(r, used))
            );
    }

    private bool IsBeside(ResourceDefinition user, ResourceDefinition used) =>
        user is ServiceDefinition or ApplicationDefinition or CrontabDefinition
        && used is FilesystemDefinition { IsExclusive: true }
        && user.With != "none"
        && Names(user.With).All(n => n.Kind != ResourceKind.Filesystem)
        && new[] { user, used }.Count(r => GroupOf(r) is not null) <= (_definition.UseRule == UseRule.First ? 1 : 0)
        && NodesOf(user.Id) is [var own]
        && NodesOf(used.Id) is [var its]
        && own == its;

    /// <summary>The resource, and all that have to run before it.</summary>
    private HashSet<ResourceId> AllBefore(ResourceId resource) => Closure(resource, r => _after[r].Concat(_needs[r]));

    /// <summary>For each home node, its name and those of the backups.</summary>
    private string[] NodesOf(ResourceId resource) =>
        [.. _homes[resource].Select(h => $"{h}: {string.Join(' ', BackupNodes(new SlotId(resource, h)))}")];

    private IEnumerable<NodeId> BackupNodes(SlotId slot) =>
        _definition.Nodes.Where(n => n.Backups.Contains(slot)).Select(n => n.Id);

    private GroupDefinition? GroupOf(ResourceDefinition row) =>
        _definition.Groups.FirstOrDefault(g => g.Members.Contains(row.Id));

    /// <summary>The slots of these resources with the given home; those of a resource that is not at home there: all of
    /// its slots.</summary>
    private IEnumerable<SlotId> Slots(IEnumerable<ResourceId> resources, NodeId home) =>
        resources.SelectMany(r =>
            _homes[r].Contains(home) ? [new SlotId(r, home)] : _homes[r].Select(h => new SlotId(r, h))
        );

    private static ImmutableArray<ResourceId> Names(string words) =>
        [
            .. words
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(w => ResourceId.TryParse(w, out var id) ? id : default)
                .Where(id => id != default),
        ];

    private static HashSet<T> Closure<T>(T first, Func<T, IEnumerable<T>> next)
    {
        var (all, open) = (new HashSet<T> { first }, new Stack<T>([first]));
        while (open.TryPop(out var one))
        {
            foreach (var other in next(one).Where(all.Add))
                open.Push(other);
        }
        return all;
    }
}
