using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Spool.Identity;

namespace Drcm.Chaos.Broken;

/// <summary>A guard that the daemon accepts as its own, but that releases nothing.</summary>
internal static class IdleGuard
{
    public const string Verb = "idle-guard";

    /// <summary>Short, because each start waits until the guard has read its table.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(1);

    public static unsafe int Run(string runDir)
    {
        using var memory = new GuardMemory(runDir, IdentityReader.ReadBootId());
        var header = memory.Header;
        Volatile.Write(ref header->GuardBeat, MonotonicClock.Now.Ticks);
        Volatile.Write(ref header->GuardStart, ProcessStat.Of(Environment.ProcessId)!.Value.StartTime);
        Volatile.Write(ref header->GuardId, Environment.ProcessId);
        while (Directory.Exists(runDir))
        {
            Volatile.Write(ref header->GuardBeat, MonotonicClock.Now.Ticks);
            Volatile.Write(ref header->LoadedNumber, memory.TableNumber);
            Thread.Sleep(Pace);
        }
        return 0;
    }
}
