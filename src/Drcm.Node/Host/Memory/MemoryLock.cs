using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Memory;

/// <summary>Keeps this process in memory, so that it runs while the disks hang. The program and its libraries are read
/// in completely, because the code of a failover runs for the first time during the fault. Other memory is locked as
/// it is used, so that it is not swapped out.</summary>
/// <remarks>Not mlockall(2): with it, allocations would fail in a thread that works as another user.</remarks>
internal static partial class MemoryLock
{
    /// <summary>MLOCK_ONFAULT.</summary>
    private const uint OnFault = 1;

    /// <summary>Most bytes in one call. No other thread can map memory during the call.</summary>
    private const int StepBytes = 1024 * 1024;

    /// <summary>Time between two passes. It doubles, because most libraries are loaded in the first seconds.</summary>
    private static readonly TimeSpan IntervalMin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan IntervalMax = TimeSpan.FromSeconds(30);

    private static volatile bool _isRefused;

    /// <summary>The host has not allowed to lock everything.</summary>
    public static bool IsRefused => _isRefused;

    /// <summary>Locks the process, and later what it has loaded since. Returns at once: a restarted daemon has to renew
    /// its lease before it reads its whole program.</summary>
    public static void Keep() =>
        Start(() =>
        {
            for (var pause = IntervalMin; ; pause = pause * 2 < IntervalMax ? pause * 2 : IntervalMax)
            {
                _isRefused = !BestEffort.Read(TryLock, !_isRefused);
                Thread.Sleep(pause);
            }
        });

    /// <summary>Locks a process that loads nothing later. Returns at once.</summary>
    public static void TakeOnce() => Start(() => _ = BestEffort.Read(TryLock, false));

    private static void Start(ThreadStart work) =>
        new Thread(work) { IsBackground = true, Name = "memory lock" }.Start();

    /// <summary>Files come first, in case the host allows only a part.</summary>
    private static bool TryLock()
    {
        // The call also fails for memory that was unmapped meanwhile.
        foreach (var mapping in Mappings().OrderByDescending(m => m.IsOfFile))
        {
            if (!TryLock(mapping) && Mappings().Contains(mapping) && !TryLock(mapping))
                return false;
        }
        return true;
    }

    private static bool TryLock(Mapping mapping)
    {
        if (!mapping.IsOfFile)
            return Lock(mapping.Start, mapping.End - mapping.Start, OnFault) == 0;
        for (var at = mapping.Start; at < mapping.End; at += StepBytes)
        {
            if (Lock(at, Math.Min(StepBytes, mapping.End - at), 0) != 0)
                return false;
        }
        return true;
    }

    private static List<Mapping> Mappings() => [.. File.ReadLines("/proc/self/maps").Select(Read).OfType<Mapping>()];

    /// <returns>Null for what is only reserved, shared, or the kernel's. Also for the first thread's stack, which could
    /// not grow beyond the host's limit.</returns>
    private static Mapping? Read(string line)
    {
        var words = line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (words is not [var range, ['r', _, _, 'p'], _, _, var inode, ..] || words[^1] is ['[', 's' or 'v', ..])
            return null;
        var ends = Array.ConvertAll(range.Split('-'), end =>
            nuint.Parse(end, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)
        );
        return new Mapping(ends[0], ends[1], IsOfFile: inode != "0");
    }

    [LibraryImport("libc", EntryPoint = "mlock2")]
    private static partial int Lock(nuint address, nuint length, uint flags);

    private sealed record Mapping(nuint Start, nuint End, bool IsOfFile);
}
