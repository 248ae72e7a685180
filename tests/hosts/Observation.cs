using System.Runtime.InteropServices;

namespace Drcm.TestHosts;

/// <summary>What all observers of hosts share. "Never on two hosts" is also true of an observer that got no processor,
/// so its longest gap counts.</summary>
public static partial class Observation
{
    /// <summary>After a longer gap between two samples, an observation proves nothing. A quarter of the lease of the
    /// timed stories.</summary>
    public static readonly TimeSpan GapMax = TimeSpan.FromMilliseconds(500);

    private const int Fifo = 1;
    private const int Priority = 20;

    /// <summary>Gives the calling thread a real-time priority, so that it also looks while the machine is
    /// busy.</summary>
    /// <returns>Whether that is allowed.</returns>
    public static bool TryRealTime()
    {
        var priority = Priority;
        return SetScheduler(0, Fifo, ref priority) == 0;
    }

    /// <summary>Why an observation with this gap proves nothing; null: it counts.</summary>
    public static string? Doubt(TimeSpan longestGap) =>
        longestGap > GapMax
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"the observer did not look for {longestGap.TotalMilliseconds:0} ms, so it may have "
                    + $"missed a second owner"
            )
            : null;

    [LibraryImport("libc", EntryPoint = "sched_setscheduler")]
    private static partial int SetScheduler(int thread, int policy, ref int priority);
}
