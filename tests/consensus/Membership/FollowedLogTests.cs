using System.Threading.Channels;
using Drcm.Consensus.Membership;
using Drcm.Consensus.Storage;
using Drcm.Consensus.Transport;
using Drcm.Consensus.Transport.Messages;

namespace Drcm.Consensus.Tests.Membership;

/// <summary>The node and its audit history both read a learner's log. Each request costs a voter some time.</summary>
public sealed class FollowedLogTests : IPeerRequests
{
    private readonly Channel<FollowRequest> _asked = Channel.CreateUnbounded<FollowRequest>();
    private readonly Channel<byte[]> _answers = Channel.CreateUnbounded<byte[]>();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Read_ThreeReadersAndTheFirstLeaves_OneAnswerServesTheOthers()
    {
        await using var log = new FollowedLog("learner", this, () => ["voter"]);
        using var leaving = new CancellationTokenSource();
        var first = log.ReadCommittedAsync(6, leaving.Token).FirstAsync(leaving.Token).AsTask();
        Task<CommittedEntry>[] others =
        [
            .. Enumerable.Range(0, 2).Select(_ => log.ReadCommittedAsync(6, Test).FirstAsync(Test).AsTask()),
        ];
        Assert.Equal(6, (await _asked.Reader.ReadAsync(Test)).After);
        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

        var answer = new FollowAnswer(
            1,
            "voter",
            7,
            MemberList.Empty,
            [new CommittedEntry(7, 1, new byte[] { 42 })],
            null
        );
        for (var reader = 0; reader <= others.Length; reader++)
            await _answers.Writer.WriteAsync(answer.ToBytes(), Test);

        Assert.All(await Task.WhenAll(others), entry => Assert.Equal(7, entry.Index));
        Assert.Equal(0, _asked.Reader.Count);
    }

    [Theory]
    [InlineData(true, 7)]
    [InlineData(false, 0)]
    public async Task ReadBarrier_LeaderNamesAnIndex_GivesItOnlyIfAReaderGetsThere(bool isEffective, long expected)
    {
        await using var log = new FollowedLog("learner", this, () => ["voter"]);
        var position = new FollowAnswer(1, "voter", 7, MemberList.Empty, [], null);
        var entries = position with { Entries = isEffective ? [new CommittedEntry(7, 1, new byte[] { 42 })] : [] };
        await _answers.Writer.WriteAsync(position.ToBytes(), Test);
        await _answers.Writer.WriteAsync(JoinRequest.WriteAnswer(7), Test);
        await _answers.Writer.WriteAsync(entries.ToBytes(), Test);

        Assert.Equal(expected, await log.ReadBarrierAsync(Test));
    }

    async ValueTask<ReadOnlyMemory<byte>> IPeerRequests.AskAsync(
        string member,
        byte kind,
        ReadOnlyMemory<byte> request,
        CancellationToken cancellationToken
    )
    {
        if (kind == RequestKinds.Follow)
            await _asked.Writer.WriteAsync(FollowRequest.Read(request.Span)!.Value, cancellationToken);
        return await _answers.Reader.ReadAsync(cancellationToken);
    }

    void IPeerRequests.Serve(
        byte kind,
        Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>> handler
    ) => Assert.Fail("a learner serves nothing");
}
