using Drcm.StateMachine.Configuration.Model.Uses;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Finds resources that would have to start after each other. The option that completes the cycle is an error,
/// and is left out.</summary>
internal sealed class OrderCheck(OptionRows options, GroupRows groups, DiagnosticBag bag)
{
    public ClusterDefinition Check(ClusterDefinition definition)
    {
        var members = definition.Resources.ToLookup(r => groups.Of(r.Id));
        foreach (var (group, at) in groups.Rows)
            CheckPaths([.. members[group]], group, at);
        var order = StartOrder.Of(definition);
        foreach (var resource in definition.Resources)
        {
            foreach (var used in FilesystemUses.Named(resource).Where(u => StartOrder.IsAfter(order, u, resource.Id)))
            {
                var (own, other) = (
                    options.Of(resource.Id)!.PositionOf(UseReader.With),
                    options.LineOf(used, UseReader.With)
                );
                bag.Error(
                    own,
                    $"with = {used} would start {resource.Id} after {used}, which starts after {resource.Id}{other}",
                    "remove one of the two; this one is left out"
                );
                definition = definition with
                {
                    Resources = definition.Resources.Replace(
                        resource,
                        Without(definition.Resources.First(r => r.Id == resource.Id), used)
                    ),
                };
                order = StartOrder.Of(definition);
            }
        }
        return definition;
    }

    /// <summary>Reports a member that needs a directory of a file system that starts later in its group.</summary>
    private void CheckPaths(ResourceDefinition[] members, GroupDefinition group, SourcePosition at)
    {
        var mounts = members.OfType<FilesystemDefinition>().ToArray();
        foreach (var member in members)
        {
            if (
                mounts.FirstOrDefault(f =>
                    group.IsBefore(member.Id, f.Id)
                    && member.Paths.Any(p => PathWords.IsBelow(p, f.Target.TrimEnd('/')))
                )
                is not { } later
            )
                continue;
            bag.Error(
                at,
                $"{group.Name} starts {member.Id} before {later.Id}, and its row names a path below {later.Target}",
                $"write {later.Id} before {member.Id}"
            );
        }
    }

    private static ResourceDefinition Without(ResourceDefinition resource, ResourceId used) =>
        resource with
        {
            With = string.Join(' ', FilesystemUses.Named(resource).Where(n => n != used)),
        };
}
