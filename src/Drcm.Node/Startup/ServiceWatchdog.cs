using Drcm.Node.Loop;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Systemd;

namespace Drcm.Node.Startup;

/// <summary>Signals to systemd that the node loop is alive (<c>WatchdogSec</c> of the unit). Each signal needs an
/// answer of the loop. So a daemon whose loop hangs is killed and restarted even while it holds no lease, and therefore
/// has no deadline.</summary>
/// <param name="notifier">That of the host, which takes the socket out of the environment. Null: no systemd.</param>
internal sealed class ServiceWatchdog(NodeLoop loop, ISystemdNotifier? notifier, TimeProvider time) : BackgroundService
{
    public const string Variable = "WATCHDOG_USEC";

    /// <summary>Divisor of systemd's watchdog time, so that two signals in a row may be late.</summary>
    private const int Share = 3;

    /// <summary>The message of <c>sd_notify</c>.</summary>
    private static readonly ServiceState Alive = new("WATCHDOG=1");

    /// <param name="microseconds">The value of <see cref="Variable"/>.</param>
    /// <returns>Interval of the signs of life that systemd expects; null: none.</returns>
    public static TimeSpan? Pace(string? microseconds) =>
        long.TryParse(microseconds, NumberStyles.None, CultureInfo.InvariantCulture, out var wait) && wait >= Share
            ? TimeSpan.FromMicroseconds(wait / Share)
            : null;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (notifier is null || Pace(Environment.GetEnvironmentVariable(Variable)) is not { } pace)
            return;
        using var timer = new PeriodicTimer(pace, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            // The question may have to wait for room in the queue, so the timer's thread is not used.
            await Task.Run(() => loop.AskAsync((_, _) => true), stoppingToken).WaitAsync(stoppingToken);
            notifier.Notify(Alive);
        }
    }
}
