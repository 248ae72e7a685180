using System.Collections.Concurrent;
using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The final push of the <c>file_system_sync</c> lists of a pair of nodes before a planned move. It runs once,
/// and all resources that move wait for it.</summary>
/// <param name="token">Token under which this node has owned the resources.</param>
internal sealed class LastPush(LogIndex token)
{
    public LogIndex Token => token;

    /// <summary>Resources that have stopped and wait for the last push before they start elsewhere.</summary>
    public ConcurrentDictionary<ResourceId, bool> Stopped { get; } = new();

    public Task? Running { get; set; }
}
