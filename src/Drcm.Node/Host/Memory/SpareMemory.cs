using Drcm.Consensus;

namespace Drcm.Node.Host.Memory;

/// <summary>Keeps an idle daemon small. A busy one may grow, because frequent collections would take a third of its
/// time; it returns that memory afterwards.</summary>
internal sealed class SpareMemory(OwnMemory memory)
{
    /// <summary>The pace of the daemon's other periodic checks.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>After 30 s, the first check of the host's readiness is over as well.</summary>
    private const int FirstReturnLook = 15;

    private const int LooksPerReturn = 30;

    /// <summary>New objects of an idle daemon use the same piece of the heap again and again. A daemon that needs more
    /// between two looks is busy.</summary>
    private const long YoungBytesMax = 768 * 1024;

    /// <summary>A full collection pauses the daemon, so it has to be worth that.</summary>
    private const long GrowthBytesMin = 4 * 1024 * 1024;

    /// <summary>Highest load per core for a collection. On a busier host, its pause may outlast the lease.</summary>
    private const double LoadMax = 2;

    private long _look;
    private long _allocated;
    private long _collected;
    private long _kept;

    public static async Task ReturnAsync(CancellationToken cancellationToken)
    {
        var memory = new SpareMemory(new OwnMemory());
        while (true)
        {
            await CommonPause.EndAsync(PollInterval, cancellationToken);
            memory.CollectIfIdle();
        }
    }

    internal void CollectIfIdle()
    {
        (var before, _allocated) = (_allocated, memory.AllocatedBytes);
        var isCollectionDue = _allocated - before < YoungBytesMax && _allocated - _collected > YoungBytesMax;
        var isReturnDue = ++_look % LooksPerReturn == FirstReturnLook;
        if (!(isCollectionDue || isReturnDue) || memory.LoadPerCore > LoadMax)
            return;
        if (isCollectionDue)
        {
            memory.CollectYoung();
            _collected = _allocated;
        }
        if (isReturnDue && memory.HeapBytes > _kept + GrowthBytesMin)
        {
            memory.ShrinkHeap();
            _kept = memory.HeapBytes;
        }
    }
}
