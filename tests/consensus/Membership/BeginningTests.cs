using Drcm.Consensus.Membership;
using Drcm.Consensus.Storage;
using Drcm.Consensus.Tests.Support;
using Drcm.Consensus.Transport;
using Drcm.Consensus.Transport.Messages;
using Drcm.TestHosts;

namespace Drcm.Consensus.Tests.Membership;

/// <summary>Tests what a node answers to others that want to start a cluster with it.</summary>
[Timed]
public sealed class BeginningTests
{
    [Fact]
    public async Task Begin_AnswerLostAndTheThirdMissing_TheAskerBeginsWithTheNextAnswer()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        await cluster.StartAsync(limit.Token, "a");
        await using (var asker = AskerOf(cluster))
        {
            var empty = await HelloAsync(asker, HelloState.Empty, "", limit.Token);
            Assert.Equal(
                HelloState.Cluster,
                (await HelloAsync(asker, HelloState.Begin, empty.Digest, limit.Token)).State
            );
        }

        await cluster.StartAsync(limit.Token, "b");

        await cluster.AllHaveAsync(await cluster.AppendAsync("of two", limit.Token), limit.Token);
        Assert.Equal((LogRole.Voter, LogRole.Voter), (cluster["a"].Role, cluster["b"].Role));
    }

    [Fact]
    public async Task Start_ThirdVoterComesAfterTheElection_TheLeaderStays()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        await cluster.StartAsync(limit.Token, "a", "b");
        await cluster.AllHaveAsync(await cluster.AppendAsync("of two", limit.Token), limit.Token);
        var before = cluster["a"].Leadership;
        cluster.Clock.Advance(TimeSpan.FromMinutes(1));

        await cluster.StartAsync(limit.Token, "c");
        await Wait.UntilAsync(() => cluster["c"] is { Role: LogRole.Voter, Leadership.Leader: not null }, limit.Token);

        await cluster.AllHaveAsync(await cluster.AppendAsync("of three", limit.Token), limit.Token);
        Assert.Equal(before, cluster["a"].Leadership);
    }

    /// <summary>A voter that leaves the members is added again, and knows no leader meanwhile.</summary>
    [Fact]
    public async Task Start_LateVoterLacksAnAnswer_LeavesTheMembersOnlyAfterAWhile()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c", "d", "e"]);
        await cluster.StartAsync(limit.Token, "a", "b", "c");
        await cluster.AllHaveAsync(await cluster.AppendAsync("of three", limit.Token), limit.Token);

        await cluster.StartAsync(limit.Token, "e");

        await Wait.UntilAsync(
            () => cluster["e"].Waiting?.EndsWith("waits for the answer of d", StringComparison.Ordinal) == true,
            limit.Token
        );
        Assert.Equal(5, cluster["a"].Members.Count);
        cluster.Clock.Advance(TimeSpan.FromMinutes(1));
        await Wait.UntilAsync(() => cluster["a"].Members.All(m => m.Name != "e"), limit.Token);
    }

    /// <summary>If the node reported an empty spool, another node that has lost its spool would start a new cluster
    /// with it, without the entries that both had acknowledged.</summary>
    [Fact]
    public async Task Start_WhileTheStoredLogIsBeingOpened_SaysNothingOfAnEmptySpool()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        await cluster.StartAsync(limit.Token, "a", "b");
        await cluster.AllHaveAsync(await cluster.AppendAsync("of two", limit.Token), limit.Token);
        await cluster.StopAsync("b");
        await cluster.StopAsync("a");
        using var files = new SlowFiles();
        var starting = Task.Run(
            () => cluster.StartAsync("a", "", LogGeneration.First, files, limit.Token),
            limit.Token
        );
        await files.Reached.WaitAsync(limit.Token);
        await using var asker = AskerOf(cluster);

        try
        {
            await Assert.ThrowsAsync<PeerUnreachableException>(() =>
                HelloAsync(asker, HelloState.Empty, "", limit.Token)
            );
        }
        finally
        {
            files.GoOn();
            await starting;
        }

        Assert.Equal(HelloState.Cluster, (await HelloAsync(asker, HelloState.Empty, "", limit.Token)).State);
    }

    /// <summary>No cluster can be recovered that was never configured, so the nodes have to start again by
    /// themselves.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_AMajorityLostItsSpoolBeforeTheFirstEntry_AllStartANewCluster(bool atOnce)
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        await cluster.StartAsync(limit.Token, cluster.Names);
        await cluster.LeaderAsync(limit.Token);
        await LoseSpoolAsync(cluster, "b");
        if (!atOnce)
        {
            await cluster.StartAsync(limit.Token, "b");
            await cluster["b"].UntilAsync(l => l.Leader is not null, limit.Token);
        }

        await LoseSpoolAsync(cluster, "c");
        await cluster.StartAsync(limit.Token, atOnce ? ["b", "c"] : ["c"]);
        while (cluster["c"].Role != LogRole.Voter)
        {
            await Task.Delay(10, limit.Token);
        }

        await cluster.AllHaveAsync(await cluster.AppendAsync("first", limit.Token), limit.Token);
    }

    /// <summary>A voter that sets its log aside is missing from the majority until a leader has added it again.
    /// </summary>
    [Fact]
    public async Task Start_TheOthersHaveNoLogOnlyInTheirFirstAnswer_TheVoterKeepsItsLog()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        await cluster.StartAsync(limit.Token, cluster.Names);
        await cluster["a"].UntilAsync(l => l.Leader is not null, limit.Token);
        foreach (var name in cluster.Names)
        {
            await cluster.StopAsync(name);
        }

        await using var b = AskerOf(cluster);
        await using var c = AskerOf(cluster, "c");
        Task[] askedAgain = [AnswerEmptyOnceAsync(b), AnswerEmptyOnceAsync(c)];

        await cluster.StartAsync(limit.Token, "a");

        await Wait.UntilAsync(
            () => askedAgain.All(asked => asked.IsCompleted) || cluster["a"].Role != LogRole.Voter,
            limit.Token
        );
        Assert.Equal(LogRole.Voter, cluster["a"].Role);
    }

    [Fact]
    public async Task Start_FullDiskLeftOnlyAnEmptyFormatFile_TheNodeVotes()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        var log = Directory.CreateDirectory(Path.Combine(cluster.DirectoryOf("a"), "raft"));
        await File.WriteAllTextAsync(Path.Combine(log.FullName, "format"), "", limit.Token);

        await cluster.StartAsync(limit.Token, "a", "b");

        await cluster.AllHaveAsync(await cluster.AppendAsync("of two", limit.Token), limit.Token);
        Assert.Equal(LogRole.Voter, cluster["a"].Role);
    }

    /// <summary>The entry was committed by "a" and "b". Then "b" has lost its spool, and "c" never had the
    /// entry.</summary>
    [Fact]
    public async Task Start_TheOnlyNodeWithAnEntryIsAway_TheOthersWaitForIt()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        await cluster.StartAsync(limit.Token, cluster.Names);
        await cluster.LeaderAsync(limit.Token);
        await cluster.StopAsync("c");
        var index = await cluster.AppendAsync("kept", limit.Token);
        await cluster.StopAsync("a");
        await LoseSpoolAsync(cluster, "b");
        await cluster.StartAsync(limit.Token, "b", "c");
        while (
            cluster["c"].Waiting?.EndsWith("a new start waits for a, which may have one", StringComparison.Ordinal)
            != true
        )
        {
            Assert.Equal(LogRole.Voter, cluster["c"].Role);
            await Task.Delay(10, limit.Token);
        }

        await cluster.StartAsync(limit.Token, "a");

        await cluster.AllHaveAsync(await cluster.AppendAsync("next", limit.Token), limit.Token);
        foreach (var log in cluster.Running)
        {
            Assert.Equal("kept", (await log.TakeAsync(0, 1, limit.Token))[0].Text());
        }
    }

    /// <summary>Without a check, "a" would continue its own history with the entries of the new cluster.</summary>
    [Fact]
    public async Task Start_TheOthersHaveStartedANewClusterMeanwhile_LogWithEntriesIsRefused()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        await cluster.StartAsync(limit.Token, cluster.Names);
        await cluster.AllHaveAsync(await cluster.AppendAsync("before", limit.Token), limit.Token);
        await RestartWithoutAsync(cluster, "a", limit.Token);
        await cluster.AppendAsync("after", limit.Token);

        await cluster.StartAsync(limit.Token, "a");

        var refusal = await Assert.ThrowsAsync<LogDamagedException>(() => cluster["a"].TakeAsync(0, 2, limit.Token));
        Assert.Contains("started a new cluster without this node", refusal.Message, StringComparison.Ordinal);
        Assert.True(refusal.IsLasting);
        await cluster["b"].ReadUpToAsync(await cluster.AppendAsync("further", limit.Token), limit.Token);
    }

    [Fact]
    public async Task Start_TheOthersHaveStartedANewClusterMeanwhile_LogWithoutEntriesIsReplaced()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b", "c"]);
        await cluster.StartAsync(limit.Token, cluster.Names);
        await cluster["a"].UntilAsync(l => l.Leader is not null, limit.Token);
        await RestartWithoutAsync(cluster, "a", limit.Token);
        var index = await cluster.AppendAsync("first", limit.Token);

        await cluster.StartAsync(limit.Token, "a");

        Assert.Equal("first", (await cluster["a"].ReadUpToAsync(index, limit.Token))[0].Text());
    }

    /// <summary>Stops all nodes. Only <paramref name="away"/> keeps its spool, and only the others start
    /// again.</summary>
    private static async Task RestartWithoutAsync(NodeCluster cluster, string away, CancellationToken cancellationToken)
    {
        await cluster.StopAsync(away);
        var others = cluster.Names.Where(n => n != away).ToList();
        foreach (var name in others)
        {
            await LoseSpoolAsync(cluster, name);
        }

        // Terms begin with the time in seconds.
        cluster.Clock.Advance(TimeSpan.FromSeconds(2));
        await cluster.StartAsync(cancellationToken, others);
    }

    private static async Task LoseSpoolAsync(NodeCluster cluster, string name)
    {
        await cluster.StopAsync(name);
        cluster.Wipe(name);
    }

    private static TcpTransport AskerOf(NodeCluster cluster, string self = "b")
    {
        var members = cluster.Names.ToDictionary(n => n, n => cluster.Member(n).EndPoint, StringComparer.Ordinal);
        return new(
            new TransportOptions
            {
                Self = self,
                Members = members,
                Keys = Secret.Keys(),
            },
            new(),
            new()
        );
    }

    /// <summary>Completes at the second question for a log without entries.</summary>
    private static Task AnswerEmptyOnceAsync(TcpTransport node)
    {
        var askedAgain = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var questions = 0;
        node.Requests.Serve(RequestKinds.Hello, (request, _) =>
        {
            var isAboutLog = Hello.Read(request.Body.Span)?.State == HelloState.Unused;
            var number = isAboutLog ? Interlocked.Increment(ref questions) : 0;
            if (number > 1)
            {
                askedAgain.TrySetResult();
            }

            var state = number == 1 ? HelloState.Empty : HelloState.Unused;
            var answer = new Hello(state, HasMet: true, 0, "", MemberList.Empty);
            return ValueTask.FromResult<ReadOnlyMemory<byte>>(answer.ToBytes());
        });
        node.Listen();
        node.StartSending();
        return askedAgain.Task;
    }

    private static async Task<Hello> HelloAsync(
        TcpTransport asker,
        HelloState state,
        string digest,
        CancellationToken cancellationToken
    )
    {
        var question = new Hello(state, HasMet: false, 0, digest, MemberList.Empty).ToBytes();
        return Hello.Read((await asker.Requests.AskAsync("a", RequestKinds.Hello, question, cancellationToken)).Span)!;
    }

    /// <summary>Blocks the opening of files until the test allows it.</summary>
    private sealed class SlowFiles : IStoreFiles, IDisposable
    {
        private readonly DiskFiles _disk = new();
        private readonly ManualResetEventSlim _mayOpen = new();
        private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Reached => _reached.Task;

        public void GoOn() => _mayOpen.Set();

        public IStoreFile Open(string path)
        {
            _reached.TrySetResult();
            _mayOpen.Wait();
            return _disk.Open(path);
        }

        public bool Exists(string path) => _disk.Exists(path);

        public void Delete(string path) => _disk.Delete(path);

        public void Rename(string from, string to) => _disk.Rename(from, to);

        public void FlushDirectory(string directory) => _disk.FlushDirectory(directory);

        public IReadOnlyList<string> List(string directory) => _disk.List(directory);

        public void Dispose() => _mayOpen.Dispose();
    }
}
