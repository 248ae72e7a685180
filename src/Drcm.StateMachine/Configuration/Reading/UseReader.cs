using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Model.Uses;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Finds file systems, and users of file systems, that are exclusive because of the lists of the nodes
/// although their rows do not say so.</summary>
internal sealed class UseReader(
    OptionRows options,
    ResourceRows rows,
    GroupRows groups,
    CheckRows checks,
    DiagnosticBag bag
)
{
    public const string With = "with";

    public const string Needs = "needs";

    public const string Apart = "apart";

    private const string Exclusive = "exclusive";

    public ClusterDefinition Read(ClusterDefinition definition)
    {
        var listings = Listing.Of(definition);
        var known = definition.Resources.Select(r => r.Id).ToImmutableSortedSet();
        definition = definition with
        {
            Resources =
            [
                .. definition.Resources.Select(r =>
                    r with
                    {
                        Checks = Checked(r),
                        With = IsNone(r.With) ? FilesystemUses.None : Named(r, With, r.With, known),
                        Needs = IsNone(r.Needs) ? "" : Named(r, Needs, r.Needs, known),
                        Apart = IsNone(r.Apart) ? "" : Named(r, Apart, r.Apart, known),
                        IsExclusive = r.IsExclusive || IsSharedDisk(r, listings),
                    }
                ),
            ],
        };
        definition = new RelationCheck(options, bag).Check(new OrderCheck(options, groups, bag).Check(definition));
        var uses = FilesystemUses.Of(definition);
        if (uses.IsEmpty)
            return definition;
        CheckHomes(definition, uses, listings);
        new UsedHomes(options, rows, bag).Check(definition);
        return definition;
    }

    private static bool IsNone(string value) => TypedValues.IsOneOf(value, FilesystemUses.None);

    /// <summary>True for a disk that several nodes may mount, but only one at a time: two of them would destroy it. The
    /// row of the disk can override this.</summary>
    private bool IsSharedDisk(ResourceDefinition resource, ImmutableSortedDictionary<ResourceId, Listing> listings) =>
        resource is FilesystemDefinition filesystem
        && SharedDisks.IsOne(filesystem)
        && options.Of(resource.Id)?.Has(Exclusive) != true
        && Listing.Find(listings, resource.Id) is { Homes: 1, HasBackups: true };

    /// <summary>Reports users of an exclusive file system that have several home nodes. They can only run on the one
    /// node where it is mounted.</summary>
    private void CheckHomes(
        ClusterDefinition definition,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> uses,
        ImmutableSortedDictionary<ResourceId, Listing> listings
    )
    {
        var exclusive = definition.Resources.Where(r => r.IsExclusive).Select(r => r.Id).ToImmutableSortedSet();
        foreach (var (user, used) in uses)
        {
            if (
                Listing.Find(listings, user).Homes < 2
                || used.FirstOrDefault(exclusive.Contains) is not { Nickname: not null } filesystem
            )
                continue;
            if (rows.Find(user) is not { } row)
                continue;
            bag.Warn(
                row.At,
                $"{user} uses {filesystem}, which one node has at a time, and is at home on several: "
                    + $"it runs only beside {filesystem}",
                $"list it on one node, with the others as backups; or write {user}, with=none in [CM_OPTIONS] if it "
                    + $"does not need {filesystem}"
            );
        }
    }

    /// <summary>The checks that <c>with</c> names, sorted.</summary>
    private string Checked(ResourceDefinition resource)
    {
        if (resource.Checks.Length == 0)
            return "";
        var known = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var nickname in resource.Checks.Split(' '))
        {
            if (checks.TryName(nickname))
                known.Add(nickname);
            else
                bag.Error(
                    options.Of(resource.Id)!.PositionOf(With),
                    $"with of {resource.Id} names {Diagnostic.Shown(CheckDefinition.NameOf(nickname))}, "
                        + "which no row has",
                    $"{checks.RemedyFor(nickname)}; it is left out"
                );
        }
        return string.Join(' ', known);
    }

    /// <summary>The resources that a key names, sorted; <c>group:nickname</c> means all its members.</summary>
    private string Named(ResourceDefinition resource, string key, string value, ImmutableSortedSet<ResourceId> known)
    {
        if (value.Length == 0)
            return "";
        var at = options.Of(resource.Id)!.PositionOf(key);
        var names = ImmutableSortedSet.CreateBuilder<ResourceId>();
        foreach (var word in value.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            ImmutableArray<ResourceId> named =
                GroupDefinition.NicknameIn(word) is { } nickname && groups.Find(nickname) is { } group ? group.Members
                : ResourceId.TryParse(word, out var id) ? [id]
                : [];
            if (named.IsEmpty || !named.All(known.Contains))
                bag.Error(
                    at,
                    $"{key} of {resource.Id} names {Diagnostic.Shown(word)}, which no row has",
                    "write kind:nickname, group:nickname or none; "
                        + $"{Nearest.Remedy(word, [.. known.Select(k => k.ToString())])}"
                );
            else if (named.Contains(resource.Id))
                bag.Error(
                    at,
                    $"{key} of {resource.Id} names {(named.Length == 1 ? "itself" : "its own group")}",
                    "name another resource; it is left out"
                );
            else
                names.UnionWith(named);
        }
        return string.Join(' ', names);
    }
}
