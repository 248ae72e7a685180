using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Storage;
using Drcm.Consensus.Tests.Storage;
using Drcm.Consensus.Tests.Support;

namespace Drcm.Consensus.Tests.Engines;

/// <summary>The engine commits the median of the answers of a majority. If three of five members have {4, 10, 10}
/// entries, it commits entry 10, which only two of the five have. So the answer to a part of a round must not
/// count.</summary>
public sealed class PartialRoundTests
{
    private const int Entries = 5000;

    [Theory]
    [InlineData(1, 10, HeartbeatResult.ReplicatedWithLeaderTerm)]
    [InlineData(1, Entries, HeartbeatResult.Replicated)]
    public async Task Read_PartOfARound_AnswerDoesNotCountForTheMajority(long from, long to, HeartbeatResult expected)
    {
        using var directory = new StoreDirectory();
        var store = directory.Open();
        for (var i = 0; i < Entries; i++)
        {
            store.Append(1, EntryKind.Ordinary, null, new byte[] { 1 });
        }

        await using var log = new EngineLog(
            Directory.CreateTempSubdirectory("drcm-log-").FullName,
            store,
            new(""),
            UntoldWaits.Disks
        );
        var answer = await ((IAuditTrail<IRaftLogEntry>)log).ReadAsync(
            new Sender(),
            from,
            to,
            TestContext.Current.CancellationToken
        );
        Assert.Equal(expected, answer.Value.Result);
    }

    /// <summary>A member refuses a snapshot if it has committed as much already. Its first answer may have been lost,
    /// so the leader must not send the same snapshot again.</summary>
    [Fact]
    public async Task Read_SnapshotIsRefused_MemberHasIt()
    {
        using var directory = new StoreDirectory();
        var store = directory.Open();
        store.Install(new(10, 1, new byte[] { 1 }));
        await using var log = new EngineLog(
            Directory.CreateTempSubdirectory("drcm-log-").FullName,
            store,
            new(""),
            UntoldWaits.Disks
        );
        var answer = await ((IAuditTrail<IRaftLogEntry>)log).ReadAsync(
            new Sender(HeartbeatResult.Rejected),
            1,
            10,
            TestContext.Current.CancellationToken
        );
        Assert.Equal(HeartbeatResult.Replicated, answer.Value.Result);
    }

    private sealed class Sender(HeartbeatResult answer = HeartbeatResult.ReplicatedWithLeaderTerm)
        : ILogEntryConsumer<IRaftLogEntry, Result<ReplicationStatus>>
    {
        public bool LogEntryMetadataOnly => false;

        public ValueTask<Result<ReplicationStatus>> ReadAsync<TEntry, TList>(
            TList entries,
            long? snapshotIndex,
            CancellationToken token
        )
            where TEntry : notnull, IRaftLogEntry
            where TList : notnull, IReadOnlyList<TEntry> =>
            ValueTask.FromResult(
                new Result<ReplicationStatus>
                {
                    Term = 0,
                    Value = new() { Result = answer, LastIndex = entries.Count },
                }
            );
    }
}
