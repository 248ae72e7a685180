using Drcm.Simulation.Broken;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Xunit;
using static Drcm.Property.Tests.Leases.KeepAlive.Cluster3;

namespace Drcm.Property.Tests.Leases.KeepAlive;

/// <summary>What n1 measures. Keep-alives are usually 40 ms apart.</summary>
public sealed class PauseMeterTests
{
    private readonly Bench _bench = new(N1, ProtocolRules.All);

    public PauseMeterTests()
    {
        _bench.Core.View.WallAtZero = DateTimeOffset.UnixEpoch;
        Run(5, N2, N3);
    }

    [Fact]
    public void Take_AllInTime_IsZeroOnce()
    {
        Assert.Equal(0, Take().Length);
        Assert.Empty(Take().Node);
    }

    [Theory]
    [InlineData(100, 100)]
    [InlineData(31_000, 0)]
    public void Take_OwnPause_BlamesNoOtherNode(int frozen, int expected)
    {
        _ = Take();
        _bench.Freeze(TimeSpan.FromMilliseconds(frozen));
        Run(1, N2, N3);

        Assert.Equal(expected, Take() is ("n1", var length) ? length : 0);
    }

    [Fact]
    public void Take_OthersAreHeardFirstAfterOwnPause_TheyWereNotSilent()
    {
        _bench.Freeze(TimeSpan.FromMilliseconds(150));
        _bench.Hear(_bench.KeepAlive(N2));
        _bench.Hear(_bench.KeepAlive(N3));

        Assert.Equal(0, Take().Length);
    }

    [Fact]
    public void Take_DeclaredDead_EndsAtTheFirstRefusal()
    {
        _bench.Freeze(TimeSpan.FromMilliseconds(530));
        _bench.Hear(_bench.Answer(N2, _bench.NextKeepAlive(N2), AnswerKind.RefusedDown));
        _bench.Pass(TimeSpan.FromSeconds(1));
        Run(2, N2, N3);

        Assert.Equal(("n1", 500), Take());
    }

    [Theory]
    [InlineData(1, "boot-n3", 0, 360)]
    [InlineData(2, "boot-n3", 300, 360)]
    [InlineData(2, "boot-n3", 0, 0)]
    [InlineData(2, "another", 300, 0)]
    public void Take_SilentNodeReturns_CountsUnlessItWasRestarted(int run, string boot, int stoodStill, int expected)
    {
        Run(10, N2);
        var alive = _bench.KeepAlive(N3, incarnation: run, boot: boot);
        var report = alive.Report with { FormerStoodStillFor = TimeSpan.FromMilliseconds(stoodStill) };
        _bench.Hear(alive with { Report = report });

        Assert.Equal(expected, Take() is ("n3", var length) ? length : 0);
    }

    private (string Node, int Length) Take() =>
        _bench.Core.Pauses.Take() is { } pause ? (pause.Node, pause.LengthMs) : ("", -1);

    private void Run(int rounds, params NodeId[] others)
    {
        for (var round = 0; round < rounds; round++)
        {
            _bench.Freeze(TimeSpan.FromMilliseconds(40));
            _bench.Tick();
            foreach (var sent in _bench.Sent.OfType<KeepAliveMessage>().Where(m => others.Contains(m.To)).ToList())
                _bench.Hear(_bench.Answer(sent.To, sent, AnswerKind.Acknowledged));
            foreach (var other in others)
                _bench.Hear(_bench.KeepAlive(other));
        }
    }
}
