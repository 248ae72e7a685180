using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Native;

/// <summary>The real-time priority of the daemon, with which it renews its lease on a busy host. The daemon is an
/// ordinary process while its <see cref="RealTimeBudget"/> is spent.</summary>
/// <remarks>All threads have the same priority. The runtime spins and yields while it waits for another thread, as
/// before a garbage collection, and sched_yield(2) gives way to no thread of a lower priority.</remarks>
internal static unsafe partial class DaemonPriority
{
    /// <summary>Packages and images set it, to <c>realtime</c> for root. Daemons of demonstrations and tests lack
    /// it.</summary>
    public const string Variable = "DRCM_PRIORITY";

    private const int Ordinary = 0;
    private const int RoundRobin = 2;

    /// <summary>The lowest real-time priority: the guard has to come first.</summary>
    private const int Priority = 1;

    /// <summary>Most passes over the threads. One that starts during a pass may inherit the former policy.</summary>
    private const int PassesMax = 8;

    /// <summary>Time between two checks of the budget. Each one wakes an idle daemon.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>A package or an image has started this daemon.</summary>
    public static bool IsOfService => Environment.GetEnvironmentVariable(Variable) is not null;

    /// <summary>The daemon has asked for the priority, and the host allows it.</summary>
    public static bool IsGranted { get; private set; }

    /// <summary>The error with which the host has refused the priority; null: it has not.</summary>
    public static string? Refusal { get; private set; }

    /// <summary>Takes the priority, if the environment asks for it. New threads inherit it.</summary>
    public static void Take()
    {
        // Only the native program can: the other runtime gives each new thread a priority above the guard's.
        if (Environment.GetEnvironmentVariable(Variable) != "realtime" || RuntimeFeature.IsDynamicCodeCompiled)
            return;
        if (!TrySet(0, RoundRobin))
        {
            Refusal = Posix.Describe(Marshal.GetLastPInvokeError());
            return;
        }
        IsGranted = true;
        _ = TrySetAll(RoundRobin);
        new Thread(KeepBudget) { IsBackground = true, Name = "priority" }.Start();
    }

    private static void KeepBudget()
    {
        var budget = new RealTimeBudget();
        var (countedAt, counted) = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
        int? policy = null;
        while (true)
        {
            Thread.Sleep(Interval);
            var (now, used) = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
            budget.Count(Stopwatch.GetElapsedTime(countedAt, now), used - counted);
            (countedAt, counted) = (now, used);
            var wanted = budget.IsSpent ? Ordinary : RoundRobin;
            if (policy != wanted)
                policy = TrySetAll(wanted) ? wanted : null;
        }
    }

    /// <returns>False: a thread may still have another policy.</returns>
    private static bool TrySetAll(int policy)
    {
        var own = BestEffort.Read(() => IdOf(new FileInfo("/proc/thread-self").LinkTarget ?? "0"), 0);
        var isDone = false;
        for (var pass = 0; pass < PassesMax && !isDone; pass++)
        {
            var threads = BestEffort.Read(Threads, []);
            isDone = threads.Length > 0;
            // This thread rises first and falls last. Otherwise a busy thread could keep it from finishing.
            if (policy == RoundRobin)
                _ = TrySet(0, policy);
            foreach (var thread in threads)
            {
                if (thread != own && PolicyOf(thread) != policy && TrySet(thread, policy))
                    isDone = false;
            }
        }
        return isDone && TrySet(0, policy);
    }

    private static int[] Threads() => [.. Directory.GetDirectories("/proc/self/task").Select(IdOf)];

    private static int IdOf(string path) => int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture);

    /// <param name="thread">Zero: the calling thread.</param>
    private static bool TrySet(int thread, int policy)
    {
        var priority = policy == RoundRobin ? Priority : 0;
        return RawPosix.SetScheduler(thread, policy, &priority) == 0;
    }

    [LibraryImport("libc", EntryPoint = "sched_getscheduler")]
    private static partial int PolicyOf(int thread);
}
