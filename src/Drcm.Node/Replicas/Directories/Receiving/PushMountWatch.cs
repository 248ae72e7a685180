using System.Collections.Concurrent;
using Drcm.Node.Host.Clock;
using Drcm.Node.Replicas.Directories.Trees;

namespace Drcm.Node.Replicas.Directories.Receiving;

/// <summary>Ends an incoming push (an rsync run from another node) when a file system is mounted or unmounted in its
/// directory. The push was allowed for the files that were there before. rsync replaces and deletes files only at its
/// end, and closing the gate (its lock file) kills it.</summary>
internal sealed class PushMountWatch(PushGates gates)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <summary>The longest time that a push is watched. The sender of a failed push does not report its end.</summary>
    private static readonly TimeSpan WatchTimeMax = TimeSpan.FromHours(1);

    /// <summary>The end of the present watch of each row or list.</summary>
    private readonly ConcurrentDictionary<CopyName, TimeSpan> _until = new();

    /// <param name="mounts">What <see cref="MountsOf"/> returned before the push was allowed.</param>
    public void Begin(CopyPlace place, string mounts) => _ = WatchAsync(place, mounts);

    public void End(CopyName name) => _until.TryRemove(name, out _);

    public static string MountsOf(CopyPlace place) =>
        BestEffort.Read(() => DirectoryInspector.MountsOf(place.Directory), "");

    private async Task WatchAsync(CopyPlace place, string mounts)
    {
        var until = _until[place.Name] = MonotonicClock.Now + WatchTimeMax;
        while (_until.GetValueOrDefault(place.Name) == until && MonotonicClock.Now < until)
        {
            if (MountsOf(place) != mounts)
            {
                Task closed = gates.CloseAsync(PushGates.Receiving(place.Name), null, CancellationToken.None);
                await closed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return;
            }
            await Task.Delay(Interval, TimeProvider.System, CancellationToken.None);
        }
    }
}
