using Drcm.Node.Host.Watchdog;
using Drcm.Node.Protection.Guarding;

namespace Drcm.TestGuard;

/// <summary>Self-fencing that resets nothing: the watchdog is a file (<see cref="WatchdogFile"/>), and the kernel's
/// trigger is in a folder (<see cref="ProcFolder"/>).</summary>
internal static class FenceOfFiles
{
    public static HostFence In(string directory, GuardMemory memory, GuardLog log) =>
        new(memory, log, new WatchdogDevice(new WatchdogFile()), new SysrqTrigger(ProcFolder.In(directory)));
}
