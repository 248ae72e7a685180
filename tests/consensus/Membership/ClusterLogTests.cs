using Drcm.Consensus.Membership;
using Drcm.Consensus.Tests.Support;

namespace Drcm.Consensus.Tests.Membership;

[Timed]
public sealed class ClusterLogTests
{
    [Fact]
    public async Task Start_EmptySpools_AMajorityBeginsAndTheThirdComesLater()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        await cluster.StartAsync("a", "", limit.Token);
        await SaysAsync(cluster["a"], "waits for a majority", limit.Token);
        Assert.Equal(LogRole.Learner, cluster["a"].Role);
        await cluster.StartAsync("b", "", limit.Token);
        var index = await cluster.AppendAsync("of two", limit.Token);
        await cluster.StartAsync("c", "", limit.Token);
        await UntilAsync(cluster["c"], l => l.Role == LogRole.Voter, limit.Token);
        await cluster.AllHaveAsync(index, limit.Token);
        await cluster.StopAsync("a");
        await cluster.AllHaveAsync(await cluster.AppendAsync("of the other two", limit.Token), limit.Token);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("a b c")]
    public async Task ChangeTimes_OnAllNodes_ElectsAgainAndReadersContinue(string voters)
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(voters.Split(' '), "learner");
        await cluster.StartAsync(limit.Token, cluster.Names);
        var before = await cluster.AppendAsync("before", limit.Token);
        await cluster.AllHaveAsync(before, limit.Token);
        var leader = await cluster.LeaderAsync(limit.Token);
        var term = leader.Leadership.Term;
        await using var reader = leader.ReadCommittedAsync(before, limit.Token).GetAsyncEnumerator(limit.Token);
        var next = reader.MoveNextAsync().AsTask();
        var times = ElectionTimes.Within(TimeSpan.FromSeconds(6));

        foreach (var log in cluster.Running)
            await log.ChangeTimesAsync(times, limit.Token);
        await cluster.AllHaveAsync(await cluster.AppendAsync("after", limit.Token), limit.Token);

        Assert.True(await next);
        Assert.Equal("after", Encoding.UTF8.GetString(reader.Current.Payload.Span));
        Assert.True(reader.Current.Term > term);
        Assert.Equal((times, times), (leader.Times, cluster["learner"].Times));
    }

    [Fact]
    public async Task Start_OtherDigest_DoesNotBeginWithIt()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        await cluster.StartAsync("a", "one", limit.Token);
        await cluster.StartAsync("b", "another", limit.Token);
        await SaysAsync(cluster["b"], "none answered", limit.Token);
        await cluster.StartAsync("c", "one", limit.Token);
        await cluster.LeaderAsync(limit.Token);
        Assert.Equal(
            (LogRole.Voter, LogRole.Learner, LogRole.Voter),
            (cluster["a"].Role, cluster["b"].Role, cluster["c"].Role)
        );
    }

    [Fact]
    public async Task Start_SpoolLost_ComesAsLearnerAndOnlyTheLeaderMakesItAVoter()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        await cluster.StartAsync(limit.Token, cluster.Names);
        await UntilAsync(cluster["c"], l => l.Leadership.Leader is not null, limit.Token);
        var index = await cluster.AppendAsync("before", limit.Token);
        await cluster.AllHaveAsync(index, limit.Token);
        await cluster.StopAsync("c");
        cluster.Wipe("c");
        await cluster.StartAsync(limit.Token, "c");
        await cluster["c"].ReadUpToAsync(index, limit.Token);
        Assert.Equal(LogRole.Learner, cluster["c"].Role);
        await UntilAsync(cluster["a"], l => l.Members.Count == 2, limit.Token);
        await cluster.AddAsync("c", limit.Token);
        await UntilAsync(cluster["c"], l => l.Role == LogRole.Voter, limit.Token);
        await cluster.AllHaveAsync(await cluster.AppendAsync("after", limit.Token), limit.Token);
    }

    [Fact]
    public async Task Start_FirstTimeAfterTheMembersChanged_LeavesThemSoThatTheLeaderCanAddIt()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "late"], "d");
        await cluster.StartAsync(limit.Token, "a", "b", "d");
        await cluster.AddAsync("d", limit.Token);
        await cluster.StartAsync(limit.Token, "late");
        await UntilAsync(cluster["a"], l => l.Members.Count == 3, limit.Token);
        await cluster.AddAsync("late", limit.Token);
        await UntilAsync(cluster["late"], l => l.Role == LogRole.Voter, limit.Token);
    }

    [Fact]
    public async Task Learner_BecomesVoterUnderLoad_ItsReaderMissesNothing()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a"], "b");
        await cluster.StartAsync(limit.Token, cluster.Names);
        await cluster.LeaderAsync(limit.Token);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(limit.Token);
        var loading = LoadAsync(cluster, stop.Token);
        await cluster["b"].TakeAsync(0, 20, limit.Token);
        var reading = ReadUntilMarkAsync(cluster["b"], limit.Token);
        await cluster.AddAsync("b", limit.Token);
        await stop.CancelAsync();
        await loading;
        await cluster.AppendAsync("mark", limit.Token);
        var seen = await reading;
        var kept = await ReadUntilMarkAsync(cluster["a"], limit.Token);
        Assert.Equal(kept.Select(e => (e.Index, e.Text())), seen.Select(e => (e.Index, e.Text())));
        Assert.Equal(LogRole.Voter, cluster["b"].Role);
    }

    [Fact]
    public async Task Voter_TakenOut_FollowsAndKeepsItsOldLogAside()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        await cluster.StartAsync(limit.Token, cluster.Names);
        var leader = await cluster.LeaderAsync(limit.Token);
        var taken = cluster.Names.First(n => cluster[n] != leader);
        await cluster.RemoveAsync(taken, limit.Token);
        await UntilAsync(cluster[taken], l => l.Role == LogRole.Learner && l.Members.Count == 2, limit.Token);
        await cluster.AllHaveAsync(await cluster.AppendAsync("without it", limit.Token), limit.Token);
        Assert.True(Directory.Exists(Path.Combine(cluster.DirectoryOf(taken), "raft.removed")));
        await cluster.StopAsync(taken);
        await cluster.StartAsync(limit.Token, taken);
        await cluster.AllHaveAsync(await cluster.AppendAsync("after a restart", limit.Token), limit.Token);
        Assert.Equal(LogRole.Learner, cluster[taken].Role);
        await cluster.AddAsync(taken, limit.Token);
        await UntilAsync(cluster[taken], l => l.Role == LogRole.Voter, limit.Token);
    }

    /// <summary>b and c are a majority of cm.cfg. They boot while the only member is off.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Voters_MostAreTakenOutAndBoot_BeginASecondClusterOnlyWithoutTheirLogs(bool keepsLog)
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]) { MayReturn = keepsLog };
        await cluster.StartAsync(limit.Token, cluster.Names);
        await cluster.AllHaveAsync(await cluster.AppendAsync("of three", limit.Token), limit.Token);
        string[] leavers = ["c", "b"];
        foreach (var name in leavers)
        {
            await cluster.RemoveAsync(name, limit.Token);
            await cluster.AllHaveAsync(await cluster.AppendAsync($"without {name}", limit.Token), limit.Token);
        }

        foreach (var name in cluster.Names)
        {
            await cluster.StopAsync(name);
        }

        await cluster.StartAsync(limit.Token, leavers);
        if (!keepsLog)
        {
            await cluster.LeaderAsync(limit.Token);
            return;
        }

        Assert.All(leavers, name => Assert.True(cluster[name].Tip.Index > 0));
        await cluster.StartAsync(limit.Token, "a");
        await cluster.AllHaveAsync(await cluster.AppendAsync("of one", limit.Token), limit.Token);
        foreach (var name in leavers)
        {
            await cluster.AddAsync(name, limit.Token);
            await UntilAsync(cluster[name], l => l.Role == LogRole.Voter, limit.Token);
        }

        await cluster.StopAsync("a");
        await cluster.AllHaveAsync(await cluster.AppendAsync("needs both", limit.Token), limit.Token);
    }

    [Fact]
    public async Task Voter_TakenOutAndThenGivenUp_SetsItsLogAsideOnlyThen()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]) { MayReturn = true };
        await cluster.StartAsync(limit.Token, cluster.Names);
        await cluster.RemoveAsync("c", limit.Token);
        await cluster.AllHaveAsync(await cluster.AppendAsync("without it", limit.Token), limit.Token);
        var aside = Path.Combine(cluster.DirectoryOf("c"), "raft.removed");
        Assert.False(Directory.Exists(aside));

        cluster.MayReturn = false;

        await UntilAsync(cluster["c"], _ => Directory.Exists(aside), limit.Token);
    }

    [Fact]
    public async Task Voter_BeganAloneAndIsTakenOut_FollowsAndBeginsNoOtherCluster()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a"], "b");
        await cluster.StartAsync(limit.Token, cluster.Names);
        await cluster.LeaderAsync(limit.Token);
        await cluster.AddAsync("b", limit.Token);
        await cluster.AllHaveAsync(await cluster.AppendAsync("of two", limit.Token), limit.Token);

        await cluster.RemoveAsync("a", limit.Token);

        await UntilAsync(cluster["a"], l => l is { Role: LogRole.Learner, Members: [{ Name: "b" }] }, limit.Token);
        await cluster.AllHaveAsync(await cluster.AppendAsync("without it", limit.Token), limit.Token);
        Assert.Equal(LogRole.Learner, cluster["a"].Role);
    }

    [Fact]
    public async Task Voter_TakenOutLongAgo_JoinsWithOneLogThatItKeeps()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        await cluster.StartAsync(limit.Token, cluster.Names);
        await cluster.AllHaveAsync(await cluster.AppendAsync("of three", limit.Token), limit.Token);
        var leader = await cluster.LeaderAsync(limit.Token);
        var taken = cluster.Names.First(n => cluster[n] != leader);
        await cluster.RemoveAsync(taken, limit.Token);
        var aside = Path.Combine(cluster.DirectoryOf(taken), "raft.removed");
        await UntilAsync(cluster[taken], l => l.Role == LogRole.Learner && Directory.Exists(aside), limit.Token);
        Directory.Delete(aside, recursive: true);
        cluster.Clock.Advance(JoinTimeout.Max * 2);
        await cluster.AddAsync(taken, limit.Token);
        await UntilAsync(cluster[taken], l => l.Role == LogRole.Voter, limit.Token);
        await cluster.StopAsync(cluster.Names.First(n => n != taken && cluster[n] != leader));
        await cluster.AppendAsync("needs its vote", limit.Token);
        Assert.False(Directory.Exists(aside));
    }

    [Fact]
    public async Task Learner_ItsSourceDiesAndASnapshotIsInTheWay_ReadsOn()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"], "learner");
        await cluster.StartAsync(limit.Token, cluster.Names);
        var index = await cluster.AppendAsync("in the state", limit.Token);
        await cluster.AllHaveAsync(index, limit.Token);
        var state = new byte[3 * LogLimits.EntryBytesMax];
        new Random(7).NextBytes(state);
        foreach (var name in new[] { "a", "b", "c" })
        {
            await cluster[name].CompactAsync(index, state, limit.Token);
        }

        // After a restart, a voter begins with its snapshot, and no longer reads the entries that the snapshot
        // replaced.
        foreach (var name in cluster.Names)
        {
            await cluster.StopAsync(name);
        }

        await cluster.StartAsync(limit.Token, cluster.Names);
        await cluster.LeaderAsync(limit.Token);
        var snapshot = (await cluster["learner"].TakeAsync(0, 1, limit.Token))[0];
        Assert.True(snapshot.IsSnapshot);
        Assert.Equal(state, snapshot.Payload.ToArray());
        var reading = cluster["learner"].ReadUpToAsync(index + 1, limit.Token);
        await cluster.StopAsync("a");
        var mark = await cluster.AppendAsync("without a", limit.Token);
        Assert.Equal("without a", (await reading)[^1].Text());
        Assert.Equal(mark, await cluster["learner"].ReadBarrierAsync(limit.Token));
        await cluster.StartAsync(limit.Token, "a");
        await cluster.StopAsync("b");
        Assert.Equal(mark, (await cluster["learner"].ReadUpToAsync(mark, limit.Token))[^1].Index);
        await cluster.AllHaveAsync(await cluster.AppendAsync("without b", limit.Token), limit.Token);
    }

    [Fact]
    public async Task Twelve_FiveVotersAndSevenLearners_AllHaveEverythingAndOneIsPromoted()
    {
        using var limit = new Limit();
        string[] voters = ["v1", "v2", "v3", "v4", "v5"];
        string[] learners = ["w1", "w2", "w3", "w4", "w5", "w6", "w7"];
        await using var cluster = new NodeCluster(voters, learners);
        await cluster.StartAsync(limit.Token, cluster.Names);
        for (var i = 0; i < 20; i++)
        {
            await cluster.AppendAsync($"entry {i}", limit.Token);
        }

        await cluster.AllHaveAsync(await cluster.AppendAsync("mark", limit.Token), limit.Token);
        foreach (var voter in voters)
        {
            await UntilAsync(cluster[voter], l => l.Role == LogRole.Voter, limit.Token);
        }

        await cluster.StopAsync("v1");
        await cluster.RemoveAsync("v1", limit.Token);
        await cluster.AddAsync("w1", limit.Token);
        await cluster.AllHaveAsync(await cluster.AppendAsync("with w1", limit.Token), limit.Token);
        await UntilAsync(cluster["w1"], l => l.Role == LogRole.Voter, limit.Token);
    }

    [Fact]
    public void Identity_MadeOnce_StaysUntilTheSpoolGoes()
    {
        var spool = Directory.CreateTempSubdirectory("drcm-spool-").FullName;
        var made = SpoolIdentity.ReadOrMake(spool);
        Assert.Equal(made, SpoolIdentity.ReadOrMake(spool));
        Directory.Delete(spool, recursive: true);
        Assert.NotEqual(made, SpoolIdentity.ReadOrMake(spool));
        File.WriteAllText(Path.Combine(spool, "identity"), "no");
        Assert.Throws<LogDamagedException>(() => SpoolIdentity.ReadOrMake(spool));
        Directory.Delete(spool, recursive: true);
    }

    private static async Task LoadAsync(NodeCluster cluster, CancellationToken cancellationToken)
    {
        try
        {
            for (var i = 0; ; i++)
            {
                await cluster.AppendAsync($"load {i}", cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // The test has ended the load.
        }
    }

    private static async Task<List<CommittedEntry>> ReadUntilMarkAsync(
        IReplicatedLog log,
        CancellationToken cancellationToken
    )
    {
        List<CommittedEntry> entries = [];
        await foreach (var entry in log.ReadCommittedAsync(0, cancellationToken))
        {
            entries.Add(entry);
            if (entry.Text() == "mark")
            {
                break;
            }
        }

        return entries;
    }

    private static Task SaysAsync(ClusterLog log, string words, CancellationToken cancellationToken) =>
        UntilAsync(log, l => l.Waiting?.Contains(words, StringComparison.Ordinal) == true, cancellationToken);

    private static async Task UntilAsync(
        ClusterLog log,
        Func<ClusterLog, bool> condition,
        CancellationToken cancellationToken
    )
    {
        while (!condition(log))
        {
            await Task.Delay(10, cancellationToken);
        }
    }
}
