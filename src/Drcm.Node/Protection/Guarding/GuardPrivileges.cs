using System.Runtime.InteropServices;
using Drcm.Node.Host.Memory;
using Drcm.Node.Host.Native;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Protection.Guarding;

/// <summary>Keeps the guard running when the host is short of memory or processor time: locked memory, a real-time
/// priority, and protection from the out-of-memory killer. Each is applied if the host allows it.</summary>
internal static unsafe class GuardPrivileges
{
    private const int LockCurrent = 1;
    private const int LockFuture = 2;

    /// <summary>Locks only pages that were used: the runtime reserves hundreds of megabytes that it never uses.
    /// <see cref="MemoryLock"/> reads the code in.</summary>
    private const int LockOnFault = 4;

    /// <summary>SCHED_RR, which child processes do not inherit.</summary>
    private const int RoundRobinNotInherited = 2 | 0x40000000;

    /// <summary>The guard runs before every ordinary process, but after the kernel's own threads.</summary>
    private const int Priority = 10;

    /// <param name="words">What was refused, with the error; empty: nothing.</param>
    /// <returns>What was refused.</returns>
    public static Privileges Take(out string words)
    {
        var refused = Privileges.None;
        var reasons = new List<string>();
        if (RawPosix.LockMemory(LockCurrent | LockFuture | LockOnFault) != 0)
            Refuse(Privileges.LockedMemory, $"locked memory ({Why()})");
        MemoryLock.TakeOnce();
        var priority = Priority;
        if (RawPosix.SetScheduler(0, RoundRobinNotInherited, &priority) != 0)
            Refuse(Privileges.RealTime, $"real-time priority ({Why()})");
        try
        {
            File.WriteAllText("/proc/self/oom_score_adj", "-1000");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Refuse(Privileges.LastToBeKilled, "exemption from being killed for memory (not allowed)");
        }
        words = string.Join(", ", reasons);
        return refused;

        void Refuse(Privileges what, string why)
        {
            refused |= what;
            reasons.Add(why);
        }
    }

    /// <summary>Unlocks the memory. Call before mapped files are closed, because the kernel refuses to flush locked
    /// pages.</summary>
    public static void GiveMemoryBack() => _ = RawPosix.UnlockMemory();

    private static string Why() => Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError());
}
