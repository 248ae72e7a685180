using System.Collections.Concurrent;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.StateMachine;

namespace Drcm.Node.Resources.Actions;

/// <summary>Measures restarts by systemd, a script or an administrator, after which the monitor finds nothing wrong.
/// All times are by <see cref="MonotonicClock.SinceBoot"/>. Thread-safe.</summary>
internal sealed class OutsideRestarts
{
    /// <summary>The unit of <see cref="ProcessStat.StartTime"/> on Linux (USER_HZ).</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    /// <summary>systemd may start a unit again before the end of its process has been noticed here.</summary>
    private static readonly TimeSpan Noticing = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<ResourceId, (TimeSpan Ended, TimeSpan Began)> _seen = new();

    /// <summary>A monitor has found these processes after the end of one. That was a restart only if all of them are
    /// younger. Otherwise a helper has ended, or a program has gone into the background.</summary>
    /// <param name="isUnit">They are main processes of systemd units.</param>
    public void See(ResourceId resource, TimeSpan endedAt, IEnumerable<int> processes, bool isUnit)
    {
        var began = processes.Min(id => ProcessStat.Of(id)?.StartTime) * Tick;
        if (began is { } at && at + (isUnit ? Noticing : TimeSpan.Zero) > endedAt)
            _seen[resource] = (endedAt, at);
    }

    /// <summary>Call after each action. A monitor waits for a start that is under way, so its end counts.
    /// If it came too late for that, the start of the process does.</summary>
    /// <returns>How long the resource did not run; null: it has not been restarted.</returns>
    public TimeSpan? Take(ResourceId resource, TimeSpan actionBegan)
    {
        if (!_seen.TryRemove(resource, out var seen))
            return null;
        var until = actionBegan > seen.Began + Noticing ? seen.Began : MonotonicClock.SinceBoot;
        return until - seen.Ended > Tick ? until - seen.Ended : Tick;
    }
}
