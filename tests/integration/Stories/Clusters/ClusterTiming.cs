namespace Drcm.Integration.Tests.Stories.Clusters;

/// <summary>The numbers of cm.cfg from which all times of a cluster follow.</summary>
/// <param name="IntervalMs">Between two keep-alives, in milliseconds.</param>
/// <param name="DeadCount">Keep-alives missed until a node is dead.</param>
/// <param name="ElectionMs">Longest wait before an election, in milliseconds.</param>
internal sealed record ClusterTiming(int IntervalMs, int DeadCount, int ElectionMs)
{
    /// <summary>The values that apply if a file does not have these keys.</summary>
    public static ClusterTiming Default { get; } = new(100, 15, 750);

    /// <summary>D = 200 ms: for machines that have nothing else to do.</summary>
    public static ClusterTiming Fast { get; } = new(20, 10, 100);

    /// <summary>D = 3 s: for stories about time.</summary>
    public static ClusterTiming Story { get; } = new(100, 30, 1500);

    /// <summary>D = 4 s with half as many keep-alives: for stories about time whose daemons run on loopback, some of
    /// them with many nodes or commands.</summary>
    public static ClusterTiming Loopback { get; } = new(200, 20, 2000);

    /// <summary>D = 10 minutes: no lease ends and no node counts as dead while a story runs, however busy the machine
    /// is.</summary>
    public static ClusterTiming Calm { get; } = new(200, 3000, 4000);

    /// <summary>D: silence after which a node is declared dead.</summary>
    public TimeSpan DeadAfter => TimeSpan.FromMilliseconds(IntervalMs * DeadCount);

    /// <summary>The lines of [CM_SERVER].</summary>
    public string Lines =>
        $"keep_alive_interval_ms = {IntervalMs}\ndead_node_count = {DeadCount}\nelection_timeout_ms = {ElectionMs}";
}
