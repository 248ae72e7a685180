namespace Drcm.StateMachine.Configuration.Model;

/// <summary>The arithmetic of the time budget (O1, docs/timing.md): L + S may not exceed D * (1 - rho) / (1 +
/// rho).</summary>
public static class TimingRules
{
    /// <summary>rho: the assumed largest error of any node's clock rate, as one part in this many.</summary>
    public const int ClockRateErrorParts = 1000;

    /// <summary>Fewest keep-alives that must fit into D, so that one or two lost datagrams do not make a node count as
    /// dead.</summary>
    public const int KeepAlivesPerDeadTimeMin = 3;

    /// <summary>Reserve between the release by an owner and the earliest time at which it can be declared dead. The
    /// guard needs it to wake up.</summary>
    public static TimeSpan Reserve { get; } = TimeSpan.FromMilliseconds(20);

    /// <summary>How long an address's lifetime extends beyond the end of the lease. The next renewal of the lifetime
    /// comes within this time.</summary>
    public static TimeSpan LifetimeReserve { get; } = TimeSpan.FromMilliseconds(500);

    /// <summary>How late the kernel removes an address whose lifetime has ended, as measured, with a margin.</summary>
    public static TimeSpan LifetimeLateness { get; } = TimeSpan.FromMilliseconds(1300);

    /// <summary>D as a number of keep-alive intervals.</summary>
    public static int DeadNodeCount(TimingDefinition timing) =>
        timing.KeepAliveInterval > TimeSpan.Zero ? (int)(timing.DeadAfter.Ticks / timing.KeepAliveInterval.Ticks) : 0;

    /// <summary>The part of D that can be used although the clocks of the nodes differ in rate.</summary>
    public static TimeSpan UsableOf(TimeSpan deadAfter) =>
        new((long)((Int128)deadAfter.Ticks * (ClockRateErrorParts - 1) / (ClockRateErrorParts + 1)));

    /// <summary>Two thirds of D, in whole milliseconds.</summary>
    public static TimeSpan DefaultLease(TimeSpan deadAfter) => WholeMilliseconds(new TimeSpan(deadAfter.Ticks / 3 * 2));

    /// <summary>What D leaves for S after the lease and the reserve, in whole milliseconds; negative if nothing is
    /// left.</summary>
    public static TimeSpan DefaultStopBudget(TimeSpan deadAfter, TimeSpan lease) =>
        WholeMilliseconds(UsableOf(deadAfter) - lease - Reserve);

    /// <summary>How long the kernel keeps a floating address whose lifetime is not renewed: the lease and a reserve, in
    /// whole seconds.</summary>
    public static TimeSpan AddressLifetime(TimeSpan lease) =>
        TimeSpan.FromSeconds(Math.Ceiling((lease + LifetimeReserve).TotalSeconds));

    /// <summary>True if lifetimes alone remove an address in time, when daemon and guard are frozen and there is no
    /// kernel gate.</summary>
    public static bool AreLifetimesEnough(TimingDefinition timing) =>
        timing.DeadAfter >= AddressLifetime(timing.Lease) + LifetimeLateness;

    public static TimeSpan DefaultElectionTimeout(TimeSpan deadAfter) =>
        WholeMilliseconds(new TimeSpan(deadAfter.Ticks / 2));

    private static TimeSpan WholeMilliseconds(TimeSpan span) =>
        new(span.Ticks / TimeSpan.TicksPerMillisecond * TimeSpan.TicksPerMillisecond);
}
