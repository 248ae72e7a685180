using Drcm.StateMachine.Configuration.Model.Fencing;

namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>The fence agents that a host needs: the leader fences, and any node may lead, so each node needs the agents
/// of all others.</summary>
public static class FenceCheck
{
    /// <param name="here">The node of this host; null if it is not known.</param>
    public static ImmutableArray<FenceMeans> Means(ClusterDefinition definition, NodeId? here, IHostFacts host) =>
        [
            .. definition
                .Nodes.Where(n => n.Id != here && n.Fence is not null)
                .Select(n => new FenceMeans(n.Id, n.Fence!, Ask(n.Fence!.Agent, host))),
        ];

    internal static IEnumerable<Diagnostic> Check(
        ClusterDefinition definition,
        NodeId? here,
        SourceMap sources,
        IHostFacts host
    ) =>
        from means in Means(definition, here, host)
        let at = sources.Of(means.Node, "fence")
        from finding in means.Findings(definition)
        select new Diagnostic(finding.Severity, at.Line, at.Column, finding.What, finding.Remedy);

    private static AgentMetadata Ask(string agent, IHostFacts host)
    {
        if (ResourceCheck.PathOf(agent, host) is not { } path || host.Stat(path) is not { IsDirectory: false } file)
            return AgentMetadata.Missing;
        return (file.Mode & ResourceCheck.Executable) == UnixFileMode.None
            ? AgentMetadata.NotExecutable(agent)
            : host.AskAgent(path);
    }
}
