using System.Collections.Concurrent;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Host.Scripts;

/// <summary>Children that did not die in time. They are reaped later, so that the kernel can reuse their
/// numbers.</summary>
internal static class UnreapedChildren
{
    /// <summary>More would mean a host full of processes in uninterruptible sleep. Further children stay zombies until
    /// drcmd ends.</summary>
    private const int CountMax = 1024;

    private static readonly ConcurrentQueue<int> Waiting = new();

    internal static void Add(int pid)
    {
        if (Waiting.Count < CountMax)
            Waiting.Enqueue(pid);
    }

    internal static void Reap()
    {
        for (var left = Waiting.Count; left > 0 && Waiting.TryDequeue(out var pid); left--)
        {
            if (!Posix.TryReap(pid, out _))
                Waiting.Enqueue(pid);
        }
    }
}
