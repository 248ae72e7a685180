using Drcm.Property.Tests.Leases.KeepAlive;
using Drcm.Simulation.Broken;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Leases.Solo;

/// <summary>T5: the generation of a message is checked before anything else in it.</summary>
public sealed class GenerationTests
{
    private static readonly Generation Other = new(1, Cluster3.N2, new Incarnation(1));

    [Fact]
    public void Order_GreaterNumberThenOwnerThenRun_IsTotal()
    {
        Generation[] ordered =
        [
            default,
            new(1, Cluster3.N1, new(9)),
            new(1, Cluster3.N2, new(1)),
            new(1, Cluster3.N2, new(2)),
            new(2, Cluster3.N1, new(1)),
        ];
        for (var a = 0; a < ordered.Length; a++)
        {
            for (var b = 0; b < ordered.Length; b++)
                Assert.Equal(a.CompareTo(b), Math.Sign(ordered[a].CompareTo(ordered[b])));
        }
    }

    /// <summary>An acknowledgement from another generation is no vote in this one.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Lease_AcknowledgedInAnotherGeneration_IsNone(bool rule, bool held)
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All with { GenerationFirst = rule });
        var keepAlive = bench.NextKeepAlive(Cluster3.N2);
        bench.Hear(bench.Answer(Cluster3.N2, keepAlive, AnswerKind.Acknowledged) with { Generation = Other });
        Assert.Equal(held, bench.Core.HoldsLease(bench.Now));
    }

    /// <summary>A voter of a newer generation does not answer nodes of an older one.</summary>
    [Theory]
    [InlineData(true, null)]
    [InlineData(false, AnswerKind.Acknowledged)]
    public void KeepAlive_OfAnOlderGeneration_IsNotAnswered(bool rule, AnswerKind? expected)
    {
        var bench = new Bench(
            Cluster3.N1,
            ProtocolRules.All with
            {
                GenerationFirst = rule,
            },
            PromiseTable.Empty with
            {
                Generation = Other,
            }
        );
        Assert.Equal(expected, bench.Hear(bench.KeepAlive(Cluster3.N2)));
        Assert.Null(bench.Core.View.Histories.Newer);
    }

    /// <summary>If the numbers are equal, both nodes had continued alone.</summary>
    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void KeepAlive_OfAnOlderGeneration_IsAConflictIfItWasBegunApart(long ownNumber, bool isConflict)
    {
        var bench = new Bench(
            Cluster3.N1,
            ProtocolRules.All,
            PromiseTable.Empty with
            {
                Generation = new(ownNumber, Cluster3.N3, new(1)),
            }
        );
        bench.Hear(bench.KeepAlive(Cluster3.N2) with { Generation = Other });
        var histories = bench.Core.View.Histories;
        Assert.Equal(
            isConflict,
            histories.Lost == Other && (PairState.None with { Generation = histories.Own }).IsNewLoser(Other)
        );
    }

    /// <summary>The other node had no resources, so it joined at once and restarted before it sent another
    /// message.</summary>
    [Fact]
    public void Follows_FromAHistoryBegunApart_IsAConflict()
    {
        var bench = new Bench(
            Cluster3.N1,
            ProtocolRules.All,
            PromiseTable.Empty with
            {
                Generation = new(1, Cluster3.N3, new(1)),
            }
        );
        bench.Hear(
            bench.Answer(Cluster3.N2, bench.NextKeepAlive(Cluster3.N2), AnswerKind.Follows) with
            {
                Generation = Other,
            }
        );
        Assert.Equal(Other, bench.Core.View.Histories.Lost);
    }

    [Fact]
    public void KeepAlive_OfANewerGeneration_EndsLeaseAndVote()
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All);
        bench.Hear(bench.Answer(Cluster3.N3, bench.NextKeepAlive(Cluster3.N3), AnswerKind.Acknowledged));
        Assert.True(bench.Core.HoldsLease(bench.Now));

        bench.Hear(bench.KeepAlive(Cluster3.N2) with { Generation = Other });

        Assert.Equal(Other, bench.Core.View.Histories.Newer);
        Assert.False(bench.Core.HoldsLease(bench.Now));
        Assert.NotEqual(AnswerKind.Acknowledged, bench.Hear(bench.KeepAlive(Cluster3.N3)));
    }

    /// <summary>A node that steps down confirms this only when it holds nothing any more. The core in this test has not
    /// reported yet what it holds.</summary>
    [Theory]
    [InlineData(true, null)]
    [InlineData(false, AnswerKind.Follows)]
    public void KeepAlive_OfANewerGenerationWhileSomethingIsHeld_IsNotFollowedYet(bool rule, AnswerKind? expected)
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All with { StepsDownFirst = rule });
        Assert.Equal(expected, bench.Hear(bench.KeepAlive(Cluster3.N2) with { Generation = Other }));
    }
}
