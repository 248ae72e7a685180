namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>The files that should be the same on a node and on the others that may run its resources.</summary>
public static class SharedFiles
{
    /// <summary>Resource scripts, OCF agents and crontab templates of the node; sorted.</summary>
    public static ImmutableArray<string> Of(ClusterDefinition definition, NodeId node) =>
        definition.Nodes.FirstOrDefault(n => n.Id == node) is not { } here
            ? []
            :
            [
                .. here
                    .HomeResources.Concat(here.Backups.Select(b => b.Resource))
                    .SelectMany(id => Of(Topology.Of(definition).Resources.GetValueOrDefault(id)))
                    .Distinct(StringComparer.Ordinal)
                    .Where(path => path.StartsWith('/') && !StorageCheck.IsOnClusterDisk(definition, path))
                    .Order(StringComparer.Ordinal),
            ];

    private static IEnumerable<string> Of(ResourceDefinition? resource)
    {
        if (resource is ScriptedDefinition scripted)
            yield return scripted.Agent?.Path ?? ScriptWords.First(scripted.Script);
        if (resource is not null && LoadBalancer.Is(resource))
            yield return LoadBalancer.Settings;
        if (resource is CrontabDefinition crontab)
            yield return crontab.TemplateFile;
    }
}
