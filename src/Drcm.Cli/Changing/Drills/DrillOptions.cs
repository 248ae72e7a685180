namespace Drcm.Cli.Changing.Drills;

/// <summary>What the operator wants of a drill.</summary>
/// <param name="Node">A nodename, or <c>site:NAME</c>.</param>
/// <param name="Probes">Shell commands that succeed while clients are served.</param>
/// <param name="Hold">How long the resources stay on their backup nodes.</param>
/// <param name="Grace">How long a probe may fail after all resources have started.</param>
/// <param name="Timeout">When the cluster ends the standby by itself. The way back may take as long again.</param>
/// <param name="IsForced">True: warnings do not prevent the drill.</param>
internal sealed record DrillOptions(
    string Node,
    ImmutableArray<string> Probes,
    TimeSpan Hold,
    TimeSpan Grace,
    TimeSpan Timeout,
    bool IsForced
)
{
    /// <summary>The same request with an end, so that it does not outlast a drill that is killed.</summary>
    public ExpiringRequest Ending(ExpiringRequest request) =>
        request with
        {
            End = RequestEnd.After(Timeout, DateTimeOffset.Now),
        };
}
