using Drcm.Consensus.Membership;
using Drcm.Consensus.Storage;
using Drcm.Consensus.Tests.Storage;
using Drcm.Consensus.Tests.Support;

namespace Drcm.Consensus.Tests.Membership;

/// <summary>One of two nodes continues alone with a new log (T5).</summary>
[Timed]
public sealed class GenerationTests
{
    private static readonly LogGeneration Next = new("1 a 17", "raft-1-a-17");

    [Fact]
    public async Task Begin_OneOfTwo_GoesOnFromAllItHadAndReadersMissNothing()
    {
        using var limit = new Limit();
        await using var cluster = await TwoAsync(limit);
        var index = await cluster.AppendAsync("of both", limit.Token);
        await cluster.AllHaveAsync(index, limit.Token);
        await using var reading = cluster["a"].ReadCommittedAsync(0, limit.Token).GetAsyncEnumerator(limit.Token);
        await reading.MoveNextAsync();
        await cluster.StopAsync("b");
        var seen = await BeginAsync(cluster["a"], 0, limit);
        Assert.Equal(["of both"], seen.Select(e => e.Text()));
        while (!reading.Current.IsSnapshot)
        {
            await reading.MoveNextAsync();
        }

        Assert.Equal("of both+", reading.Current.Text());
        Assert.Equal(index + 1, reading.Current.Index);
        await cluster["a"].UntilAsync(l => l.IsSelf, limit.Token);
        var outcome = await cluster["a"].AppendAsync(index + 1, LogClusterExtensions.Bytes("alone"), limit.Token);
        Assert.Equal(AppendStatus.Committed, outcome.Status);
        await reading.MoveNextAsync();
        Assert.Equal("alone", reading.Current.Text());
        Assert.Equal(["a"], cluster["a"].Members.Select(m => m.Name));
    }

    [Fact]
    public async Task Begin_EntriesThatNobodyCommitted_AreInTheState()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a", "b"]);
        var files = cluster.Names.ToDictionary(n => n, _ => new WatchedFiles(), StringComparer.Ordinal);
        await Task.WhenAll(files.Select(f => cluster.StartAsync(f.Key, "", LogGeneration.First, f.Value, limit.Token)));
        await cluster.AllHaveAsync(await cluster.AppendAsync("of both", limit.Token), limit.Token);
        var leader = await cluster.LeaderAsync(limit.Token);
        var (self, other) = leader == cluster["a"] ? ("a", "b") : ("b", "a");
        files[other].WriteFails = () => new IOException("No space left on device");
        var before = leader.Figures.FlushedIndex;
        var appending = leader.AppendAsync(LogVersion.Any, LogClusterExtensions.Bytes("its own"), limit.Token).AsTask();
        while (leader.Figures.FlushedIndex == before)
        {
            await Task.Delay(1, limit.Token);
        }

