using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Nodes;

/// <summary>What this node reports about its checks. The daemon begins a new check some time after the node has read
/// of it. Until then, that check is unknown, and not good.</summary>
/// <param name="first">What is known at the daemon's start.</param>
internal sealed class OwnChecks(NodeId self, ImmutableArray<UnfitReport> first)
{
    private (ImmutableArray<UnfitReport> Unfit, ImmutableArray<CheckDefinition> Made) _seen = (first, default);
    private (ClusterDefinition? For, ImmutableArray<UnfitReport> Unfit) _told;

    public void See(ImmutableArray<UnfitReport> unfit, ImmutableArray<CheckDefinition> made) =>
        (_seen, _told) = ((unfit, made), default);

    public ImmutableArray<UnfitReport> Reports(ClusterDefinition? definition)
    {
        if (definition is null || _seen.Made.IsDefault) return _seen.Unfit;
        if (ReferenceEquals(_told.For, definition)) return _told.Unfit;
        string[] unmade =
        [
            .. Topology.Of(definition).ChecksOn(self)
                .Where(c => !_seen.Made.Any(m => m.Nickname == c.Nickname && m.Target == c.Target)).Select(c => c.Name),
        ];
        var known = _seen.Unfit.Where(u => !unmade.Contains(u.What));
        _told = (definition, [.. known, .. unmade.Select(name => new UnfitReport(name, ""))]);
        return _told.Unfit;
    }
}
