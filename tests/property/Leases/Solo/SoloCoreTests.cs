using Drcm.Property.Tests.Leases.KeepAlive;
using Drcm.Simulation.Broken;
using Drcm.StateMachine.Leases.Solo;
using Xunit;

namespace Drcm.Property.Tests.Leases.Solo;

/// <summary>A row is an unbroken series of good samples. Each test runs the same schedule with and without a rule (T1
/// to T4): with the rule the row ends, without it the row becomes full.</summary>
public sealed class SoloCoreTests
{
    private static readonly TimeSpan D = Cluster3.D;
    private static readonly TimeSpan Step = D / 20;

    private readonly TimeSpan _start = TimeSpan.FromSeconds(9);
    private TimeSpan _now = TimeSpan.FromSeconds(9);

    [Fact]
    public void Row_EverySampleGood_IsAsLongAsTheyWereSent()
    {
        var core = Core(SoloRules.All);
        Pass(core, D * 1.2);
        Assert.InRange(core.Row, D, D * 1.2);
    }

    [Fact]
    public void Row_WithoutAnswerOfTheArbitrator_IsEmpty()
    {
        var core = Core(SoloRules.All);
        Pass(core, D * 2, arbitrator: false);
        Assert.Equal(TimeSpan.Zero, core.Row);
        Assert.Null(core.End);
    }

    /// <summary>T1. Any message of the other node arrives in the middle of the row.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Row_PeerHeardInTheMiddle_BeginsAgain(bool rule, bool isFull)
    {
        var core = Core(SoloRules.All with { VoiceCounts = rule });
        Pass(core, D * 0.7);
        core.Voice(_now);
        Pass(core, D * 0.6);
        Assert.Equal(isFull, core.Row >= D);
    }

    /// <summary>T3. This node was paused, so it does not know what happened during that time.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Row_OwnPauseInTheMiddle_BeginsAgain(bool rule, bool isFull)
    {
        var core = Core(SoloRules.All with { OwnGapEndsRow = rule });
        Pass(core, D * 0.4);
        _now += D * 0.6;
        Pass(core, D * 0.3);
        Assert.Equal(isFull, core.Row >= D);
    }

    /// <summary>T2. A sample renews a valid lease from the time at which the sample was sent. It does not renew a lease
    /// that has ended.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Lease_Lapsed_IsNotRenewedByASample(bool rule, bool isRenewed)
    {
        var core = Core(SoloRules.All with { LapsedStaysLapsed = rule });
        Pass(core, D, leaseEnd: _start);
        Assert.Equal(isRenewed, core.End > _now);
        Assert.False(core.HasTaken);
    }

    /// <summary>T4. The daemon is dead, and its guard has confirmed that. The kernel of that host still answers, and
    /// the arbitrator does not.</summary>
    [Fact]
    public void Row_ReleasedByItsGuard_CountsThoughTheKernelAnswers()
    {
        var core = Core(SoloRules.All);
        Pass(core, D, arbitrator: false, peer: true);
        Assert.Equal(TimeSpan.Zero, core.Row);
        core.Released();
        Pass(core, D * 1.2, arbitrator: false, peer: true);
        Assert.InRange(core.Row, D, D * 1.2);
    }

    /// <summary>T4. A message after the guard's confirmation shows that another daemon has been started
    /// there.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Row_HeardAfterTheGuardsWord_NeedsAnotherOne(bool rule, bool isReleased)
    {
        var core = Core(SoloRules.All with { WordEndsAtVoice = rule });
        core.Released();
        core.Voice(_now);
        Assert.Equal(isReleased, core.IsReleased);
    }

    [Fact]
    public void Lease_ThatStands_IsRenewedThoughThePeerAnswersProbes()
    {
        var core = Core(SoloRules.All);
        Pass(core, D, peer: true, leaseEnd: TimeSpan.MaxValue);
        Assert.True(core.End > _now);
        Assert.True(core.IsProven);
        Assert.Equal(TimeSpan.Zero, core.Row);
    }

