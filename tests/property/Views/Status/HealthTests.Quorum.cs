using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <content>A node that was removed, or has no quorum.</content>
public sealed partial class HealthTests
{
    /// <summary>It hears no more about the files of the others.</summary>
    [Fact]
    public void Of_NodeThatHasLeftTheCluster_SaysNothingAboutTheFilesOfOthers()
    {
        var status = Good with { Nodes = [Node("n2") with { ConfigMatches = false }] };

        var finding = Assert.Single(Health.Of(status).Sentences);
        Assert.StartsWith("The configuration in force does not name this node, n1:", finding, StringComparison.Ordinal);
    }

    /// <summary>A removed node does not reach a majority either, but no link has to be repaired for that.</summary>
    [Theory]
    [InlineData(true, HealthLevel.Degraded)]
    [InlineData(false, HealthLevel.Critical)]
    public void Of_NodeThatWasRemoved_SaysOnlyThat(bool hasQuorum, HealthLevel level)
    {
        var cluster = Good.Cluster with { HasQuorum = hasQuorum };
        var health = Health.Of(Good with { Nodes = [Node("n2")], Cluster = cluster });

        Assert.Equal(level, health.Level);
        var finding = Assert.Single(health.Sentences);
        Assert.StartsWith("The configuration in force does not name this node, n1", finding, StringComparison.Ordinal);
    }

    /// <summary>Before the first start of a cluster, there is nothing to recover.</summary>
    [Theory]
    [InlineData(null, true)]
    [InlineData("it waits for n2", false)]
    public void Of_NoQuorum_OffersRecoveryOnlyIfThereIsALog(string? waiting, bool isOffered)
    {
        var health = Health.Of(Good with { LogWaiting = waiting, Cluster = Good.Cluster with { HasQuorum = false } });

        Assert.Equal(isOffered, health.Sentences[0].Contains("drcm cluster recover", StringComparison.Ordinal));
    }

    [Fact]
    public void Of_NoLeaderBecauseTheOwnLogHasFailed_SendsToAnotherNode()
    {
        var status = Good with
        {
            LogTrouble = "a flush has failed",
            Cluster = Good.Cluster with { HasQuorum = false, Leader = null },
            Nodes = [Node("n1"), Node("n2") with { HeardMs = 100 }],
        };

        Assert.EndsWith("ask another one what runs where.", Health.Of(status).Sentences[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(100, "No quorum: n1 receives keep-alives from a majority of the voters, but reaches no leader")]
    [InlineData(1500, "No quorum: n1 reaches no majority")]
    public void Of_NoLeader_SaysWhetherAMajorityIsHeard(double heardMs, string start)
    {
        var status = Good with
        {
            Cluster = Good.Cluster with { HasQuorum = false, Leader = null },
            Nodes = [Node("n1"), Node("n2") with { HeardMs = heardMs }, Node("n3")],
        };

        var health = Health.Of(status);

        Assert.Equal(HealthLevel.Critical, health.Level);
        Assert.StartsWith(start, health.Sentences[0], StringComparison.Ordinal);
    }

    /// <summary>One node of a pair has lost the other: why does it not continue alone, and what helps?</summary>
    [Theory]
    [InlineData(
        false,
        0,
        "No quorum: n1 stops its floating addresses and other exclusive resources, "
            + "and it does not continue alone: because; do that."
    )]
    [InlineData(false, 700, "No quorum: n1 keeps its resources, and it does not continue alone: because; do that.")]
    [InlineData(true, 0, "n1 is alone and runs no exclusive resource now: because; do that.")]
    public void Of_OneOfAPairThatMayStartNothing_SaysWhy(bool isAlone, double leaseMs, string sentence)
    {
        var pair = new PairLine(isAlone ? 1 : 0, isAlone ? "n1" : null, isAlone, MayGoAlone: true, "192.0.2.254")
        {
            WhyNotAlone = "because; do that",
        };
        var cluster = Good.Cluster with { HasQuorum = isAlone, LeaseRemainingMs = leaseMs, Pair = pair };
        var health = Health.Of(Good with { Cluster = cluster });

        Assert.Equal(HealthLevel.Critical, health.Level);
        Assert.Equal(sentence, health.Sentences[0]);
    }

    [Fact]
    public void Of_RemovedNodeThatLosesTheRemainingPair_SaysThatItWasRemoved()
    {
        var pair = new PairLine(0, null, false, MayGoAlone: true, "192.0.2.254") { WhyNotAlone = "bring n3 back" };
        var cluster = Good.Cluster with { Node = "former", HasQuorum = false, Pair = pair };

        var first = Health.Of(Good with { Cluster = cluster }).Sentences[0];

        Assert.StartsWith("The configuration in force does not name this node", first, StringComparison.Ordinal);
    }
}
