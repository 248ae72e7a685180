namespace Drcm.Node.Loop;

/// <summary>Counts the threads of the pool that hang, on a disk or a name server. The log and the actions need other
/// threads then, and the pool itself adds only two in a second. A large pool all the time would take the processors
/// from the node loop.</summary>
internal sealed class BlockedWorkers
{
    /// <summary>Beyond this number, the pool grows at its own pace.</summary>
    private const int CountMax = 64;

    /// <summary>A pool that is fully in use hangs if it completes nothing for this time.</summary>
    private static readonly TimeSpan StallMin = TimeSpan.FromMilliseconds(20);

    private (TimeSpan Since, long Completed)? _full;

    public int Count { get; private set; }

    /// <param name="wanted">Threads that should be able to work.</param>
    /// <param name="busy">Threads that have work now.</param>
    /// <param name="completed">Pieces of work since the start.</param>
    public void Look(TimeSpan now, int wanted, int busy, long completed)
    {
        Count = Math.Min(Count, busy);
        if (busy < Count + wanted)
            _full = null;
        else if (_full is not { } full || full.Completed != completed)
            _full = (now, completed);
        else if (now - full.Since >= StallMin)
            (Count, _full) = (Math.Min(busy, CountMax), null);
    }
}
