using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Native;

/// <summary>A kernel timer that ends this process with SIGKILL, without running any of its code (O17). So a stopped
/// process is killed on time as well. An exec deletes the timer.</summary>
/// <remarks>Source: timer_create(2). Uses CLOCK_BOOTTIME, which counts the time that the host sleeps, as the lease
/// does. Not thread-safe: one owner.</remarks>
internal sealed unsafe class KillTimer : IDisposable
{
    /// <summary>struct sigevent: 64 bytes; the signal is its third word, the kind of notice its fourth.</summary>
    private const int SignalEventWords = 16;
    private const int SignalPlace = 2;

    private readonly nint _timer;
    private bool _isDisposed;

    /// <exception cref="StartupException">The kernel has no timer left.</exception>
    public KillTimer()
    {
        var notice = stackalloc int[SignalEventWords];
        new Span<int>(notice, SignalEventWords).Clear();
        notice[SignalPlace] = Posix.SigKill;
        nint timer;
        if (RawPosix.CreateTimer(RawPosix.ClockBoottime, (byte*)notice, &timer) != 0)
            throw new StartupException(
                $"the kernel gives no timer ({Posix.Describe(Marshal.GetLastPInvokeError())})",
                "raise the limit on pending signals (ulimit -i) of the account that runs drcmd"
            );
        _timer = timer;
    }

    /// <param name="left">Time until the process is killed. Zero or less: at once. Null: never.</param>
    public void Set(TimeSpan? left)
    {
        // A time of zero would disarm it.
        var time = left is { } known ? RawPosix.TimerTime.Of(TimeSpan.FromTicks(Math.Max(1, known.Ticks))) : default;
        _ = RawPosix.SetTimer(_timer, 0, &time, null);
    }

    public void Dispose()
    {
        // Another timer may have the same number by now.
        if (!_isDisposed)
            _ = RawPosix.DeleteTimer(_timer);
        _isDisposed = true;
    }
}
