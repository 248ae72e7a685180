using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Memory;

/// <summary>What <see cref="SpareMemory"/> sees of this process and its host, and what it can do.</summary>
internal partial class OwnMemory
{
    /// <summary>Since the start of the process.</summary>
    public virtual long AllocatedBytes => GC.GetTotalAllocatedBytes();

    public virtual long HeapBytes => GC.GetGCMemoryInfo().TotalCommittedBytes;

    /// <summary>The host's load of the last minute; 0 if it is not known.</summary>
    public virtual double LoadPerCore => getloadavg(out var load, 1) == 1 ? load / Environment.ProcessorCount : 0;

    public virtual void CollectYoung() => GC.Collect(0);

    public virtual void ShrinkHeap()
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive);
        _ = malloc_trim(0);
    }

    [LibraryImport("libc")]
    private static partial int getloadavg(out double load, int count);

    [LibraryImport("libc")]
    private static partial int malloc_trim(nuint pad);
}
