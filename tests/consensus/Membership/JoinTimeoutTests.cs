using Drcm.Consensus.Membership;
using Drcm.Consensus.Tests.Support;

namespace Drcm.Consensus.Tests.Membership;

public sealed class JoinTimeoutTests
{
    private static readonly TimeSpan Long = JoinTimeout.Max * 2;
    private readonly ShiftedClock _clock = new();
    private readonly object _log = new();

    [Fact]
    public void IsForsaken_NothingComes_OnlyAfterItsTime()
    {
        JoinTimeout timeout = new(_clock);
        Assert.False(timeout.IsForsaken(_log, 5));
        _clock.Advance(Long);
        Assert.True(timeout.IsForsaken(_log, 5));
        Assert.False(timeout.IsForsaken(_log, 6));
    }

    [Fact]
    public void IsForsaken_AnotherLogThatHasLess_CountsFromItsBeginning()
    {
        JoinTimeout timeout = new(_clock);
        Assert.False(timeout.IsForsaken(_log, 1000));
        _clock.Advance(Long);
        Assert.False(timeout.IsForsaken(new object(), 0));
    }

    [Fact]
    public void IsAsked_UntilItIsAMemberOrNobodyAsksAnyMore()
    {
        JoinTimeout timeout = new(_clock);
        Assert.False(timeout.IsAsked);
        timeout.Ask();
        Assert.True(timeout.IsAsked);
        timeout.Join();
        Assert.False(timeout.IsAsked);
        timeout.Ask();
        _clock.Advance(Long);
        Assert.False(timeout.IsAsked);
    }
}
