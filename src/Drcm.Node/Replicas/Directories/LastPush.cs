using System.Collections.Concurrent;
using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The one push of a pair's lists before an orderly move. All resources that move wait for it.</summary>
/// <param name="token">Token under which this node has owned the resources.</param>
internal sealed class LastPush(LogIndex token)
{
    public LogIndex Token => token;

    /// <summary>Resources that have stopped and wait for the last push before they start elsewhere.</summary>
    public ConcurrentDictionary<ResourceId, bool> Stopped { get; } = new();

    public Task? Running { get; set; }
}
