using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Host.Watchdog;

/// <summary>A watchdog device of Linux. As soon as it is open, the host resets unless the watchdog is fed. Only an
/// orderly close stops it; if this process ends in any other way, the host resets. Allocates nothing except when it
/// opens the device.</summary>
/// <param name="driver">Answers for the device.</param>
// The caller decides how it is closed; a device that is not closed explicitly must stay open.
#pragma warning disable CA1001
internal sealed unsafe class WatchdogDevice(WatchdogDriver driver)
#pragma warning restore CA1001
{
    /// <summary>Pause before a refused driver is opened again. If nothing can stop the driver, these attempts keep the
    /// host running: the kernel feeds the watchdog when its device is closed.</summary>
    private static readonly TimeSpan RefusalPause = TimeSpan.FromSeconds(1);

    /// <summary>Longest timeout of a driver that is accepted. If it is longer than requested, feeding has to end
    /// earlier by the difference, and there must be time for that.</summary>
    private static readonly TimeSpan TimeoutMax = ReleaseRules.WatchdogTimeout + (ReleaseRules.KillTime / 2);

    /// <summary>Short enough for several feeds within the timeout. More of them would have no use.</summary>
    private static readonly TimeSpan FeedInterval = TimeSpan.FromMilliseconds(500);

    private (int Error, long At) _refused;
    private Descriptor? _device;
    private TimeSpan _fedAt;

    public bool IsOpen => _device is not null;

    /// <summary>The timeout that the driver has set for <see cref="ReleaseRules.WatchdogTimeout"/>.</summary>
    public TimeSpan Timeout { get; private set; }

    /// <summary>How much earlier feeding has to end, so that the host resets in time.</summary>
    public TimeSpan Excess =>
        Timeout > ReleaseRules.WatchdogTimeout ? Timeout - ReleaseRules.WatchdogTimeout : TimeSpan.Zero;

    /// <summary>Opens the watchdog and sets its timeout. From now on, the host resets unless the watchdog is
    /// fed.</summary>
    /// <param name="path">Path of the device. It is not created if it is missing.</param>
    /// <returns>0, or the error: the device is missing, in use by another program (EBUSY), or refused for a reason in
    /// <see cref="Words"/>.</returns>
    public int Open(byte* path)
    {
        if (_refused.Error != 0 && Environment.TickCount64 - _refused.At < RefusalPause.TotalMilliseconds)
            return _refused.Error;
        // A device ignores the append mode. A file in its place keeps everything that is written.
        var device = RawPosix.Open(path, Posix.WriteOnly | Posix.Append | Posix.NonBlocking | Posix.CloseOnExec, 0);
        if (device < 0)
            return Marshal.GetLastPInvokeError();
        _device = new Descriptor(device);
        _fedAt = TimeSpan.MinValue;
        var error = Ask(_device, Marshal.PtrToStringUTF8((nint)path)!);
        _refused = (error, Environment.TickCount64);
        if (error != 0)
            Close(isInOrder: true);
        return error;
    }

    /// <summary>Why a driver is refused; empty: the error is the kernel's own.</summary>
    public static ReadOnlySpan<byte> Words(int error) =>
        error switch
        {
            Posix.Enotty => "it is not a watchdog"u8,
            Posix.Eopnotsupp => "its driver stops it when the guard is killed; load the driver with nowayout=1"u8,
            Posix.Erange => "its driver cannot reset the host within 11 s, or does not know when it does"u8,
            _ => [],
        };

    private int Ask(Descriptor device, string path)
    {
        if (driver.Options(device, path) is not { } options)
            return Posix.Enotty;
        if (!WatchdogRules.GoesOnWithoutGuard(options, driver.IsNowayout(path)))
            return Posix.Eopnotsupp;
        Timeout = TimeSpan.FromSeconds(driver.Set(device, path, (int)ReleaseRules.WatchdogTimeout.TotalSeconds));
        return Timeout > TimeSpan.Zero && Timeout <= TimeoutMax ? 0 : Posix.Erange;
    }

    /// <summary>Feeds the watchdog, so that the host does not reset. Must be called several times within the
    /// timeout.</summary>
    public void Feed(TimeSpan now)
    {
        if (_device is null || (_fedAt != TimeSpan.MinValue && now - _fedAt < FeedInterval))
            return;
        byte food = 0;
        if (Posix.Write(_device, &food, 1) == 1)
            _fedAt = now;
    }

    /// <param name="isInOrder">True: this node holds nothing, and the watchdog is stopped if its driver allows that.
    /// False: the host resets unless another process opens and feeds the watchdog in time.</param>
    public void Close(bool isInOrder)
    {
        if (_device is null)
            return;
        var magic = (byte)'V';
        if (isInOrder)
            _ = Posix.Write(_device, &magic, 1);
        _device.Dispose();
        _device = null;
    }
}
