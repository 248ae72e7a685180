using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Node.Spool.Storage;

/// <summary>A node that has left the configuration may still vote, or have a primary. A daemon that starts meanwhile
/// finds its addresses only in the files of <see cref="ConfigurationVersions"/>.</summary>
internal static class FormerNodes
{
    /// <returns>From the newest configuration with that node; null: none is kept.</returns>
    public static NodeDefinition? Find(string spoolDir, NodeId node) =>
        BestEffort
            .Read(() => Directory.GetFiles(Path.Combine(spoolDir, ConfigurationVersion.Folder)), [])
            .OrderDescending(StringComparer.Ordinal)
            .SelectMany(NodesOf)
            .FirstOrDefault(former => former.Id == node);

    private static IEnumerable<NodeDefinition> NodesOf(string path) =>
        ConfigurationVersion.Parse(Path.GetFileName(path), BestEffort.Read(() => File.ReadAllText(path), ""))
            is { } version
        && CmConfigReader.Read(version.Text).Definition is { } definition
            ? definition.Nodes
            : [];
}
