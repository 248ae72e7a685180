namespace Drcm.Node.Host.Memory;

/// <summary>Measures how long the garbage collector stops the daemon. The runtime only keeps a sum, so collections
/// between two looks count as one. One thread looks, and any thread may read.</summary>
internal sealed class CollectorPauses
{
    private TimeSpan _total = GC.GetTotalPauseDuration();
    private long _longestTicks;

    public TimeSpan Longest => new(Volatile.Read(ref _longestTicks));

    public void Sample()
    {
        (var before, _total) = (_total, GC.GetTotalPauseDuration());
        if (_total - before > Longest)
            Volatile.Write(ref _longestTicks, (_total - before).Ticks);
    }
}
