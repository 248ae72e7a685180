using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Commands;

/// <summary>The time by the clocks of all nodes that are up, so that a wrong clock on one of them does not
/// matter.</summary>
internal static class ClusterClock
{
    /// <summary>The median; of two clocks in the middle, the earlier one. Some seconds late at most, never
    /// early.</summary>
    /// <returns>Null if most nodes have not reported their clock yet, as for a new leader.</returns>
    public static DateTimeOffset? Of(ClusterState state, ImmutableSortedDictionary<NodeId, HeardReport> reports)
    {
        var up = state.Nodes.Values.Where(n => n.Status == NodeStatus.Up).ToArray();
        var clocks = up.Select(n =>
                CurrentReports.Of(reports, n) is { IsFresh: true } heard ? heard.Report.Clock : null
            )
            .OfType<DateTimeOffset>()
            .Order()
            .ToArray();
        return clocks.Length * 2 > up.Length ? clocks[(clocks.Length - 1) / 2] : null;
    }
}
