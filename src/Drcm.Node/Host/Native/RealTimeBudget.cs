namespace Drcm.Node.Host.Native;

/// <summary>The processor time that the daemon may use at a real-time priority, as a token bucket. A large forecast, a
/// flood of requests or an endless loop would otherwise keep every other program from its core.</summary>
internal sealed class RealTimeBudget
{
    /// <summary>Lasting share of one core. An idle daemon needs about a hundredth.</summary>
    private const double Share = 0.25;

    /// <summary>Work beyond the share that keeps the priority, such as a takeover.</summary>
    private static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(500);

    /// <summary>A new daemon gets more, because it has to read its log within the lease of the former one.</summary>
    private static readonly TimeSpan FirstBurst = TimeSpan.FromSeconds(2);

    private TimeSpan _left = FirstBurst;

    /// <summary>The budget was used up, and is not full again yet.</summary>
    public bool IsSpent { get; private set; }

    /// <param name="used">Processor time of all threads within <paramref name="elapsed"/>.</param>
    public void Count(TimeSpan elapsed, TimeSpan used)
    {
        var earned = elapsed * Share;
        var most = Math.Max(Burst.Ticks, (_left - earned).Ticks);
        _left = new TimeSpan(Math.Clamp((_left + earned - used).Ticks, 0, most));
        IsSpent = IsSpent ? _left < Burst : _left == TimeSpan.Zero;
    }
}
