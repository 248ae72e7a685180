using Drcm.Consensus.Tests.Storage;
using Drcm.Consensus.Tests.Support;
using Drcm.Consensus.Transport;

namespace Drcm.Consensus.Tests.Engines;

/// <summary>The engine reports a leader only when the first entry of its term is committed, but it sends heartbeats
/// from the start. If that entry is lost, those heartbeats must not keep the cluster without a leader.</summary>
[Timed]
public sealed class FirstEntryTests
{
    private static readonly string[] Names = ["a", "b", "c"];

    private const int Elections = 5;

    /// <summary>More than the following leaders write.</summary>
    private const int UncommittedEntries = 50;

    /// <summary>The disk may work again before or after the member has noticed its trouble, so there are several
    /// elections.</summary>
    [Fact]
    public async Task Elect_DiskRefusesOnlyTheFirstEntry_AMemberLeads()
    {
        using var limit = new Limit();
        var refuses = false;
        await using var cluster = new DotNextLogCluster(Names)
        {
            Files = _ => new WatchedFiles
            {
                Refuses = what =>
                    what.EndsWith(".log", StringComparison.Ordinal) && Interlocked.Exchange(ref refuses, false)
                        ? new IOException("Input/output error")
                        : null,
            },
        };
        await Task.WhenAll(Names.Select(n => cluster.RestartAsync(n, limit.Token)));
        var leader = await cluster.LeaderAsync(limit.Token);
        for (var election = 0; election < Elections; election++)
        {
            await AllHaveAsync(cluster, leader, "before", limit.Token);
            var stopped = leader;
            Volatile.Write(ref refuses, true);
            await cluster.StopAsync(stopped);

            leader = await cluster.LeaderAsync(limit.Token);

            Assert.False(Volatile.Read(ref refuses));
            await AllHaveAsync(cluster, leader, "after", limit.Token);
            await cluster.RestartAsync(stopped, limit.Token);
        }
    }

    [Fact]
    public async Task Elect_AgainAfterAShorterLogReplacedItsFirstEntry_AMemberLeads()
    {
        using var limit = new Limit();
        Func<string, bool> isMuted = _ => false;
        await using var cluster = new DotNextLogCluster(Names)
        {
            Adjust = o =>
                o with
                {
                    Transport = m => new Muted(new TcpTransport(m, new(), new()), () => isMuted(m.Self)),
                },
        };
        await Task.WhenAll(Names.Select(n => cluster.RestartAsync(n, limit.Token)));
        var first = await cluster.LeaderAsync(limit.Token);
        var (log, others) = (cluster.Log(first), Names.Where(n => n != first).ToList());
        await AllHaveAsync(cluster, first, "before", limit.Token);
        var term = log.Tip.Term;

        isMuted = n => n == first;
        await cluster.StopAsync(others[0]);
        await Task.WhenAll(
            Enumerable
                .Range(0, UncommittedEntries)
                .Select(_ => log.AppendAsync(LogVersion.Any, LogClusterExtensions.Bytes("lost"), limit.Token).AsTask())
        );

        // Of the two that run, only the longer log can win.
        var elected = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        isMuted = n =>
        {
            if (n == first && log.Tip.Term > term)
                elected.TrySetResult();
            return n == first && elected.Task.IsCompleted;
        };
        await elected.Task.WaitAsync(limit.Token);
        await cluster.RestartAsync(others[0], limit.Token);
        var second = await cluster.LeaderAsync(limit.Token);
        isMuted = _ => false;
        await AllHaveAsync(cluster, second, "shorter", limit.Token);

        others.ForEach(n => cluster.Log(n).StandLast(true));
        await cluster.StopAsync(second);

        await AllHaveAsync(cluster, await cluster.LeaderAsync(limit.Token), "after", limit.Token);
    }

    private static async Task AllHaveAsync(
        DotNextLogCluster cluster,
        string leader,
        string text,
        CancellationToken cancellationToken
    )
    {
        var index = await cluster[leader].AppendNextAsync(LogVersion.Any, text, cancellationToken);
        foreach (var name in cluster.Running)
            Assert.Equal(text, (await cluster[name].ReadUpToAsync(index, cancellationToken))[^1].Text());
    }

    private sealed class Muted(ILogTransport inner, Func<bool> isMuted) : WatchedTransport(inner)
    {
        protected override async ValueTask SendAsync(
            Stream target,
            ReadOnlyMemory<byte> bytes,
            EndPoint? remote,
            CancellationToken cancellationToken
        )
        {
            if (isMuted())
                return;
            await target.WriteAsync(bytes, cancellationToken);
            await target.FlushAsync(cancellationToken);
        }
    }
}
