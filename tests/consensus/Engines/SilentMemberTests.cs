using Drcm.Consensus.Tests.Support;

namespace Drcm.Consensus.Tests.Engines;

/// <summary>Tests members that do not answer at all. In an election the engine waits for every member, so our sockets
/// have to limit this wait.</summary>
[Timed]
public sealed class SilentMemberTests
{
    [Fact]
    public async Task Elect_OneHostGone_TheOthersLeadAndAppend()
    {
        using var limit = new Limit();
        await using var cluster = new DotNextLogCluster("a", "b", "c");
        using var gone = new BlackHole(cluster.Members["c"]);
        await Task.WhenAll(cluster.RestartAsync("a", limit.Token), cluster.RestartAsync("b", limit.Token));
        await AppendTwentyAsync(cluster, limit.Token);
    }

    [Fact]
    public async Task Resign_Leader_AnotherLeadsAndItMayLeadAgain()
    {
        using var limit = new Limit();
        await using var cluster = await DotNextLogCluster.StartAsync(limit.Token);
        var first = await cluster.LeaderAsync(limit.Token);
        await cluster[first].ResignAsync(limit.Token);
        var second = await cluster.LeaderAsync(limit.Token);
        Assert.NotEqual(first, second);
        await cluster[first].UntilAsync(l => l.Leader == second, limit.Token);
        foreach (var name in cluster.Running.Where(n => n != first).ToList())
        {
            await cluster.StopAsync(name);
        }

        await cluster.RestartAsync(second, limit.Token);
        await cluster.LeaderAsync(limit.Token);
    }

    /// <summary>Members become candidates in turn, so the first one is elected. Without turns, the first election often
    /// fails.</summary>
    [Fact]
    public async Task Elect_LeaderAfterLeaderEnds_TheNextInTurnLeadsAndTheWitnessNever()
    {
        using var limit = new Limit();
        await using var cluster = new DotNextLogCluster("a", "b", "c", "d", "e")
        {
            Adjust = o =>
                o with
                {
                    Witnesses = new HashSet<string> { "b" },
                    // A turn takes 3 s and an answer may take 2 s. The last election needs each member that is left.
                    Times = new ElectionTimes(
                        Lower: TimeSpan.FromSeconds(4),
                        Upper: TimeSpan.FromSeconds(19),
                        Heartbeat: TimeSpan.FromSeconds(0.2),
                        Request: TimeSpan.FromSeconds(2),
                        Connect: TimeSpan.FromSeconds(2)
                    ),
                },
        };
        await Task.WhenAll(cluster.Members.Keys.Select(n => cluster.RestartAsync(n, limit.Token)));
        List<string> leaders = [];
        while (true)
        {
            var leader = await cluster.LeaderAsync(limit.Token);
            leaders.Add(leader);
            if (leaders.Count == 3)
            {
                break;
            }

            // A member with a shorter log than the others would not be elected in its turn.
            var appended = await cluster[leader].AppendAsync(LogVersion.Any, new byte[] { 1 }, limit.Token);
            foreach (var name in cluster.Running)
                await cluster[name].ReadUpToAsync(appended.Index, limit.Token);
            await cluster.StopAsync(leader);
        }

        Assert.Equal(["a", "c", "d"], leaders);
    }

    /// <summary>The timeouts of b and c are longer than the test waits for the second election.</summary>
    [Fact]
    public async Task Elect_ProcessOfTheLeaderEnds_NobodyWaitsForATimeout()
    {
        using var limit = new Limit();
        static ElectionTimes After(int seconds) =>
            new(
                TimeSpan.FromSeconds(seconds),
                TimeSpan.FromSeconds(seconds + 3),
                Heartbeat: TimeSpan.FromSeconds(0.2),
                Request: TimeSpan.FromSeconds(2),
                Connect: TimeSpan.FromSeconds(1)
            );
        await using var cluster = new DotNextLogCluster("a", "b", "c")
        {
            Adjust = o => o with { Times = After(o.Self == "a" ? 3 : 60) },
        };
        await Task.WhenAll(cluster.Members.Keys.Select(n => cluster.RestartAsync(n, limit.Token)));
        Assert.Equal("a", await cluster.LeaderAsync(limit.Token));
        var appended = await cluster["a"].AppendAsync(LogVersion.Any, new byte[] { 1 }, limit.Token);
        foreach (var name in cluster.Running)
            await cluster[name].ReadUpToAsync(appended.Index, limit.Token);

        using var beforeTimeouts = new CancellationTokenSource(TimeSpan.FromSeconds(50));
        await cluster.StopAsync("a");

        Assert.NotEqual("a", await cluster.LeaderAsync(beforeTimeouts.Token));
        await AppendTwentyAsync(cluster, limit.Token);
    }

    [Fact]
    public async Task Freeze_Leader_AnotherLeads()
    {
        using var limit = new Limit();
        await using var cluster = new DotNextLogCluster("a", "b", "c");
        using var frozen = await StartWithLeaderInChildAsync(cluster, limit.Token);
        frozen.Freeze();
        await AppendTwentyAsync(cluster, limit.Token);
    }

    /// <summary>Starts members a and b in this process, and c in a process of its own. Member c leads and
    /// appends.</summary>
    internal static async Task<AppendingMember> StartWithLeaderInChildAsync(
        DotNextLogCluster cluster,
        CancellationToken cancellationToken
    )
    {
        await Task.WhenAll(cluster.RestartAsync("a", cancellationToken), cluster.RestartAsync("b", cancellationToken));
        var child = new AppendingMember("c", cluster);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            var others = Task.WhenAll(
                KeepResigningAsync(cluster["a"], waiting.Token),
                KeepResigningAsync(cluster["b"], waiting.Token)
            );
            Assert.NotNull(await child.NextAcknowledgedAsync(cancellationToken));
            await waiting.CancelAsync();
            await others;
            return child;
        }
        catch
        {
            child.Dispose();
            throw;
        }
    }

    private static async Task KeepResigningAsync(IReplicatedLog log, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                await log.UntilAsync(l => l.IsSelf, cancellationToken);
                await log.ResignAsync(cancellationToken);
                await log.UntilAsync(l => !l.IsSelf, cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // The member in the child process leads.
        }
    }

    private static async Task AppendTwentyAsync(DotNextLogCluster cluster, CancellationToken cancellationToken)
    {
        var leader = cluster[await cluster.LeaderAsync(cancellationToken)];
        await leader.ReadBarrierAsync(cancellationToken);
        var version = 0L;
        for (var i = 0; i < 20; i++)
        {
            version = await leader.AppendNextAsync(version, $"entry {i}", cancellationToken);
        }
    }
}
