using Drcm.Simulation.Broken;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Leases.KeepAlive;

/// <summary>How often a node sends keep-alives to each other node, with n3 as a witness. With the times of
/// <see cref="Cluster3"/>, a node gets one at every second interval and the witness at every fourth, as long as all
/// answer.</summary>
public sealed class RoundTests
{
    private static readonly TimeSpan Interval = Cluster3.Definition.Timing.KeepAliveInterval;

    [Fact]
    public void Tick_AllAnswer_ANodeIsSentHalfAndTheWitnessAQuarter()
    {
        var (toNode, toWitness) = Sent(Cluster3.N1, Cluster3.N2, answering: [Cluster3.N2, Cluster3.N3]);
        Assert.InRange(toNode, 9, 11);
        Assert.InRange(toWitness, 4, 6);
    }

    /// <summary>A lost keep-alive is repeated one interval later, so that it costs no more of the lease than it would
    /// if each interval had one.</summary>
    [Fact]
    public void Tick_AnAnswerIsMissing_TheNextKeepAliveComesAfterOneInterval()
    {
        var (toNode, _) = Sent(Cluster3.N1, Cluster3.N2, answering: [Cluster3.N3]);
        Assert.InRange(toNode, 18, 21);
    }

    /// <summary>The other node does not answer, so the lease depends on the witness.</summary>
    [Fact]
    public void Tick_TheOtherNodeIsSilent_TheWitnessIsSentAsMany()
    {
        var (toNode, toWitness) = Sent(Cluster3.N1, Cluster3.N2, answering: [Cluster3.N3]);
        Assert.Equal(toNode, toWitness);
    }

    [Fact]
    public void Tick_TheWitnessIsSilent_ItIsSentAsMany()
    {
        var (toNode, toWitness) = Sent(Cluster3.N1, Cluster3.N2, answering: [Cluster3.N2]);
        Assert.Equal(toNode, toWitness);
    }

    [Fact]
    public void Tick_AWitnessThatAllAnswer_SendsAQuarter()
    {
        var (toFirst, toSecond) = Sent(Cluster3.N3, Cluster3.N1, answering: [Cluster3.N1, Cluster3.N2], Cluster3.N2);
        Assert.InRange(toFirst, 4, 6);
        Assert.Equal(toFirst, toSecond);
    }

