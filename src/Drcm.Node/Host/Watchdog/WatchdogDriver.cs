using Drcm.Node.Host.Native;
using Drcm.StateMachine.Configuration.HostChecks;

namespace Drcm.Node.Host.Watchdog;

/// <summary>Questions to the driver of an open watchdog (Documentation/watchdog/watchdog-api.rst of Linux).</summary>
internal unsafe class WatchdogDriver
{
    /// <summary>WDIOC_GETSUPPORT: options, firmware version, and a name of 32 bytes.</summary>
    private const nuint GetSupport = 0x8028_5700;

    private const int SupportWords = 10;

    /// <summary>WDIOC_SETTIMEOUT: whole seconds in; the driver returns the value that it has set.</summary>
    private const nuint SetTimeout = 0xC004_5706;

    /// <summary>WDIOC_GETTIMEOUT.</summary>
    private const nuint GetTimeout = 0x8004_5707;

    /// <returns>Options of the driver, as in <see cref="WatchdogRules"/>; null: this is not a watchdog.</returns>
    public virtual uint? Options(Descriptor device, string path)
    {
        var support = stackalloc uint[SupportWords];
        return Posix.DeviceControl(device, GetSupport, support) == 0 ? support[0] : null;
    }

    /// <summary>Whether no program can stop the watchdog once it is open.</summary>
    public virtual bool IsNowayout(string path)
    {
        var name = Path.GetFileName(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path);
        var setting = WatchdogRules.SettingOf(name, "nowayout");
        return File.Exists(setting) && File.ReadAllText(setting).StartsWith('1');
    }

    /// <returns>Timeout in seconds that the driver has set; 0: it has no timeout.</returns>
    public virtual int Set(Descriptor device, string path, int seconds) =>
        // A driver may refuse to change its timeout, but still report it.
        Posix.DeviceControl(device, SetTimeout, &seconds) == 0
        || Posix.DeviceControl(device, GetTimeout, &seconds) == 0
            ? seconds
            : 0;
}
