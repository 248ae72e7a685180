namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Requirements for the driver of a watchdog with <c>self_fence = watchdog</c>.</summary>
public static class WatchdogRules
{
    /// <summary>WDIOF_MAGICCLOSE: the watchdog stops only if it is asked to before its device is closed.</summary>
    private const uint MagicClose = 0x0100;

    /// <summary>True if the watchdog continues, and resets the host, after the guard was killed.</summary>
    /// <param name="options">Options that the driver reports.</param>
    /// <param name="isNowayout">True if nothing can stop the watchdog once its device is open.</param>
    public static bool GoesOnWithoutGuard(uint options, bool isNowayout) => (options & MagicClose) != 0 || isNowayout;

    /// <summary>File in which the kernel shows a setting of a watchdog. <c>/dev/watchdog</c> is the first
    /// watchdog.</summary>
    /// <param name="device">Name of the device in <c>/dev</c>.</param>
    public static string SettingOf(string device, string setting) =>
        $"/sys/class/watchdog/{(device == "watchdog" ? "watchdog0" : device)}/{setting}";

    /// <summary>The same check, but without opening the device, which would start it. Also true if the kernel does not
    /// show the driver's options.</summary>
    internal static bool MayGoOnWithoutGuard(string path, IHostFacts host)
    {
        var device = path[(path.LastIndexOf('/') + 1)..];
        return host.Read(SettingOf(device, "options"))?.Trim() is not { Length: > 2 } text
            || !uint.TryParse(
                text.AsSpan(2),
                NumberStyles.AllowHexSpecifier,
                CultureInfo.InvariantCulture,
                out var options
            )
            || GoesOnWithoutGuard(options, host.Read(SettingOf(device, "nowayout"))?.StartsWith('1') == true);
    }
}