    /// <summary>T3. The row was full before the flush. After the flush, one more sample is needed.</summary>
    [Fact]
    public void HasTaken_AfterTheFlush_NeedsOneMoreSample()
    {
        var core = Core(SoloRules.All);
        Pass(core, D * 1.2);
        core.Flushed(_now);
        Assert.False(core.HasTaken);
        Pass(core, D * 0.3, needed: D);
        Assert.True(core.HasTaken);
    }

    [Fact]
    public void NextSample_AfterTheFlush_IsDueAtOnce()
    {
        var core = Core(SoloRules.All);
        core.EndSample(core.Begin(_now), _now, default, null, D);
        core.Flushed(_now + Step);
        Assert.Equal(_now + Step, core.NextSample(isAlone: true));
    }

    /// <summary>T1. The times are keep-alive intervals after the newest message of the other node.</summary>
    [Theory]
    [InlineData(1.0, 2.0, true)]
    [InlineData(1.0, 1.4, false)]
    [InlineData(0.9, 2.0, false)]
    public void EndSample_SoonAfterAMessage_CountsIfTheNextOneIsLate(double sent, double ended, bool counts)
    {
        var (core, interval) = (Core(SoloRules.All), Cluster3.Definition.Timing.KeepAliveInterval);
        core.Voice(_now);
        var answer = new SampleAnswer(ArbitratorAnswered: true, PeerAnswered: false, IsProof: false);
        core.EndSample(core.Begin(_now + (interval * sent)), _now + (interval * ended), answer, null, D);
        Assert.Equal(counts ? SoloObstacle.TooEarly : SoloObstacle.Heard, core.Obstacle);
    }

    /// <summary>T4. An operator's confirmation replaces the arbitrator until a message from the other node
    /// arrives.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Confirmed_PeerHeardSince_CountsNoMore(bool rule, bool isFull)
    {
        var core = Core(SoloRules.All with { WordEndsAtVoice = rule });
        core.Confirm();
        Pass(core, D, arbitrator: false);
        Assert.True(core.Row > TimeSpan.Zero);
        core.Voice(_now);
        Pass(core, D * 1.5, arbitrator: false);
        Assert.Equal(isFull, core.Row >= D);
    }

    /// <summary>T4. Without an arbitrator, a fenced node may boot, answer and join while the survivor continues. If the
    /// fenced incarnation itself sends a message, the fencing had failed.</summary>
    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void Taken_PeerIsBack_IsKeptWhereNobodyArbitrates(bool isUnarbitrated, bool isLaterRun, bool isKept)
    {
        var core = Core(SoloRules.All);
        core.IsUnarbitrated = isUnarbitrated;
        core.Confirm();
        Pass(core, D * 1.2, arbitrator: false, needed: D);
        Assert.True(core.HasTaken);
        core.Voice(_now, isLaterRun);
        Pass(core, D * 2, arbitrator: false, peer: true, leaseEnd: TimeSpan.MaxValue);
        Assert.Equal(isKept, core.End > _now);
    }

    /// <summary>T4. If the other node answers before the takeover, it is not switched off, so the confirmation no
    /// longer counts.</summary>
    [Fact]
    public void Confirmed_PeerAnswersBeforeTaking_CountsNoMore()
    {
        var core = Core(SoloRules.All);
        core.IsUnarbitrated = true;
        core.Confirm();
        Pass(core, D * 0.1, arbitrator: false, peer: true);
        Assert.False(core.IsConfirmed);
    }

    private static SoloCore Core(SoloRules rules)
    {
        var core = rules.Core();
        core.Follow(Cluster3.Definition.Timing);
        return core;
    }

    private void Pass(
        SoloCore core,
        TimeSpan span,
        bool arbitrator = true,
        bool peer = false,
        TimeSpan? leaseEnd = null,
        TimeSpan? needed = null
    )
    {
        for (var end = _now + span; _now < end; )
        {
            _now += Step;
            core.Tick(_now);
            if (_now < core.NextSample(isAlone: true))
                continue;
            var id = core.Begin(_now);
            core.EndSample(
                id,
                _now + (Step / 2),
                new SampleAnswer(arbitrator, peer, IsProof: peer),
                leaseEnd,
                needed ?? TimeSpan.MaxValue
            );
        }
    }
}