    /// <summary>Nodes that send at the same moment wake only once for all others.</summary>
    [Fact]
    public void Receive_ARoundIsDueWithinHalfAnInterval_GoesOutWithTheAnswer()
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All);
        bench.NextKeepAlive(Cluster3.N2);
        bench.Freeze(Interval * 0.4);
        bench.Hear(bench.KeepAlive(Cluster3.N2));
        Assert.Empty(bench.Sent.OfType<KeepAliveMessage>());
        bench.Freeze(Interval * 0.2);
        bench.Hear(bench.KeepAlive(Cluster3.N2));
        Assert.Equal([Cluster3.N2, Cluster3.N3], bench.Sent.OfType<KeepAliveMessage>().Select(m => m.To));
    }

    /// <summary>The keep-alive makes the other node answer with its own next one, so both nodes send at about the same
    /// moment. Otherwise they would wake the witness at two different moments.</summary>
    [Fact]
    public void Receive_AWitnessHearsOneNodeAlone_SendsToTheOtherOneAMomentLater()
    {
        var bench = CalmWitness();
        bench.Hear(bench.KeepAlive(Cluster3.N1));
        Assert.NotNull(bench.Answers.Single().Report);
        Assert.Empty(bench.Sent.OfType<KeepAliveMessage>());
        bench.Freeze(Interval * 0.3);
        bench.Tick();
        Assert.Equal([Cluster3.N2], bench.Sent.OfType<KeepAliveMessage>().Select(m => m.To));
    }

    /// <summary>The witness's answers contain the same report as its keep-alives, and need no answer
    /// themselves.</summary>
    [Fact]
    public void Receive_AWitnessHearsBothInEachRound_SendsNothingButAnswers()
    {
        var bench = CalmWitness();
        for (var round = 0; round < 10; round++)
        {
            bench.Hear(bench.KeepAlive(Cluster3.N1));
            bench.Hear(bench.KeepAlive(Cluster3.N2));
            bench.Tick();
            Assert.True(bench.Core.NextWake >= bench.Now + (Interval * 4));
            for (var tick = 0; tick < 8; tick++)
            {
                bench.Freeze(Interval / 2);
                bench.Tick();
                Assert.Empty(bench.Sent);
            }
        }
    }

    /// <summary>A leader needs a lease, even if it is a witness.</summary>
    [Fact]
    public void LeaderHint_AWitnessLeads_AsksAllForALease()
    {
        var bench = CalmWitness();
        bench.Hear(bench.KeepAlive(Cluster3.N1));
        bench.Hear(bench.KeepAlive(Cluster3.N2));
        bench.Freeze(LeaseCore.ExtraSendSpacing * 2);
        bench.Core.LeaderHint = Cluster3.N3;
        bench.Tick();
        Assert.Equal([Cluster3.N1, Cluster3.N2], bench.Sent.OfType<KeepAliveMessage>().Select(m => m.To));
        foreach (var sent in bench.Sent.OfType<KeepAliveMessage>().ToList())
            bench.Hear(bench.Answer(sent.To, sent, AnswerKind.Acknowledged));
        Assert.True(bench.Core.HoldsLease(bench.Now));
        bench.Hear(bench.KeepAlive(Cluster3.N1));
        Assert.Null(bench.Answers.Single().Report);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Answer_OfAWitness_CountsAsItsKeepAlive(bool hasReport)
    {
        var bench = new Bench(Cluster3.N1, ProtocolRules.All, state: Started(Witnessed));
        bench.Pass(Cluster3.Definition.Timing.DeadAfter * 2, () =>
        {
            foreach (var sent in bench.Sent.OfType<KeepAliveMessage>().Where(m => m.To == Cluster3.N3).ToList())
                bench.Hear(
                    bench.Answer(Cluster3.N3, sent, AnswerKind.Acknowledged) with
                    {
                        Report = hasReport ? bench.KeepAlive(Cluster3.N3).Report : null,
                    }
                );
        });
        Assert.Equal(!hasReport, bench.Notes.Any(n => n.StartsWith("expired n3", StringComparison.Ordinal)));
    }

    /// <summary>A witness that has just finished a round with all answers, so that its next one is far away.</summary>
    private static Bench CalmWitness()
    {
        var bench = new Bench(Cluster3.N3, ProtocolRules.All, state: Started(Witnessed));
        for (var round = 0; round < 2; round++)
        {
            bench.Freeze(Interval * 4.5);
            bench.Tick();
            foreach (var sent in bench.Sent.OfType<KeepAliveMessage>().ToList())
                bench.Hear(bench.Answer(sent.To, sent, AnswerKind.Acknowledged));
        }
        bench.Freeze(Interval * 2.5);
        return bench;
    }

    /// <summary>In a large cluster, a witness sends keep-alives only to voters and the leader, even if it receives one
    /// from a former leader.</summary>
    [Fact]
    public void Receive_FromANodeThatLedOnce_IsAnsweredAndSentNothingMore()
    {
        var former = new NodeId("m9");
        var bench = new Bench(Cluster3.N3, ProtocolRules.All, state: Started(Large));
        bench.Core.LeaderHint = former;
        bench.NextKeepAlive(former);
        bench.Core.LeaderHint = Cluster3.N1;
        bench.Freeze(Interval * 1.2);
        bench.Tick();
        bench.Freeze(Interval * 0.2);
        bench.Hear(bench.KeepAlive(former));
        Assert.Single(bench.Answers);
        Assert.DoesNotContain(bench.Sent.OfType<KeepAliveMessage>(), m => m.To == former);
    }

    [Fact]
    public void Tick_LargeClusterWithASilentVoter_OnlyThatOneIsAskedMoreOften()
    {
        var self = new NodeId("m1");
        var calm = Sent(self, Cluster3.N1, [Cluster3.N1, Cluster3.N2, Cluster3.N3], Cluster3.N2, Large);

        var (answering, silent) = Sent(self, Cluster3.N1, [Cluster3.N1, Cluster3.N3], Cluster3.N2, Large);

        Assert.InRange(answering, calm.First - 1, calm.First + 1);
        Assert.Equal(20, silent);
    }

    [Fact]
    public void Project_NodeOfALargeClusterWaitsToBeAdmitted_SendsAsRarelyAsOneThatIsUp()
    {
        var self = new NodeId("m1");
        var state = Cluster3.Apply(ClusterState.Empty, new ClusterConfigured(CanonicalText.Render(Large)));
        var bench = new Bench(self, ProtocolRules.All, state: state);
        var count = 0;
        for (var quarter = 0; quarter < 4 * 20; quarter++)
        {
            bench.Freeze(Interval / 4);
            bench.Project(state);
            Refuse();
            bench.Tick();
            Refuse();
        }

        var up = Sent(self, Cluster3.N1, [.. Cluster3.All], Cluster3.N2, Large).First;
        Assert.InRange(count, up - 1, up + 2);

        void Refuse()
        {
            foreach (var sent in bench.Sent.OfType<KeepAliveMessage>().ToList())
            {
                if (sent.To == Cluster3.N1)
                    count++;
                bench.Hear(bench.Answer(sent.To, sent, AnswerKind.RefusedDown));
            }
        }
    }

    /// <returns>Number of keep-alives to two other nodes in twenty intervals. A few intervals before that are not
    /// counted.</returns>
    private static (int First, int Second) Sent(
        NodeId self,
        NodeId first,
        NodeId[] answering,
        NodeId? second = null,
        ClusterDefinition? cluster = null
    )
    {
        var bench = new Bench(self, ProtocolRules.All, state: Started(cluster ?? Witnessed));
        var counts = new Dictionary<NodeId, int>();
        Pass(4);
        counts.Clear();
        Pass(20);
        return (counts[first], counts[second ?? Cluster3.N3]);

        void Pass(int intervals)
        {
            var end = bench.Now + (Interval * intervals);
            while (bench.Now < end)
            {
                bench.Freeze(Interval / 4);
                bench.Tick();
                foreach (var sent in bench.Sent.OfType<KeepAliveMessage>().ToList())
                {
                    counts[sent.To] = counts.GetValueOrDefault(sent.To) + 1;
                    if (answering.Contains(sent.To))
                        bench.Hear(bench.Answer(sent.To, sent, AnswerKind.Acknowledged));
                }
            }
        }
    }

    private static ClusterDefinition Witnessed =>
        Cluster3.Definition with
        {
            Nodes =
            [
                .. Cluster3.Definition.Nodes.Select(n =>
                    n.Id == Cluster3.N3 ? n with { IsWitness = true, Backups = [] } : n
                ),
            ],
        };

    /// <summary>The same cluster with nine additional nodes that are no voters.</summary>
    private static ClusterDefinition Large =>
        Witnessed with
        {
            Nodes =
            [
                .. Witnessed.Nodes,
                .. Enumerable
                    .Range(1, 9)
                    .Select(i =>
                        Cluster3.Definition.Nodes[1] with
                        {
                            Id = new NodeId($"m{i}"),
                            Hostname = $"m{i}",
                            KeepAliveAddresses = [$"10.9.1.{i}"],
                            IsVoter = false,
                            Backups = [],
                        }
                    ),
            ],
        };

    private static ClusterState Started(ClusterDefinition definition) =>
        Cluster3.Apply(
            Cluster3.Apply(ClusterState.Empty, new ClusterConfigured(CanonicalText.Render(definition))),
            [
                .. definition.Nodes.Select(n => new NodeStarted(n.Id, new Incarnation(1), $"boot-{n.Id}")),
                .. definition.Nodes.Select(n => new NodeUp(n.Id, new Incarnation(1))),
            ]
        );
}
