using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Loop;

/// <summary>Sets how many threads of the pool work at once when none of them is blocked: one for each core, or one on a
/// witness. With more than one, the pool wakes another thread for each piece of work, in case there is more. On a
/// witness there never is more, and these wake-ups were a third of its cost.</summary>
internal static class WorkerThreads
{
    private static readonly BlockedWorkers Blocked = new();
    private static int _working = Environment.ProcessorCount;

    public static void Follow(ClusterDefinition definition, NodeId self) =>
        _working = definition.Nodes.Any(n => n.Id == self && n.IsWitness) ? 1 : Environment.ProcessorCount;

    /// <summary>Call after each turn of the loop. Adds a thread for each one that hangs.</summary>
    public static void Adjust(TimeSpan time)
    {
        ThreadPool.GetMaxThreads(out var most, out var maxPorts);
        ThreadPool.GetAvailableThreads(out var free, out _);
        Blocked.Look(time, _working, most - free, ThreadPool.CompletedWorkItemCount);
        var wanted = _working + Blocked.Count;
        ThreadPool.GetMinThreads(out var now, out var minPorts);
        if (now == wanted)
            return;
        ThreadPool.SetMinThreads(wanted, minPorts);
        // The pool lowers its target only when its maximum is lowered.
        ThreadPool.SetMaxThreads(wanted, maxPorts);
        ThreadPool.SetMaxThreads(most, maxPorts);
    }
}
