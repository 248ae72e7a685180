namespace Drcm.Node.Host.Clock;

/// <summary>The clocks of this host. The guard and the kernel's timers count in the same time.</summary>
internal sealed class KernelClock : IClock
{
    public TimeSpan Now => MonotonicClock.Now;

    public DateTimeOffset Wall => TimeProvider.System.GetUtcNow();
}
