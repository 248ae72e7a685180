using System.Runtime.InteropServices;
using Drcm.Consensus;

namespace Drcm.Node.Memory;

/// <summary>Keeps an idle daemon small. A busy one may grow, because frequent collections would take a third of its
/// time; it returns that memory afterwards.</summary>
internal static partial class SpareMemory
{
    /// <summary>The pace of the daemon's other periodic checks.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(2);

    /// <summary>After 30 s, the first check of the host's readiness is over as well.</summary>
    private const int FirstReturnLook = 15;

    private const int LooksPerReturn = 30;

    /// <summary>New objects of an idle daemon use the same piece of the heap again and again. A daemon that needs more
    /// between two looks is busy.</summary>
    private const long YoungBytesMax = 768 * 1024;

    /// <summary>A full collection pauses the daemon, so it has to be worth that.</summary>
    private const long GrowthBytesMin = 4 * 1024 * 1024;

    public static async Task ReturnAsync(CancellationToken cancellationToken)
    {
        long collected = 0, allocated = 0, kept = 0;
        for (var look = 1L; ; look++)
        {
            await CommonPause.EndAsync(LookInterval, cancellationToken);
            (var before, allocated) = (allocated, GC.GetTotalAllocatedBytes());
            if (allocated - before < YoungBytesMax && allocated - collected > YoungBytesMax)
            {
                GC.Collect(0);
                collected = allocated;
            }
            if (look % LooksPerReturn != FirstReturnLook) continue;
            if (HeapBytes > kept + GrowthBytesMin) kept = Shrink();
            ProgramPages.GiveBack();
        }
    }

    private static long HeapBytes => GC.GetGCMemoryInfo().TotalCommittedBytes;

    /// <returns>The size of the heap afterwards.</returns>
    private static long Shrink()
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive);
        _ = malloc_trim(0);
        return HeapBytes;
    }

    [LibraryImport("libc")]
    private static partial int malloc_trim(nuint pad);
}
