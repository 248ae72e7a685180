using Drcm.StateMachine.Events;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>An application that <c>keep_applications</c> leaves running while drcm is stopped on its node. The
/// scenario <c>kept_service_stays_while_drcm_is_stopped</c> has the time after the node is declared down.</summary>
[Calm]
public sealed class KeptStories : IDisposable
{
    private readonly LoopbackCluster _cluster = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Terminate_AndStartAgain_WhatTheNodeKeepsRunsAllTheTime()
    {
        var text = _cluster.Text([1, 2, 3], n => n == 1 ? "keep_applications = 1\n" : "");
        for (var node = 1; node <= 3; node++)
            _cluster.Start(node, text);
        var before = await _cluster.UntilAtHomeAsync(2, [1, 2, 3], Test);

        Assert.Equal(0, await _cluster.TerminateAsync(1, Test));

        var seen = await _cluster.UntilAsync(2, "n1 has left", s => s.Nodes[0].Standby == StandbyKind.Shutdown, Test);
        Assert.Equal(("n1", "n1"), (seen.Slots[0].Owner, _cluster.RunnerOf("app1")));

        _cluster.Start(1, text);

        await _cluster.UntilAsync(2, "n1 is back", s => s.Nodes[0].Standby == StandbyKind.None, Test);
        var after = await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
        Assert.Equal((before.Slots[0].Token, "n1"), (after.Slots[0].Token, _cluster.RunnerOf("app1")));
    }
}
