using Drcm.StateMachine.Cluster;

namespace Drcm.StateMachine.Control;

/// <summary>Findings about nodes that died again and again.</summary>
internal static class FailbackFindings
{
    public static IEnumerable<(HealthLevel Level, string Sentence)> Of(ClusterStatus status) =>
        from node in status.Nodes
        where node is { IsActive: true, DelaysFailback: true }
        let until = node.FailbackWaitsUntil is { } end ? $" (until {TimeText.Short(end, status.At)})" : ""
        select (HealthLevel.Degraded,
            $"{node.Name} {Deaths.Often}, so nothing fails back before it {Deaths.Quiet}{until}; "
            + $"{Deaths.EndingCommand(node.Name)} ends the wait.");
}
