namespace Drcm.Cli.Changing.Joining;

/// <summary>Finds the data on this host that the resources of a cluster would replace.</summary>
internal static class ReplacedData
{
    /// <summary>The databases that the node will copy.</summary>
    public static IEnumerable<DatabaseDefinition> Databases(ClusterDefinition definition, NodeDefinition node) =>
        definition.Resources.OfType<DatabaseDefinition>().Where(d => ReleaseRules.MayRun(node, d.Id));

    /// <returns>One line for each place.</returns>
    public static IEnumerable<string> Of(ClusterDefinition definition, NodeDefinition node, IHostFacts host)
    {
        // Only a running server could tell whether anybody has stored something, so this is always asked.
        foreach (var database in Databases(definition, node))
        {
            yield return $"any data in {database.Cluster}, by a copy of {database.Id}; "
                + "their server is stopped, and they are set aside";
        }
        foreach (var ip in definition.Resources.OfType<IpAddressDefinition>().SelectMany(row => row.Choices()))
        {
            var devices = ip.In(IpAddressDefinition.NetworksOf(host))?.Devices ?? [];
            foreach (var own in host.Addresses.Where(a => a.Address == ip.Address && devices.Contains(a.Interface)))
                yield return $"the address {ip.Address} on {own.Interface}, which belongs to {ip.Id}; it is removed";
        }
        foreach (var row in definition.Replications.Where(r => MayRun(r.Follows) && !host.Names(r.Directory).IsEmpty))
        {
            var files = row.Mode == ReplicationMode.Mirror ? "all files" : "files of the same name";
            yield return $"{files} in {row.Directory}, by those of the node with {row.Follows}; set aside";
        }
        // Every node removes the crontabs that it does not own.
        foreach (var crontab in definition.Resources.OfType<CrontabDefinition>())
        {
            if (host.Stat(crontab.InstalledFile) is not null)
                yield return $"{crontab.InstalledFile}, which belongs to {crontab.Id}; kept under a hidden name";
        }

        bool MayRun(ResourceId resource) => ReleaseRules.MayRun(node, resource);
    }
}
