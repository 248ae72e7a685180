using Drcm.Consensus.Membership;
using Drcm.Consensus.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Drcm.Consensus.Tests.Support;

/// <summary>Nodes with the same log as a daemon. Some are the voters of a new cluster, the others are
/// learners.</summary>
internal sealed class NodeCluster(string[] voters, params string[] learners)
    : LogNodes<ClusterLog>([.. voters, .. learners])
{
    public ShiftedClock Clock { get; } = new();

    /// <inheritdoc cref="ClusterLog.MayReturn"/>
    public bool MayReturn { get; set; }

    public async Task StartAsync(CancellationToken cancellationToken, params IEnumerable<string> names) =>
        await Task.WhenAll(names.Select(n => StartAsync(n, "", cancellationToken)));

    public Task StartAsync(string name, string digest, CancellationToken cancellationToken) =>
        StartAsync(name, digest, LogGeneration.First, new DiskFiles(), cancellationToken);

    public Task StartAsync(
        string name,
        string digest,
        LogGeneration generation,
        IStoreFiles files,
        CancellationToken cancellationToken
    ) =>
        StartAsync(
            name,
            new ClusterLog(
                new()
                {
                    Self = name,
                    Members = EndPoints.Where(e => voters.Contains(e.Key)).ToDictionary(StringComparer.Ordinal),
                    Nodes = EndPoints,
                    Keys = Secret.Keys(),
                    Times = voters.Length == 1 ? ElectionTimes.Default : DotNextLogCluster.Steady,
                    Directory = DirectoryOf(name),
                    Digest = digest,
                    Generation = generation,
                    Files = files,
                    Clock = Clock,
                },
                NullLogger.Instance
            )
            {
                MayReturn = () => MayReturn,
            },
            cancellationToken
        );

    /// <summary>Appends through the current leader, and repeats this until the entry is committed.</summary>
    public async Task<long> AppendAsync(string text, CancellationToken cancellationToken)
    {
        while (true)
        {
            var outcome = await (await LeaderAsync(cancellationToken)).AppendAsync(
                LogVersion.Any,
                LogClusterExtensions.Bytes(text),
                cancellationToken
            );
            if (outcome.Status == AppendStatus.Committed)
            {
                return outcome.Index;
            }

            await Task.Delay(10, cancellationToken);
        }
    }
}
