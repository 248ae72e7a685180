using System.Runtime.InteropServices;
using Drcm.Node.Host.Clock;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>After a boot, a crontab waits until the host's time daemon has set the clock: with a wrong clock, jobs
/// would run at the wrong time. Nothing is waited for on a host without a time daemon, nor in a container, which does
/// not see the one of its host.</summary>
internal partial class ClockWait
{
    /// <summary>The wait ends this long after the boot, because the time server may never answer.</summary>
    public static readonly TimeSpan UptimeMax = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Names of their processes, which the kernel cuts after 15 characters.</summary>
    private static readonly string[] TimeDaemons = ["chronyd", "ntpd", "ntp-daemon", "systemd-timesyn"];

    /// <summary>The kernel reports this error in microseconds until the clock is synchronised. systemd goes by it
    /// too.</summary>
    private const long UnknownError = 16_000_000;

    /// <summary>struct timex of adjtimex(2): its size, and the place of <c>maxerror</c>.</summary>
    private const int TimexWords = 26;
    private const int ErrorPlace = 3;

    /// <summary>Whether a crontab would wait now.</summary>
    public bool IsOn => Uptime < UptimeMax && !IsSynchronised && HasTimeDaemon;

    protected virtual TimeSpan Uptime => MonotonicClock.Now;

    /// <summary>Also true if the kernel does not answer.</summary>
    protected virtual unsafe bool IsSynchronised
    {
        get
        {
            var timex = stackalloc long[TimexWords];
            new Span<long>(timex, TimexWords).Clear();
            return AskClock(timex) < 0 || timex[ErrorPlace] < UnknownError;
        }
    }

    protected virtual bool HasTimeDaemon =>
        Directory
            .EnumerateDirectories("/proc")
            .Where(process => char.IsAsciiDigit(process[^1]))
            .Any(process =>
                TimeDaemons.Contains(BestEffort.Read(() => File.ReadAllText($"{process}/comm"), "").Trim())
            );

    /// <returns>False: it was cancelled.</returns>
    public async Task<bool> EndAsync(CancellationToken cancellationToken)
    {
        if (!IsOn)
            return true;
        while (!cancellationToken.IsCancellationRequested && Uptime < UptimeMax && !IsSynchronised)
            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !cancellationToken.IsCancellationRequested;
    }

    [LibraryImport("libc", EntryPoint = "adjtimex")]
    private static unsafe partial int AskClock(long* timex);
}
