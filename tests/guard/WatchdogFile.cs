using Drcm.Node.Host.Native;
using Drcm.Node.Host.Watchdog;

namespace Drcm.TestGuard;

/// <summary>The driver of a file that replaces a watchdog device. <c>FILE.driver</c> has its answers: the options in
/// hexadecimal, the timeout that it always sets, and 1 for nowayout.</summary>
internal sealed class WatchdogFile : WatchdogDriver
{
    public override uint? Options(Descriptor device, string path) =>
        Words(path) is [var options, ..] ? Convert.ToUInt32(options, 16) : null;

    public override bool IsNowayout(string path) => Words(path)[2] == "1";

    public override int Set(Descriptor device, string path, int seconds) =>
        int.Parse(Words(path)[1], CultureInfo.InvariantCulture);

    private static string[] Words(string path) =>
        File.Exists($"{path}.driver") ? File.ReadAllText($"{path}.driver").Split(' ') : [];
}
