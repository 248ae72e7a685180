using Drcm.Simulation.Broken;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Xunit;

namespace Drcm.Property.Tests.Leases.KeepAlive;

/// <summary>Rules of a node that asks for a lease. Each test runs the same schedule with and without the rule, and must
/// fail without it.</summary>
public sealed class LeaseRuleTests
{
    private static readonly TimeSpan Interval = Cluster3.Definition.Timing.KeepAliveInterval;
    private static readonly TimeSpan Lease = Cluster3.Definition.Timing.Lease;

    /// <summary>O1. n1 reaches nobody and has only its own vote. Without the rule, the acknowledgement of one voter is
    /// enough for a lease.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Lease_OnlyOneVoterOfThreeAcknowledges_NeedsAMajority(bool rule, bool held)
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All with { MajorityLease = rule });
        bench.Pass(Interval * 3);
        Assert.Equal(held, bench.Core.HoldsLease(bench.Now));
    }

    [Fact]
    public void Lease_MajorityAcknowledges_EndsLAfterTheSendTime()
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All);
        var keepAlive = bench.NextKeepAlive(Cluster3.N2);
        var sentAt = bench.Now;
        bench.Freeze(TimeSpan.FromMilliseconds(7));
        bench.Hear(bench.Answer(Cluster3.N2, keepAlive, AnswerKind.Acknowledged));
        Assert.Equal(sentAt + Lease, bench.Core.LeaseEnd);
        Assert.True(bench.Core.HoldsLease(sentAt + Lease - TimeSpan.FromTicks(1)));
        Assert.False(bench.Core.HoldsLease(sentAt + Lease));
    }

    /// <summary>O1. The acknowledgement arrives late. The voter has counted D since it sent it, so the lease counts
    /// from the send time of the keep-alive.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Lease_AcknowledgementArrivesAfterL_CountsFromTheSendTime(bool rule, bool held)
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All with { LeaseFromSendTime = rule });
        var keepAlive = bench.NextKeepAlive(Cluster3.N2);
        bench.Pass(Lease);
        bench.Hear(bench.Answer(Cluster3.N2, keepAlive, AnswerKind.Acknowledged));
        Assert.Equal(held, bench.Core.HoldsLease(bench.Now));
    }

    /// <summary>O8. A host whose clock was stopped wakes with a lease that looks valid. If no acknowledgement confirms
    /// the lease, the first refusal ends it.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Lease_RefusedAndNotConfirmed_EndsAfterTwoIntervals(bool rule, bool held)
    {
        var bench = Holding(ProtocolRules.All with { RefusalReleases = rule });
        bench.Hear(bench.Answer(Cluster3.N3, bench.NextKeepAlive(Cluster3.N3), AnswerKind.Acknowledged));
        bench.Hear(Refusal(bench, bench.NextKeepAlive(Cluster3.N3)));
        Assert.True(bench.Core.HoldsLease(bench.Now));
        Assert.Equal(held, bench.Core.HoldsLease(bench.Now + (Interval * 2)));
    }

    /// <summary>Such a refusal once left two intervals of the lease, so that a pause of 0.4 s was a death.</summary>
    [Fact]
    public void Lease_RefusedByAVoterThatWasCutOff_KeepsItsLength()
    {
        var bench = Holding(ProtocolRules.All);
        var end = bench.Core.LeaseEnd;

        bench.Hear(Refusal(bench, bench.NextKeepAlive(Cluster3.N3)));

        Assert.True(end > bench.Now + (Interval * 2));
        Assert.Equal(end, bench.Core.LeaseEnd);
    }

    [Theory]
    [InlineData(AnswerKind.RefusedExpired)]
    [InlineData(AnswerKind.RefusedEpoch)]
    [InlineData(AnswerKind.RefusedDown)]
    public void Lease_RefusedByAMajority_EndsAtOnce(AnswerKind kind)
    {
        var bench = Holding(ProtocolRules.All);
        var third = bench.NextKeepAlive(Cluster3.N3);
        var second = bench.Sent.OfType<KeepAliveMessage>().Last(m => m.To == Cluster3.N2);
        bench.Hear(bench.Answer(Cluster3.N3, third, kind));
        bench.Hear(bench.Answer(Cluster3.N2, second, kind));
        Assert.False(bench.Core.HoldsLease(bench.Now));
    }

    [Fact]
    public void Lease_RefusalOfAnOldRound_IsKept()
    {
        var bench = Holding(ProtocolRules.All);
        var keepAlive = bench.NextKeepAlive(Cluster3.N3);
        bench.Hear(
            bench.Answer(
                Cluster3.N3,
                keepAlive,
                AnswerKind.RefusedExpired,
                new Expiry(Cluster3.N1, new LogIndex(1), true)
            )
        );
        Assert.True(bench.Core.HoldsLease(bench.Now));
    }

    [Fact]
    public void Lease_RefusalOvertakenByANewerAcknowledgement_IsKept()
    {
        var bench = Holding(ProtocolRules.All);
        var old = bench.NextKeepAlive(Cluster3.N3);
        var refusal = bench.Answer(
            Cluster3.N3,
            old,
            AnswerKind.RefusedExpired,
            new Expiry(Cluster3.N1, new LogIndex(2), true)
        );
        bench.Hear(bench.Answer(Cluster3.N3, bench.NextKeepAlive(Cluster3.N3), AnswerKind.Acknowledged));
        bench.Hear(refusal);
        Assert.True(bench.Core.HoldsLease(bench.Now));
    }

    /// <summary>A node that was cut off alone has expired all others, and returns. The others keep what they own,
    /// although it refuses them.</summary>
    [Fact]
    public void Lease_OneVoterRefusesWhileTheOthersAcknowledge_NeverEnds()
    {
        var bench = Holding(ProtocolRules.All);
        for (var i = 0; i < 6; i++)
        {
            var third = bench.NextKeepAlive(Cluster3.N3);
            var second = bench.Sent.OfType<KeepAliveMessage>().Last(m => m.To == Cluster3.N2);
            bench.Hear(Refusal(bench, third));
            Assert.True(bench.Core.HoldsLease(bench.Now));
            bench.Hear(bench.Answer(Cluster3.N2, second, AnswerKind.Acknowledged));
            Assert.True(bench.Core.HoldsLease(bench.Now + Lease - Interval));
        }
    }

    /// <summary>O4, O9. Answers to an earlier incarnation do not extend the lease.</summary>
    [Fact]
    public void Lease_AcknowledgementForAnEarlierIncarnation_DoesNotCount()
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All, incarnation: 2);
        var keepAlive = bench.NextKeepAlive(Cluster3.N2);
        bench.Hear(
            bench.Answer(Cluster3.N2, keepAlive, AnswerKind.Acknowledged) with
            {
                ToIncarnation = new Incarnation(1),
            }
        );
        Assert.Null(bench.Core.LeaseEnd);
    }

    [Fact]
    public void Lease_OwnDeathApplied_IsOver()
    {
        var bench = Holding(ProtocolRules.All);
        bench.Project(
            Cluster3.Apply(bench.State, new NodeDown(Cluster3.N1, new LogIndex(2), [Cluster3.N2, Cluster3.N3]))
        );
        Assert.Null(bench.Core.LeaseEnd);
    }

    [Fact]
    public void Lease_LaterRunOfTheSameNodeIntroduced_IsOver()
    {
        var bench = Holding(ProtocolRules.All);
        bench.Project(Cluster3.Apply(bench.State, new NodeStarted(Cluster3.N1, new Incarnation(2), "boot-n1")));
        Assert.Null(bench.Core.LeaseEnd);
    }

    [Fact]
    public void SendNow_CalledAgainWithinTheSpacing_WaitsForIt()
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All);
        var keepAlive = bench.NextKeepAlive(Cluster3.N2);
        var outputs = new LeaseOutputs();
        bench.Core.SendNow(bench.Now, outputs);
        Assert.Empty(outputs.Messages);
        Assert.Equal(bench.Now + LeaseCore.ExtraSendSpacing, bench.Core.NextWake);
        bench.Core.Tick(bench.Core.NextWake, outputs);
        Assert.Equal(2, outputs.Messages.Count);
        Assert.True(outputs.Messages[0].Sequence > keepAlive.Sequence);
    }

    [Fact]
    public void Receive_IntroductionOfAPeer_IsAskedAgainAtOnceWithItsIncarnation()
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All);
        var keepAlive = bench.NextKeepAlive(Cluster3.N2);
        Assert.Equal(new Incarnation(0), keepAlive.ToIncarnation);
        bench.Hear(bench.Answer(Cluster3.N2, keepAlive, AnswerKind.Introduced));
        var again = Assert.IsType<KeepAliveMessage>(Assert.Single(bench.Sent));
        Assert.Equal((Cluster3.N2, new Incarnation(1)), (again.To, again.ToIncarnation));
    }

    [Fact]
    public void Report_MoreSlotsThanADatagramHolds_TellsTheMovingOnesFirstAndAllInTurn()
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All);
        var codec = new MessageCodec(new byte[32]);
        var slots = Enumerable
            .Range(0, 3000)
            .Select(i => new SlotReport(
                new SlotId(new ResourceId(ResourceKind.Service, $"service-{i}"), Cluster3.N1),
                new LogIndex(i),
                i == 2999 ? RunPhase.Stopped : RunPhase.Started,
                0,
                ""
            ))
            .ToArray();
        var (name, at) = (new string('w', EventLimits.NameBytesMax), DateTimeOffset.MaxValue);
        var copies = Enumerable.Repeat(new CopyReport(name, new(long.MaxValue), at, at, true), CopyReport.CountMax);
        bench.Core.Report(bench.KeepAlive(Cluster3.N1).Report with { Slots = [.. slots], Copies = [.. copies] });
        var told = new HashSet<SlotId>();
        for (var i = 0; i < 10; i++)
        {
            var keepAlive = bench.NextKeepAlive(Cluster3.N2);
            Assert.InRange(codec.Encode(keepAlive).Length, 1, MessageCodec.BytesMax);
            Assert.Equal(RunPhase.Stopped, keepAlive.Report.Slots[0].Phase);
            told.UnionWith(keepAlive.Report.Slots.Select(s => s.Slot));
        }
        Assert.Equal(slots.Length, told.Count);
    }

    private static AnswerMessage Refusal(Bench bench, KeepAliveMessage refused) =>
        bench.Answer(Cluster3.N3, refused, AnswerKind.RefusedExpired, new Expiry(Cluster3.N1, new LogIndex(2), true));

    private static Bench Holding(ProtocolRules rules)
    {
        var bench = new Bench(Cluster3.N1, rules);
        bench.Hear(bench.Answer(Cluster3.N2, bench.NextKeepAlive(Cluster3.N2), AnswerKind.Acknowledged));
        Assert.True(bench.Core.HoldsLease(bench.Now));
        return bench;
    }

    /// <summary>O12: a host was copied with its spool. The daemon of the copy appears as a new boot. The old daemon
    /// continues to send, and is refused.</summary>
    [Fact]
    public void KeepAlive_OfTheOldBootLongAfterTheNewOne_IsRefusedAndReportedOnce()
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All);
        bench.Hear(bench.KeepAlive(Cluster3.N2));
        bench.Hear(bench.KeepAlive(Cluster3.N2, incarnation: 2, boot: "boot-copy", sequence: 1));
        Assert.Null(bench.Hear(bench.KeepAlive(Cluster3.N2, sequence: 2)));
        Assert.DoesNotContain(bench.Notes, n => n.Contains("two daemons", StringComparison.Ordinal));

        bench.Pass(Cluster3.D);
        Assert.Null(bench.Hear(bench.KeepAlive(Cluster3.N2, sequence: 3)));
        Assert.Null(bench.Hear(bench.KeepAlive(Cluster3.N2, sequence: 4)));

        Assert.Single(bench.Notes, n => n.StartsWith("two daemons run as n2 at once", StringComparison.Ordinal));
    }

    /// <summary>Replayed messages of the old boot do not prove a second daemon.</summary>
    [Fact]
    public void KeepAlive_OfTheOldBootPlayedAgain_IsNotReported()
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All);
        bench.Hear(bench.KeepAlive(Cluster3.N2, sequence: 1));
        bench.Hear(bench.KeepAlive(Cluster3.N2, incarnation: 2, boot: "boot-copy", sequence: 1));
        bench.Pass(Cluster3.D);
        Assert.Null(bench.Hear(bench.KeepAlive(Cluster3.N2, sequence: 1)));
        Assert.DoesNotContain(bench.Notes, n => n.Contains("two daemons", StringComparison.Ordinal));
    }
}
