using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Entries;
using Drcm.Consensus.Storage;
using Drcm.Consensus.Tests.Support;

namespace Drcm.Consensus.Tests.Storage;

/// <summary>Tests what has to be on disk before a member answers (Raft, section 5: "servers update stable storage
/// before responding to RPCs").</summary>
public sealed class DurabilityTests : IDisposable
{
    private const string Answer = "answer";
    private readonly StoreDirectory _directory = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Append_FromTheLeader_FlushedBeforeTheAnswer(bool flushesLie)
    {
        await using var log = Open(out var state);
        _directory.Files.FlushesLie = flushesLie;
        for (var index = 1; index <= 20; index++)
        {
            await state.AppendAsync(new OneEntry(Entry(0)), index, true, TestContext.Current.CancellationToken);
            _directory.Files.Note(Answer);
        }

        Assert.Equal(!flushesLie, EveryAnswerFollowsAFlush("00000000000000000001.log"));
    }

    /// <summary>A leader's round can be cancelled at any moment. A follower that has recorded a commit without applying
    /// it must not wait for the next entry to do so.</summary>
    [Fact]
    public async Task Commit_GivenUpBeforeItWasApplied_TheNextOneApplies()
    {
        using var limit = new Limit();
        await using var log = Open(out var state);
        var index = await state.AppendAsync(Entry(0), limit.Token);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
            await state.CommitAsync(index, new CancellationToken(canceled: true))
        );
        await state.CommitAsync(index, limit.Token);
        await state.WaitForApplyAsync(index, limit.Token);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Commit_OfOwnEntries_FlushedBefore(bool flushesLie)
    {
        await using var log = Open(out var state);
        _directory.Files.FlushesLie = flushesLie;
        for (var index = 1; index <= 20; index++)
        {
            await state.AppendAsync(Entry(0), TestContext.Current.CancellationToken);
            await state.CommitAsync(index, TestContext.Current.CancellationToken);
            _directory.Files.Note(Answer);
        }

        Assert.Equal(!flushesLie, EveryAnswerFollowsAFlush("00000000000000000001.log"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Vote_OrTerm_FlushedBeforeTheAnswer(bool flushesLie)
    {
        await using var log = Open(out var state);
        _directory.Files.FlushesLie = flushesLie;
        var member = MemberAt(1);
        for (var term = 1; term <= 20; term++)
        {
            switch (term % 3)
            {
                case 0:
                    await state.IncrementTermAsync(member, TestContext.Current.CancellationToken);
                    await log.OwnVoteStoredAsync(TestContext.Current.CancellationToken);
                    break;
                case 1:
                    await state.UpdateTermAsync(state.Term + 1, true, TestContext.Current.CancellationToken);
                    break;
                default:
                    await state.UpdateVotedForAsync(member, TestContext.Current.CancellationToken);
                    break;
            }

            _directory.Files.Note(Answer);
        }

        Assert.Equal(!flushesLie, EveryAnswerFollowsAFlush("vote"));
    }

    /// <summary>A candidate asks the others during that flush. It leads only after it has appended an entry.</summary>
    [Fact]
    public async Task Stand_OwnVoteIsNotFlushedYet_NoOtherVoteNoEntryAndNoHeartbeatCounts()
    {
        using var limit = new Limit();
        using var disk = new ManualResetEventSlim();
        await using var log = Open(out var state);
        var (self, other) = (MemberAt(1), MemberAt(2));
        _directory.Files.BeforeFlush = () => disk.Wait(limit.Token);

        var term = await state.IncrementTermAsync(self, limit.Token);
        var first = state.AppendAsync(Entry(term), limit.Token).AsTask();
        var heartbeat = state.AppendAsync(ILogEntryProducer<BinaryLogEntry>.Empty, 1, true, limit.Token).AsTask();
        var (isAnyDone, mayVoteAgain) = (first.IsCompleted || heartbeat.IsCompleted, state.IsVotedFor(other));
        var (termMeanwhile, lastMeanwhile) = (state.Term, state.LastEntryIndex);
        disk.Set();

        Assert.Equal((false, false, term, 0), (isAnyDone, mayVoteAgain, termMeanwhile, lastMeanwhile));
        Assert.Equal(1, await first);
        await heartbeat;
        _directory.Files.BeforeFlush = null;
        await state.CommitAsync(1, limit.Token);
    }

    [Fact]
    public async Task Append_OwnEntryOfAPastTerm_Refused()
    {
        await using var log = Open(out var state);
        await state.UpdateTermAsync(5, true, TestContext.Current.CancellationToken);
        await state.AppendAsync(new OneEntry(Entry(5)), 1, true, TestContext.Current.CancellationToken);
        await Assert.ThrowsAsync<NotLeaderException>(async () =>
            await state.AppendAsync(Entry(4), TestContext.Current.CancellationToken)
        );
        Assert.Equal(1, state.LastEntryIndex);
    }

    /// <summary>Many appends at the same time share a flush: there are fewer flushes than entries, and no append is
    /// answered before its entry was flushed.</summary>
    [Fact]
    public async Task Append_ManyAtOnce_ShareFlushes()
    {
        using var limit = new Limit();
        using var store = _directory.Open();
        const int count = 2000;
        var indexes = Enumerable
            .Range(0, count)
            .Select(_ => store.Append(1, EntryKind.Ordinary, null, new byte[8]))
            .ToArray();
        await Task.WhenAll(
            indexes.Select(async index =>
            {
                await store.FlushedAsync(index).WaitAsync(limit.Token);
                Assert.True(store.FlushedIndex >= index);
            })
        );
        Assert.InRange(
            _directory.Files.Notes.Count(n => n.StartsWith("flush 0", StringComparison.Ordinal)),
            1,
            count - 1
        );
    }

    [Fact]
    public async Task Snapshot_FlushedAndNamed_BeforeEntriesGo()
    {
        using var store = _directory.Open();
        await StoreDirectory.FillAsync(store, 200);
        store.Commit(200);
        store.Compact(200, new byte[64]);
        var notes = _directory.Files.Notes.ToList();
        var (flushed, renamed, named) = (
            notes.FindIndex(n => n.StartsWith("flush snapshot", StringComparison.Ordinal)),
            notes.FindIndex(n => n.StartsWith("rename snapshot", StringComparison.Ordinal)),
            notes.FindLastIndex(n => n == "flush directory")
        );
        var gone = notes.FindIndex(n => n.StartsWith("delete 0", StringComparison.Ordinal));
        Assert.True(
            flushed >= 0 && flushed < renamed && renamed < named && named < gone,
            string.Join('\n', notes.TakeLast(12))
        );
    }

    public void Dispose() => _directory.Dispose();

    private EngineLog Open(out IPersistentState state)
    {
        var log = new EngineLog(
            _directory.Path,
            EntryStore.Open(new() { Directory = _directory.Path }, _directory.Files),
            new(_directory.Path),
            UntoldWaits.Disks
        );
        state = log;
        return log;
    }

    private static DotNext.Net.Cluster.ClusterMemberId MemberAt(int port) =>
        DotNext.Net.Cluster.ClusterMemberId.FromEndPoint(new IPEndPoint(IPAddress.Loopback, port));

    private static BinaryLogEntry Entry(long term) =>
        new() { Term = term, Content = EntryFrame.Write(LogVersion.Any, Guid.NewGuid(), "payload"u8) };

    private bool EveryAnswerFollowsAFlush(string file)
    {
        var isFlushed = false;
        foreach (var note in _directory.Files.Notes)
        {
            if (note == Answer && !isFlushed)
            {
                return false;
            }

            isFlushed = note == $"flush {file}" || (isFlushed && note != $"write {file}" && note != Answer);
        }

        return true;
    }

    private sealed class OneEntry(BinaryLogEntry entry) : ILogEntryProducer<BinaryLogEntry>
    {
        public long RemainingCount { get; private set; } = 1;

        public BinaryLogEntry Current => entry;

        public ValueTask<bool> MoveNextAsync() => ValueTask.FromResult(RemainingCount-- > 0);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
