using Drcm.Consensus;
using Drcm.Consensus.Membership;
using Drcm.Consensus.Transport;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Startup;

/// <summary>A daemon whose cluster has enabled features that its release does not know (O23).</summary>
[Calm]
public sealed class LaterReleaseTests : IDisposable
{
    private const int Later = FeatureLevel.Newest + 1;

    private readonly StartupDirectory _directory = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Start_LogIsMarked_RefusesBeforeItTakesPart()
    {
        Directory.CreateDirectory(Path.Combine(_directory["spool"], "raft"));
        await WritePromisesAsync();
        await File.WriteAllTextAsync(FormatFile, $"drcm-log 2, features {Later}\n", Test);

        await RefusedAsync(
            $"drcmd: error: the cluster has features of level {Later} ({FormatFile})",
            "install the release that the other nodes run"
        );
    }

    /// <summary>Like a node that joins with an empty spool, the daemon learns this only from the log entry. It marks
    /// its spool, and the next start finds the mark.</summary>
    [Fact]
    public async Task Start_EntryNeedsLaterFeatures_EndsWithTheRemedyAndIsMarked()
    {
        await CommitAsync(new FeaturesEnabled(Later));

        using var run = _directory.Start();
        Assert.Equal(1, await run.ExitAsync(Test));

        Assert.Contains(
            $"drcmd: error: the cluster has features of level {Later}, and this release knows those up to level "
                + $"{FeatureLevel.Newest}: install the release of the other nodes",
            run.Text,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("   at Drcm.", run.Text, StringComparison.Ordinal);
        await RefusedAsync($"drcmd: error: the cluster has features of level {Later} ({FormatFile})");
    }

    private string FormatFile => Path.Combine(_directory["spool"], "raft", "format");

    private async Task RefusedAsync(params string[] words)
    {
        using var run = _directory.Start();
        Assert.Equal(1, await run.ExitAsync(Test));
        foreach (var word in words)
            Assert.Contains(word, run.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("drcmd runs as node", run.Text, StringComparison.Ordinal);
    }

    private Task WritePromisesAsync() =>
        File.WriteAllTextAsync(Path.Combine(_directory["spool"], "promises"), "drcm promises 1\nend 0\n", Test);

    /// <summary>Writes an event to the log of the only node, as a later release would have done.</summary>
    private async Task CommitAsync(ClusterEvent happened)
    {
        Directory.CreateDirectory(_directory["spool"]);
        await WritePromisesAsync();
        var nodes = new Dictionary<string, IPEndPoint>
        {
            ["node-a"] = new(IPAddress.Parse(_directory.Address()), _directory.Port),
        };
        var keys = new TransportKeys(AuthKeys.Derive(await File.ReadAllBytesAsync(_directory.KeyFile, Test)).Tls);
        await using var log = new ClusterLog(
            new ClusterLogOptions
            {
                Self = "node-a",
                Nodes = nodes,
                Members = nodes,
                Keys = keys,
                Directory = _directory["spool"],
            },
            NullLogger.Instance
        );
        await log.StartAsync(Test);
        await foreach (var leadership in log.WatchLeadershipAsync(Test))
        {
            if (leadership.IsSelf)
                break;
        }
        var batch = new EventBatch(
            DateTimeOffset.UnixEpoch,
            "node:node-a",
            [new ReasonedEvent(happened, "every configured node knows them")]
        );
        Assert.Equal(
            AppendStatus.Committed,
            (await log.AppendAsync(LogVersion.Any, EventCodec.Encode(batch), Test)).Status
        );
    }
}
