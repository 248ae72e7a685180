using System.Collections.Concurrent;
using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Tracks the final run of the rsync scripts in <c>file_system_sync</c> before a planned move, which gives the
/// other node the newest files. <c>Replicator</c> starts it once, and all resources that move wait for it.</summary>
/// <param name="token">The fencing token under which this node has owned the resources.</param>
internal sealed class LastPush(LogIndex token)
{
    public LogIndex Token => token;

    /// <summary>Resources that have stopped and wait for the last push before they start elsewhere.</summary>
    public ConcurrentDictionary<ResourceId, bool> Stopped { get; } = new();

    /// <summary>The push, which the first stopped resource starts; null: it has not started yet.</summary>
    public Task? Running { get; set; }
}
