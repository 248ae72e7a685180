using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

public sealed class LineageTests
{
    /// <summary>a began with timeline 4, and b took over from timeline 5.</summary>
    private static readonly ImmutableArray<Promotion> History =
    [
        new(new LogIndex(10), new NodeId("a"), "a", new WalEnd(4, long.MaxValue)),
        new(new LogIndex(20), new NodeId("b"), "b", new WalEnd(5, 900)),
    ];

    /// <summary>An operator has given up b's rows for a copy that was still on timeline 4.</summary>
    [Fact]
    public void Contains_TimelineWhoseNumberAGivenUpHistoryHasLeft_IsThatOfThePrimary()
    {
        var history = History.Add(new(new LogIndex(30), new NodeId("c"), "c", new WalEnd(4, 500)));

        Assert.True(Lineage.Contains(history, new WalEnd(5, 1000)));
        Assert.False(Lineage.Contains(history, new WalEnd(4, 501)));
    }

    [Theory]
    [InlineData(4, 3, true)]
    [InlineData(6, 5, true)]
    [InlineData(7, 6, false)]
    [InlineData(40, 39, false)]
    public void Explains_Timeline_OnlyIfAPromotionLeftItsParent(int timeline, int parent, bool expected) =>
        Assert.Equal(expected, Lineage.Explains(History, timeline, parent));

    [Theory]
    [InlineData("a", 10, 5, true)]
    [InlineData("b", 20, 6, true)]
    [InlineData("a", 10, 6, false)]
    [InlineData("c", 0, 6, false)]
    [InlineData("b", 20, 7, false)]
    public void HasPromoted_CopyThatWasAPrimary_OnlyOnTheTimelineOfItsOwnPromotion(
        string copy,
        long used,
        int timeline,
        bool expected
    ) => Assert.Equal(expected, Lineage.HasPromoted(History, copy, new LogIndex(used), timeline, timeline - 1));

    [Theory]
    [InlineData(9000, 9000, false)]
    [InlineData(8000, 8192, false)]
    [InlineData(8000, 9000, true)]
    [InlineData(8000, long.MaxValue, false)]
    public void IsEarly_TimelineBeginsBeforeTheReport_UnlessThatEndsWithinARecord(
        long fork,
        long reported,
        bool expected
    ) => Assert.Equal(expected, Lineage.IsEarly(new WalEnd(2, fork), new WalEnd(2, reported)));

    /// <summary>a has written timeline 5. Either it has continued from position 900, or b has.</summary>
    [Theory]
    [InlineData("a", 5, 901, true)]
    [InlineData("a", 5, 900, false)]
    [InlineData("a", 4, 901, false)]
    [InlineData("a", 6, 901, false)]
    [InlineData("b", 5, 901, false)]
    public void SetBackTo_CopyIsAheadOfAPromotion_OnlyIfItsWriterHasContinued(
        string next,
        int timeline,
        long position,
        bool expected
    )
    {
        var history = History.SetItem(1, History[1] with { Copy = next });

        Assert.Equal(expected ? history[1].From : null, Lineage.SetBackTo(history, new WalEnd(timeline, position)));
    }

    [Theory]
    [InlineData("zürich", "z_rich_")]
    [InlineData("a \"b\",c", "a__b__c_")]
    [InlineData("db-1.x", "db-1.x_")]
    public void PrefixFor_Node_HasOnlyWhatPostgresKeeps(string node, string expected) =>
        Assert.Equal(expected, ReplicaName.PrefixFor(new NodeId(node)));
}