        await cluster.StopAsync(other);
        var seen = await BeginAsync(leader, 0, limit, Next with { Name = $"1 {self} 17" });
        Assert.Equal(["of both", "its own"], seen.Select(e => e.Text()));
        Assert.NotEqual(AppendStatus.Committed, (await appending).Status);
    }

    [Fact]
    public async Task OtherNode_InAnotherGeneration_NeitherTalksNorBegins_ThenJoinsFromAnEmptyLog()
    {
        using var limit = new Limit();
        await using var cluster = await TwoAsync(limit);
        await cluster.AllHaveAsync(await cluster.AppendAsync("of both", limit.Token), limit.Token);
        await cluster.StopAsync("b");
        await BeginAsync(cluster["a"], 0, limit);
        await cluster["a"].UntilAsync(l => l.IsSelf, limit.Token);
        await cluster.StartAsync(limit.Token, "b");
        var refused = cluster["a"].RefusedPeers;
        while (
            !refused.Newest.Any(r =>
                r.Reason.Contains("it lives in generation 0 of the log, this node in 1 a 17", StringComparison.Ordinal)
            )
        )
        {
            await Task.Delay(10, limit.Token);
        }

        Assert.Null(cluster["b"].Leadership.Leader);
        Assert.Equal(["a"], cluster["a"].Members.Select(m => m.Name));
        await cluster.StopAsync("b");
        await cluster.StartAsync("b", "", Next, new DiskFiles(), limit.Token);
        var first = (await cluster["b"].TakeAsync(0, 1, limit.Token))[0];
        Assert.True(first.IsSnapshot);
        await cluster.AddAsync("b", limit.Token);
        var index = await cluster.AppendAsync("of both again", limit.Token);
        await cluster.AllHaveAsync(index, limit.Token);
        Assert.Empty(refused.Within(TimeSpan.MaxValue));
        Assert.True(Directory.Exists(Path.Combine(cluster.DirectoryOf("b"), "raft")));
        await cluster.StopAsync("b");
        await cluster.StartAsync("b", "", Next, new DiskFiles(), limit.Token);
        await cluster.AllHaveAsync(await cluster.AppendAsync("after a restart", limit.Token), limit.Token);
    }

    /// <summary>All voters are lost, so only the entries that a learner has applied are left.</summary>
    [Fact]
    public async Task Begin_ALearnerWithoutAnyVoter_GoesOnFromWhatItHadApplied()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["b", "c"], "a");
        await cluster.StartAsync(limit.Token, cluster.Names);
        var index = await cluster.AppendAsync("of all", limit.Token);
        Assert.Equal("of all", (await cluster["a"].TakeAsync(0, 1, limit.Token))[0].Text());
        Assert.Equal(index, cluster["a"].Tip.Index);
        Assert.Equal(cluster["a"].Tip.Term, cluster["b"].Tip.Term);
        await cluster.StopAsync("b");
        await cluster.StopAsync("c");
        await Assert.ThrowsAsync<IOException>(() =>
            cluster["a"].BeginGenerationAsync(new(Next, 0, _ => default, () => { }), limit.Token)
        );

        await cluster["a"]
            .BeginGenerationAsync(
                new(Next, index, _ => new FirstState(index + 1, LogClusterExtensions.Bytes("its state")), () => { }),
                limit.Token
            );

        await cluster["a"].UntilAsync(l => l.IsSelf, limit.Token);
        Assert.Equal(
            AppendStatus.Committed,
            (await cluster["a"].AppendAsync(index + 1, LogClusterExtensions.Bytes("alone"), limit.Token)).Status
        );
        Assert.Equal(["a"], cluster["a"].Members.Select(m => m.Name));
    }

    [Fact]
    public async Task Begin_TheDiskRefuses_TheFormerLogGoesOn()
    {
        using var limit = new Limit();
        await using var cluster = new NodeCluster(["a"]);
        var files = new WatchedFiles();
        await cluster.StartAsync("a", "", LogGeneration.First, files, limit.Token);
        await cluster.AppendAsync("before", limit.Token);
        files.Refuses = what =>
            what.StartsWith("write snapshot", StringComparison.Ordinal) ? new IOException("no space left") : null;
        await Assert.ThrowsAsync<IOException>(() => BeginAsync(cluster["a"], 0, limit));
        files.Refuses = null;
        await Assert.ThrowsAsync<IOException>(() =>
            cluster["a"]
                .BeginGenerationAsync(
                    new(Next, 0, First, () => throw new IOException("the promise file cannot be written")),
                    limit.Token
                )
        );
        var index = await cluster.AppendAsync("after", limit.Token);
        Assert.Equal(["before", "after"], (await cluster["a"].ReadUpToAsync(index, limit.Token)).Select(e => e.Text()));
        Assert.Equal(["before", "after"], (await BeginAsync(cluster["a"], 0, limit)).Select(e => e.Text()));
    }

    /// <summary>The process ends before each change of a file, or in the middle of the decisive step. Its next run has
    /// to find one complete history.</summary>
    [Fact]
    public async Task Begin_EndsAtEveryStep_OneHistoryIsThere()
    {
        using var limit = new Limit();
        var (steps, outcomes) = (0, new HashSet<LogGeneration>());
        for (var isOver = false; !isOver; steps++)
        {
            await using var cluster = new NodeCluster(["a"]);
            var kept = LogGeneration.First;
            var files = new WatchedFiles();
            await cluster.StartAsync("a", "", LogGeneration.First, files, limit.Token);
            await cluster.AppendAsync("before", limit.Token);
            var left = steps;
            var isArmed = false;
            files.Refuses = _ => isArmed && left-- <= 0 ? new EndOfProcessException() : null;
            try
            {
                await cluster["a"].BeginGenerationAsync(new(Next, 0, e => Arm(First(e)), Keep), limit.Token);
                isOver = true;
            }
            catch (EndOfProcessException)
            {
                // As after SIGKILL, the process does nothing more.
            }

            await cluster.StopAsync("a");
            await cluster.StartAsync("a", "", kept, new DiskFiles(), limit.Token);
            var entries = await cluster["a"]
                .ReadUpToAsync(await cluster.AppendAsync("after", limit.Token), limit.Token);
            Assert.Equal([kept.IsFirst ? "before" : "before+", "after"], entries.Select(e => e.Text()));
            Assert.Equal(kept, cluster["a"].Generation);
            outcomes.Add(kept);

            FirstState Arm(FirstState first)
            {
                isArmed = true;
                return first;
            }

            void Keep()
            {
                isArmed = false;
                kept = left-- <= 0 ? throw new EndOfProcessException() : Next;
                if (left-- <= 0)
                {
                    throw new EndOfProcessException();
                }
            }
        }

        Assert.True(steps > 8, $"only {steps} steps were seen");
        Assert.Equal(2, outcomes.Count);
    }

    private static async Task<NodeCluster> TwoAsync(Limit limit)
    {
        var cluster = new NodeCluster(["a", "b"]);
        await cluster.StartAsync(limit.Token, cluster.Names);
        await cluster.LeaderAsync(limit.Token);
        return cluster;
    }

    private static async Task<IReadOnlyList<CommittedEntry>> BeginAsync(
        ClusterLog log,
        long after,
        Limit limit,
        LogGeneration? next = null
    )
    {
        IReadOnlyList<CommittedEntry> seen = [];
        await log.BeginGenerationAsync(new(next ?? Next, after, e => First(seen = e), () => { }), limit.Token);
        return seen;
    }

    private static FirstState First(IReadOnlyList<CommittedEntry> entries) =>
        new(entries[^1].Index + 1, LogClusterExtensions.Bytes(string.Join(' ', entries.Select(e => e.Text())) + "+"));

    private sealed class EndOfProcessException : Exception;
}
