using System.Collections.Concurrent;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Actions;

/// <summary>Rules for resource scripts that the site has written: a start counts by its exit code, and a resource that
/// was visible once has to stay visible. Thread-safe.</summary>
/// <param name="look">Checks whether a resource is on this node.</param>
internal sealed class CustomScripts(Func<ResourceDefinition, ProbeResult> look)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Resources that their scripts have started, but that are not visible yet.</summary>
    private readonly ConcurrentDictionary<ResourceId, byte> _unseen = new();
    private volatile Topology? _topology;

    public void Follow(ClusterDefinition definition) => _topology = Topology.Of(definition);

    /// <summary>Whether the resource counts as running. After a restart of the daemon, a resource that is not visible
    /// is started once more.</summary>
    /// <param name="isStart">Its script has just reported success; otherwise this is a monitor.</param>
    public bool IsHere(ResourceDefinition resource, ProbeResult seen, bool isStart)
    {
        if (seen.State == ProbeState.Active || (isStart && !BuiltInScript.IsCustom(resource)))
        {
            _unseen.TryRemove(resource.Id, out _);
            return seen.State == ProbeState.Active;
        }
        if (isStart)
            _unseen[resource.Id] = 0;
        return _unseen.ContainsKey(resource.Id);
    }

    /// <summary>A script of the site may report success before its file system is mounted. A resource that uses the
    /// file system would then write into the empty directory.</summary>
    /// <returns>Why the resource cannot start; null: it can.</returns>
    public async Task<string?> AwaitFilesystemsAsync(ResourceDefinition resource, CancellationToken cancellationToken)
    {
        if (_topology is not { } topology || !topology.After.TryGetValue(resource.Id, out var before))
            return null;
        var began = MonotonicClock.Now;
        foreach (
            var filesystem in before.Where(b => b.Kind == ResourceKind.Filesystem).Select(b => topology.Resources[b])
        )
        {
            while (look(filesystem) is { State: not ProbeState.Active } seen && BuiltInScript.IsCustom(filesystem))
            {
                if (
                    cancellationToken.IsCancellationRequested
                    || MonotonicClock.Now - began > resource.StartTimeout.Time
                )
                    return $"{filesystem.Id} has started, but {seen.Why}";
                await Task.Delay(PollInterval, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        return null;
    }
}
