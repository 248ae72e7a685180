namespace Drcm.StateMachine.Leases.KeepAlive.Reports;

/// <summary>How long the disk of a node's spool takes for a flush, by the node's own tests.</summary>
/// <param name="Usual">The median of the last tests.</param>
/// <param name="Waiting">The age of a test that has not ended; zero: there is none.</param>
public readonly record struct FlushReport(TimeSpan Usual, TimeSpan Waiting)
{
    /// <summary>Longer than a busy disk keeps a flush waiting, and short enough for a takeover within 15 s.</summary>
    public static readonly TimeSpan HangsAfter = TimeSpan.FromSeconds(7);

    /// <summary>A failover waits for about six flushes, so this doubles its usual time.</summary>
    private static readonly TimeSpan SlowFrom = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan StallsAfter = TimeSpan.FromMilliseconds(500);

    public DiskPace Pace =>
        Waiting >= HangsAfter ? DiskPace.Hanging
        : Waiting >= StallsAfter + (Usual * 2) ? DiskPace.Stalled
        : Usual >= SlowFrom ? DiskPace.Slow
        : DiskPace.Good;
}

/// <summary>From the best to the worst.</summary>
public enum DiskPace
{
    Good,

    Slow,

    /// <summary>A flush takes far longer than usual at this moment.</summary>
    Stalled,

    Hanging,
}
