using Drcm.Simulation.Broken;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Leases.KeepAlive;

/// <summary>The voter's rules: what n2 may acknowledge to n1. Each test runs with and without the rule, and must fail
/// without it.</summary>
public sealed class VoterRuleTests
{
    private static readonly NodeId N1 = Cluster3.N1;
    private static readonly TimeSpan A = Cluster3.D * 2;

    [Fact]
    public void Voter_GoodKeepAlive_Acknowledges()
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All);
        Assert.Equal(AnswerKind.Acknowledged, bench.Hear(bench.KeepAlive(N1)));
    }

    /// <summary>O2. n2 has expired n1 and reported it. n1 returns in the same round.</summary>
    [Theory]
    [InlineData(true, AnswerKind.RefusedExpired)]
    [InlineData(false, AnswerKind.Acknowledged)]
    public void Voter_HasExpiredTheNode_Withholds(bool rule, AnswerKind answer)
    {
        var bench = Expired(ProtocolRules.All with { ExpiryWithholds = rule });
        Assert.Equal(answer, bench.Hear(bench.KeepAlive(N1)));
    }

    [Fact]
    public void Voter_SilenceOfD_ExpiresInTheCurrentRoundAndNotBefore()
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All);
        bench.Hear(bench.KeepAlive(N1));
        bench.Pass(Cluster3.D - TimeSpan.FromMilliseconds(10));
        Assert.Empty(Reported(bench, N1));
        bench.Pass(TimeSpan.FromMilliseconds(10));
        Assert.Equal(new Expiry(N1, new LogIndex(2), false), Assert.Single(Reported(bench, N1)));
        Assert.Contains(bench.Notes, n =>
            n.StartsWith("expired n1 in round 2: no acknowledgement sent for 0.24 s", StringComparison.Ordinal)
        );
    }

    /// <summary>O23. n1 was reinstalled with an older release. It gets no lease, and other nodes may take over after
    /// D.</summary>
    [Fact]
    public void Voter_NodeDoesNotKnowTheFeatures_RefusesAndExpiresIt()
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All);
        bench.Hear(bench.KeepAlive(N1));
        bench.Project(bench.State with { Version = new LogIndex(9), Level = FeatureLevel.Second });
        Assert.Equal(AnswerKind.Acknowledged, bench.Hear(Of(FeatureLevel.Second)));
        bench.Pass(Cluster3.D, () => Assert.Equal(AnswerKind.RefusedDown, bench.Hear(Of(FeatureLevel.First))));
        Assert.False(Assert.Single(Reported(bench, N1)).IsHeard, "the suspicion would be closed and start again");

        KeepAliveMessage Of(int level)
        {
            var said = bench.KeepAlive(N1);
            return said with { Report = said.Report with { Level = level } };
        }
    }

    /// <summary>Keep-alives of n1 arrive, but n1 receives none. Its lease ends, so the others should expire it as
    /// quickly as a silent node.</summary>
    [Fact]
    public void Voter_NodeSaysThatItDoesNotHearIt_WithholdsAndExpiresItByTheLastAcknowledgement()
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All);
        bench.Hear(bench.KeepAlive(N1));
        bench.Pass(Cluster3.D - TimeSpan.FromMilliseconds(10), () =>
        {
            var deaf = bench.KeepAlive(N1);
            Assert.Equal(
                AnswerKind.Withheld,
                bench.Hear(deaf with { Report = deaf.Report with { IsDeafToYou = true } })
            );
        });
        Assert.Empty(Reported(bench, N1));
        bench.Pass(TimeSpan.FromMilliseconds(10));
        Assert.False(Assert.Single(Reported(bench, N1)).IsHeard, "the suspicion would be closed and start again");
    }

    /// <summary>A node reports that it receives nothing only after it has listened for D/2. If it did so earlier, it
    /// would lose acknowledgements for no reason.</summary>
    [Fact]
    public void Node_SilentPeer_IsToldAfterHalfOfDAndNotBeforeNorAfterAnOwnPause()
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All);
        Assert.False(bench.NextKeepAlive(N1).Report.IsDeafToYou);
        bench.Hear(bench.KeepAlive(N1));
        bench.Pass(Cluster3.D / 3);
        Assert.False(bench.NextKeepAlive(N1).Report.IsDeafToYou);
        bench.Freeze(Cluster3.D);
        Assert.False(bench.NextKeepAlive(N1).Report.IsDeafToYou);
        bench.Pass(Cluster3.D / 2);
        Assert.True(bench.NextKeepAlive(N1).Report.IsDeafToYou);
        bench.Hear(bench.KeepAlive(N1));
        Assert.False(bench.NextKeepAlive(N1).Report.IsDeafToYou);
    }

    [Fact]
    public void Voter_HearsAnExpiredNode_ReportsItAsHeardInAnswersToo()
    {
        var bench = Expired(ProtocolRules.All);
        bench.Hear(bench.KeepAlive(N1));
        Assert.Contains(new Expiry(N1, new LogIndex(2), true), bench.Answers.Single().Expiries);
        Assert.Contains(new Expiry(N1, new LogIndex(2), true), Reported(bench, N1));
    }

    /// <summary>O2. An old report arrives after a newer one. It says that n3 has expired n1, but that suspicion is
    /// over.</summary>
    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void Hearing_OvertakenReport_NewestCounts(bool rule, int expiries)
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All with { NewestReportCounts = rule });
        bench.Hear(bench.KeepAlive(Cluster3.N3, sequence: 2));
        bench.Hear(bench.KeepAlive(Cluster3.N3, sequence: 1, expiries: new Expiry(N1, new LogIndex(2), false)));
        Assert.Equal(expiries, Reported(bench, N1, by: Cluster3.N3).Count);
    }

    /// <summary>O4. n1 has not read its newest node.up, so it does not know that its old slots were given
    /// away.</summary>
    [Theory]
    [InlineData(true, AnswerKind.RefusedEpoch)]
    [InlineData(false, AnswerKind.Acknowledged)]
    public void Voter_NodeOnAnOldEpoch_Refuses(bool rule, AnswerKind answer)
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All with { EpochEchoed = rule });
        Assert.Equal(answer, bench.Hear(bench.KeepAlive(N1, epoch: 1)));
    }

    /// <summary>O4. A voter that has read of the death refuses the node, even if the voter has not expired the node
    /// itself.</summary>
    [Theory]
    [InlineData(true, AnswerKind.RefusedDown)]
    [InlineData(false, AnswerKind.Acknowledged)]
    public void Voter_NodeIsDownInItsProjection_Refuses(bool rule, AnswerKind answer)
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All with { DownRefused = rule });
        bench.Project(Cluster3.Apply(bench.State, new NodeDown(N1, new LogIndex(2), [Cluster3.N1, Cluster3.N3])));
        Assert.Equal(answer, bench.Hear(bench.KeepAlive(N1)));
    }

    [Fact]
    public void Voter_NodeKnowsANewerEpochThanTheVoter_WithholdsAndAcknowledgesOnceItHasReadIt()
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All);
        var down = Cluster3.Apply(bench.State, new NodeDown(N1, new LogIndex(2), [Cluster3.N1, Cluster3.N3]));
        bench.Project(down);
        Assert.Equal(AnswerKind.Withheld, bench.Hear(bench.KeepAlive(N1, epoch: 4, applied: 4)));
        bench.Project(Cluster3.Apply(down, new NodeUp(N1, new Incarnation(1))));
        Assert.Equal(AnswerKind.Acknowledged, bench.Answers.Single().Kind);
    }

    /// <summary>O4. A recorded keep-alive is replayed to the voter's next run. The acknowledgement would count as a
    /// vote for a node that may be gone.</summary>
    [Theory]
    [InlineData(true, AnswerKind.Introduced)]
    [InlineData(false, AnswerKind.Acknowledged)]
    public void Voter_KeepAliveMeantForItsEarlierRun_Introduces(bool rule, AnswerKind answer)
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All with { IncarnationEchoed = rule }, incarnation: 2);
        Assert.Equal(answer, bench.Hear(bench.KeepAlive(N1, echo: 1)));
    }

    /// <summary>O4. Without the rule, a voter takes a dead node for alive because the same datagram arrives again and
    /// again.</summary>
    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void Voter_ReplayedKeepAlive_CountsOnce(bool rule, int expiries)
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All with { ReplayWindow = rule });
        var recorded = bench.KeepAlive(N1);
        bench.Pass(Cluster3.D * 1.5, () => bench.Hear(recorded));
        Assert.Equal(expiries, Reported(bench, N1).Count);
    }

    /// <summary>O7. n1 receives no log entries, but its keep-alives arrive. Without the rule, n1 keeps its lease
    /// forever.</summary>
    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void Voter_NodeStandsStillBehindTheLog_IsExpired(bool rule, int expiries)
    {
        var bench = Lagging(ProtocolRules.All with { LagWithholds = rule });
        bench.Pass(A + (Cluster3.D * 1.2), () => bench.Hear(bench.KeepAlive(N1, applied: 2)));
        var reported = Reported(bench, N1);
        Assert.Equal(expiries, reported.Count);
        Assert.All(reported, e => Assert.False(e.IsHeard));
    }

    /// <summary>O7. The voter acknowledged n1 a moment ago, so the lease of n1 still runs. Without the rule, the voter
    /// expires n1 too soon.</summary>
    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void Voter_LaggingNode_IsExpiredOnlyDAfterTheLastAcknowledgement(bool rule, int expiries)
    {
        var bench = Lagging(ProtocolRules.All with { LagSafe = rule });
        bench.Pass(A + (Cluster3.D * 0.5), () => bench.Hear(bench.KeepAlive(N1, applied: 2)));
        Assert.Equal(expiries, Reported(bench, N1).Count);
    }

    [Fact]
    public void Voter_NodeThatLagsYetMoves_IsAcknowledged()
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All);
        for (var i = 0; i < 80; i++)
            bench.Project(Cluster3.Apply(bench.State, new AlertSent("")));
        long applied = 2;
        bench.Pass(A * 2, () =>
            Assert.Equal(AnswerKind.Acknowledged, bench.Hear(bench.KeepAlive(N1, applied: applied++ / 4 * 4)))
        );
    }

    /// <summary>O9. A late message of an earlier incarnation of n1 arrives after the new one was announced.</summary>
    [Theory]
    [InlineData(true, null)]
    [InlineData(false, AnswerKind.Acknowledged)]
    public void Voter_KeepAliveOfAnEarlierRun_IsNotHeard(bool rule, AnswerKind? answer)
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All with { StaleIncarnationRejected = rule });
        bench.Project(Cluster3.Apply(bench.State, new NodeStarted(N1, new Incarnation(2), "boot-n1")));
        Assert.Equal(answer, bench.Hear(bench.KeepAlive(N1, incarnation: 1)));
    }

    /// <summary>O9. n1 has rebooted within D: the old boot's lease may still run.</summary>
    [Theory]
    [InlineData(true, AnswerKind.Withheld)]
    [InlineData(false, AnswerKind.Acknowledged)]
    public void Voter_NewBootWithinD_Waits(bool rule, AnswerKind answer)
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All with { NewBootWaits = rule });
        bench.Hear(bench.KeepAlive(N1));
        bench.Pass(Cluster3.D / 2);
        Assert.Equal(answer, bench.Hear(bench.KeepAlive(N1, incarnation: 2, sequence: 1, boot: "second")));
    }

    [Fact]
    public void Voter_NewBootHeardForD_IsAcknowledgedWithoutADeath()
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All);
        bench.Hear(bench.KeepAlive(N1));
        AnswerKind? answer = null;
        long sequence = 1;
        bench.Pass(Cluster3.D * 1.5, () =>
            answer = bench.Hear(bench.KeepAlive(N1, incarnation: 2, sequence: sequence++, boot: "second"))
        );
        Assert.Equal(AnswerKind.Acknowledged, answer);
        Assert.Empty(Reported(bench, N1));
    }

    /// <summary>O14. n1 has left the configuration and still owns the address. It keeps its lease until it has stopped
    /// the address in order.</summary>
    [Theory]
    [InlineData(true, AnswerKind.Acknowledged)]
    [InlineData(false, null)]
    public void Voter_NodeThatLeavesTheConfiguration_IsAcknowledgedUntilItHasStopped(bool rule, AnswerKind? answer)
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All with { LeavingHeard = rule });
        var without = Cluster3.Definition with
        {
            Resources = [],
            Nodes = [.. Cluster3.Definition.Nodes.Where(n => n.Id != N1).Select(n => n with { Backups = [] })],
        };
        bench.Project(Cluster3.Apply(bench.State, new SlotAssigned(Cluster3.Slot, N1)));
        bench.Project(Cluster3.Apply(bench.State, new ClusterConfigured(CanonicalText.Render(without))));
        Assert.Equal(answer, bench.Hear(bench.KeepAlive(N1)));
    }

    /// <summary>O20. The voter itself was paused. Without the rule, it wakes up and expires every other node.</summary>
    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 2)]
    public void Voter_WakesFromAPauseOfItsOwn_StartsEveryCountAgain(bool rule, int expiries)
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All with { OwnPauseRestartsCounts = rule });
        bench.Freeze(Cluster3.D * 2);
        bench.Tick();
        Assert.Equal(expiries, bench.Core.HeardReports(bench.Now)[Cluster3.N2].Report.Expiries.Length);
    }

    [Fact]
    public void NoVoter_KeepAlives_AreHeardButNotAcknowledged()
    {
        var bench = new Bench(Cluster3.N2, ProtocolRules.All, state: ClusterState.Empty);
        Assert.Null(bench.Hear(bench.KeepAliveBeforeConfiguration(N1)));
        Assert.True(bench.Core.HeardReports(bench.Now)[N1].IsFresh);
        Assert.Null(bench.Core.LeaseEnd);
    }

    private static Bench Expired(ProtocolRules rules)
    {
        var bench = new Bench(Cluster3.N2, rules);
        bench.Pass(Cluster3.D * 1.1);
        Assert.Single(Reported(bench, N1));
        return bench;
    }

    private static Bench Lagging(ProtocolRules rules)
    {
        var bench = new Bench(Cluster3.N2, rules);
        bench.Project(Cluster3.Apply(bench.State, new AlertSent("something to read")));
        return bench;
    }

    private static IReadOnlyList<Expiry> Reported(Bench bench, NodeId about, NodeId? by = null) =>
        [.. bench.Core.HeardReports(bench.Now)[by ?? bench.Self].Report.Expiries.Where(e => e.Node == about)];
}
