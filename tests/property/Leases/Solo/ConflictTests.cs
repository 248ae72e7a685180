using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Xunit;

namespace Drcm.Property.Tests.Leases.Solo;

/// <summary><c>quorum.conflict</c>: both nodes of a pair had continued alone.</summary>
public sealed class ConflictTests
{
    private static readonly Generation Won = new(1, new NodeId("n2"), new Incarnation(7));

    private static readonly ClusterState Alone = ClusterState.Empty with
    {
        Pair = new PairState(Won, IsSolo: true, IsTold: true, LogIndex.None),
    };

    [Fact]
    public void Apply_TheLostHistory_IsKeptOnceAndOutlivesASnapshot()
    {
        var conflict = new QuorumConflict(new NodeId("n1"), 1, new Incarnation(9));
        var told = Apply(Alone, 1, conflict);
        Assert.True(told.Events[0].IsEffective);
        Assert.Equal(
            new Generation(1, new NodeId("n1"), new Incarnation(9)),
            StateSnapshot.Decode(StateSnapshot.Encode(told.State)).Pair!.Lost
        );
        Assert.False(Apply(told.State, 2, conflict).Events[0].IsEffective);
    }

    /// <summary>Only a generation with the same number began in parallel, and only a smaller generation has
    /// lost.</summary>
    [Theory]
    [InlineData("n1", 2)]
    [InlineData("n3", 1)]
    public void Apply_NoHistoryThatLost_ChangesNothing(string node, long number) =>
        Assert.False(
            Apply(Alone, 1, new QuorumConflict(new NodeId(node), number, new Incarnation(9))).Events[0].IsEffective
        );

    /// <summary>n2 was alone in generation 3, which continued generation 2 of n1, and has accepted two losses
    /// since.</summary>
    [Theory]
    [InlineData("n1", 2, false)]
    [InlineData("n1", 3, true)]
    [InlineData("n1", 4, true)]
    [InlineData("n2", 4, false)]
    public void Apply_AfterAcceptedLosses_EachHistoryBesideTheOwnOneHasLost(string node, long number, bool hasLost)
    {
        var alone = Pairs.Begin(ClusterState.Empty with { Level = FeatureLevel.Fourth }, Won with { Number = 3 });
        var renewed = StateSnapshot.Decode(
            StateSnapshot.Encode(Pairs.Renew(Pairs.Renew(alone, Won with { Number = 4 }), Won with { Number = 5 }))
        );

        Assert.Equal(
            hasLost,
            Apply(renewed, 4, new QuorumConflict(new NodeId(node), number, new Incarnation(9))).Events[0].IsEffective
        );
    }

    private static Applied Apply(ClusterState state, long index, ClusterEvent happened) =>
        Transition.Apply(
            state,
            new LogIndex(index),
            new EventBatch(DateTimeOffset.UnixEpoch, "node:n2", [new ReasonedEvent(happened, "both had gone on alone")])
        );
}
