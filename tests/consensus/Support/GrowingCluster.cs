using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Transport.Messages;
using Microsoft.Extensions.Logging.Abstractions;

namespace Drcm.Consensus.Tests.Support;

/// <summary>A cluster of which some nodes are members from the start. The others are started later, to be
/// added.</summary>
internal sealed class GrowingCluster(params string[] names) : LogNodes<DotNextLog>(names)
{
    public ElectionTimes Times { get; init; } = DotNextLogCluster.Steady;

    /// <summary>Starts the members of a new cluster. For nodes that were started before, the stored member list
    /// counts.</summary>
    public Task StartAsync(CancellationToken cancellationToken, params string[] initial) =>
        Task.WhenAll(initial.Select(n => StartAsync(n, initial, null, cancellationToken)));

    /// <summary>Starts a node with an empty store, as a node does when the leader asks it to join.</summary>
    public Task StartToJoinAsync(string name, long floor, CancellationToken cancellationToken) =>
        StartAsync(name, [name], floor, cancellationToken);

    /// <summary>The same, where the leader has been the only member so far.</summary>
    public Task StartToJoinAsync(string name, string only, CancellationToken cancellationToken) =>
        StartAsync(name, [only, name], 0, cancellationToken);

    /// <summary>Starts a node again, as a daemon does whose cm.cfg has all nodes.</summary>
    public Task RestartAsync(string name, CancellationToken cancellationToken) =>
        StartAsync(name, Names, null, cancellationToken);

    private Task StartAsync(string name, IEnumerable<string> members, long? floor, CancellationToken cancellationToken)
    {
        DotNextLog log = new(
            new()
            {
                Self = name,
                Members = members.ToDictionary(n => n, n => EndPoints[n], StringComparer.Ordinal),
                JoinFloor = floor,
                Keys = Secret.Keys(),
                Times = Times,
                Directory = DirectoryOf(name),
            },
            NullLogger.Instance
        );
        log.Requests.Serve(RequestKinds.Join, (_, _) =>
            ValueTask.FromResult<ReadOnlyMemory<byte>>(JoinRequest.WriteAnswer(log.JoinedIndex))
        );
        return StartAsync(name, log, cancellationToken);
    }
}
