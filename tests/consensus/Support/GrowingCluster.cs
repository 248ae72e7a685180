using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Transport.Messages;
using Microsoft.Extensions.Logging.Abstractions;

namespace Drcm.Consensus.Tests.Support;

/// <summary>A cluster of which some nodes are members from the start. The others are started later, to be added.</summary>
internal sealed class GrowingCluster(params string[] names) : LogNodes<DotNextLog>(names)
{
    /// <summary>Starts the members of a new cluster. For nodes that were started before, the stored member list counts.</summary>
    public Task StartAsync(CancellationToken cancellationToken, params string[] initial) =>
        Task.WhenAll(initial.Select(n => StartAsync(n, initial, null, cancellationToken)));

    /// <summary>Starts a node with an empty store, as a node does when the leader asks it to join.</summary>
    public Task StartToJoinAsync(string name, long floor, CancellationToken cancellationToken) => StartAsync(name, [name], floor, cancellationToken);

    private Task StartAsync(string name, IEnumerable<string> members, long? floor, CancellationToken cancellationToken)
    {
        DotNextLog log = new(
            new()
            {
                Self = name,
                Members = members.ToDictionary(n => n, n => EndPoints[n], StringComparer.Ordinal),
                JoinFloor = floor,
                Keys = Secret.Keys(),
                Times = DotNextLogCluster.Steady,
                Directory = DirectoryOf(name),
            },
            NullLogger.Instance);
        log.Requests.Serve(RequestKinds.Join, (_, _) => ValueTask.FromResult<ReadOnlyMemory<byte>>(JoinRequest.WriteAnswer(log.LastIndex)));
        return StartAsync(name, log, cancellationToken);
    }
}
