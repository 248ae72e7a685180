using Drcm.Consensus.Transport;
using Drcm.Node.Service.Control;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.Explanations;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>What a node does when it asks the leader for the answer to <c>drcm why</c>, and gets none.</summary>
public sealed class LeaderWhyTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Ask_LeaderIsGone_GetsNothing() =>
        Assert.Null(
            await AskAsync(_ => throw new PeerUnreachableException("connection refused", mayHaveArrived: false))
        );

    [Fact]
    public async Task Ask_LeaderAnswersSomethingElse_GetsNothing() =>
        Assert.Null(await AskAsync(_ => ValueTask.FromResult<ReadOnlyMemory<byte>>("what?"u8.ToArray())));

    [Fact]
    public async Task Ask_LeaderIsFrozen_GetsNothing() => Assert.Null(await AskAsync(SilentAsync));

    [Fact]
    public async Task Ask_AskerLeaves_IsCancelled()
    {
        using var left = new CancellationTokenSource();
        var asked = LeaderWhy.AskAsync(new Leader(SilentAsync), "n1", "web", left.Token);
        await left.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => asked);
    }

    [Fact]
    public void Instead_OwnAnswer_SaysWhoAnswers()
    {
        var own = new Explanation("ip:web@n1", [], [], ["n1 comes back"], [], []);

        Assert.Equal(
            ["n1 comes back", "n2 answers itself, because n1, which leads and knows more, did not"],
            Assert.Single(LeaderWhy.Instead([own], new NodeId("n2"), "n1")).Waits
        );
    }

    private static Task<WhyAnswer?> AskAsync(Func<CancellationToken, ValueTask<ReadOnlyMemory<byte>>> leader) =>
        LeaderWhy.AskAsync(new Leader(leader), "n1", "web", Test);

    private static async ValueTask<ReadOnlyMemory<byte>> SilentAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(Timeout.Infinite, cancellationToken);
        return default;
    }

    private sealed class Leader(Func<CancellationToken, ValueTask<ReadOnlyMemory<byte>>> answer) : IPeerRequests
    {
        public ValueTask<ReadOnlyMemory<byte>> AskAsync(
            string member,
            byte kind,
            ReadOnlyMemory<byte> request,
            CancellationToken cancellationToken
        ) => answer(cancellationToken);

        public void Serve(byte kind, Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>> handler) =>
            throw new InvalidOperationException("it only asks");
    }
}
