using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Faults of the nodes' interfaces for floating addresses: from the newest reports, or from the log for nodes
/// without a report.</summary>
internal sealed class WorkingLinks
{
    private readonly SortedDictionary<(NodeId Node, string Link), LinkFault> _faults = [];

    public WorkingLinks(ClusterState state, LeaderView view)
    {
        if (state.Level < FeatureLevel.Second)
            return;
        var links = Topology.Of(state.Definition!).Links;
        foreach (var node in state.Nodes.Values)
        {
            var heard = CurrentReports.Of(view, node)?.Report.Links;
            if (heard is { IsEmpty: true } || (heard is null && node.LostLinks.IsEmpty))
                continue;
            foreach (var link in links)
            {
                if (
                    (
                        heard is { } reported
                            ? LinkReport.Of(reported, link)
                            : node.LostLinks.GetValueOrDefault(link)?.Fault
                    ) is
                    { } fault
                )
                    _faults.Add((node.Id, link), fault);
            }
        }
    }

    /// <summary>All interfaces work, so clients can reach every address on every node.</summary>
    public bool AreWhole => _faults.Count == 0;

    /// <summary>The fault that keeps clients from reaching the resource on the node; null: there is none.</summary>
    public LinkFault? Of(NodeId node, ResourceDefinition resource) =>
        resource is IpAddressDefinition ip && _faults.TryGetValue((node, ip.Link), out var fault) ? fault : null;
}
