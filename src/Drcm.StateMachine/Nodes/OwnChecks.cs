using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Nodes;

/// <summary>What the daemon knows about its checks.</summary>
/// <param name="Unfit">Those that are not good or not steady.</param>
public sealed record CheckResults(ImmutableArray<UnfitReport> Unfit)
{
    /// <summary>The checks that the daemon makes; default: all, at any time.</summary>
    public ImmutableArray<CheckDefinition> Made { get; init; }

    /// <summary>Names of the checks that are <see cref="CheckRecord.IsWavering"/>.</summary>
    public ImmutableArray<string> Wavering { get; init; } = [];
}

/// <summary>What this node reports about its checks. An unknown check neither takes a resource from this node nor
/// brings one here. A check is unknown until the daemon makes it, and while it wavers: what all nodes ask fails and
/// recovers for all of them, and none is better because it looks a moment later.</summary>
/// <param name="first">What is known at the daemon's start.</param>
internal sealed class OwnChecks(NodeId self, ImmutableArray<UnfitReport> first)
{
    private CheckResults _seen = new(first);
    private (ClusterDefinition? For, int Level, ImmutableArray<UnfitReport> Unfit) _told;

    public void See(CheckResults results) => (_seen, _told) = (results, default);

    public ImmutableArray<UnfitReport> Reports(ClusterDefinition? definition, int level)
    {
        if (definition is null || _seen.Made.IsDefault)
            return _seen.Unfit;
        if (ReferenceEquals(_told.For, definition) && _told.Level == level)
            return _told.Unfit;
        string[] unknown = [.. Topology.Of(definition).ChecksOn(self).Where(IsUnknown).Select(c => c.Name)];
        var known = _seen.Unfit.Where(u => !unknown.Contains(u.What));
        _told = (definition, level, [.. known, .. unknown.Select(name => new UnfitReport(name, ""))]);
        return _told.Unfit;

        // A leader of an earlier release would take a resource away at the first bad look.
        bool IsUnknown(CheckDefinition check) =>
            !_seen.Made.Any(m => m.Nickname == check.Nickname && m.Target == check.Target)
            || (level >= FeatureLevel.Fourth && _seen.Wavering.Contains(check.Name));
    }
}
