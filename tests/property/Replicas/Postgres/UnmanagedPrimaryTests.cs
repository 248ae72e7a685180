using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

/// <summary>Somebody has run n1 as a primary whose commits did not wait for n2.</summary>
public sealed class UnmanagedPrimaryTests
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");

    private static readonly DatabaseState Shop = new("shop")
    {
        Promotions = [new Promotion(new LogIndex(5), N1, "n1.1", new WalEnd(1, 1))],
        List = SyncList.Of(["n2.1"], 1),
        Successors = SyncList.Of(["n2.1"], 1),
    };

    private static readonly ReplicaReport Replica = new("shop", "n2.1", ReplicaRole.Standby, new WalEnd(2, 10));

    private static readonly ReplicaReport Started = new("shop", "n1.1", ReplicaRole.Down, new WalEnd(2, 20))
    {
        Entry = Shop.Last.At,
        Used = Shop.Last.At,
        WasUnmanaged = true,
    };

    private static DatabaseState Recorded => Shop with { List = SyncList.Nobody, Successors = SyncList.Nobody };

    private static ReplicaReport Stray => Started with { Copy = "n1.2", Used = LogIndex.None, IsStray = true };

    [Fact]
    public void Next_LastPrimaryWasUnmanaged_EmptiesTheListOnce()
    {
        var emptied = new DatabaseListChanged("shop", Shop.ListAt, SyncList.Nobody);

        Assert.Equal(emptied, UnmanagedPrimary.Next(Shop, ViewOf(Started, Replica))?.Event);
        Assert.Equal(emptied, UnmanagedPrimary.Next(Shop, ViewOf(Stray, Replica))?.Event);
        Assert.Null(UnmanagedPrimary.Next(Recorded, ViewOf(Started, Replica)));
    }

    [Fact]
    public void Next_LastPrimaryHasOnlyStopped_KeepsTheList() =>
        Assert.Null(UnmanagedPrimary.Next(Shop, ViewOf(Started with { WasUnmanaged = false }, Replica)));

    [Fact]
    public void Next_ReportIsFromBeforeThePromotion_KeepsTheList() =>
        Assert.Null(UnmanagedPrimary.Next(Shop, ViewOf(Started with { Used = new LogIndex(2) }, Replica)));

    [Theory]
    [InlineData(false, "; to continue without them, on n2: drcm postgres accept-loss shop n2")]
    [InlineData(true, "")]
    public void WhyNoPrimary_LastPrimaryIsStray_NamesItFirst(bool hasReplicaFollowed, string alternative) =>
        Assert.Equal(
            "postgres:shop waits for your choice: PostgreSQL on n1 was made a primary by hand, so the replicas of "
                + "postgres:shop may lack acknowledged rows; n1 has left the history, and may have them, so look "
                + $"there first; to continue with its data: drcm postgres accept-loss shop n1{alternative}",
            WhyNoPrimary.Of(Recorded, ViewOf(Stray, Replica with { IsStray = hasReplicaFollowed }))
        );

    /// <summary>It has lost WAL after its promotion, so it is not the one that has the newest rows.</summary>
    [Fact]
    public void WhyNoPrimary_LastPrimaryHasOtherData_AdvisesToStartTheOthersFirst() =>
        Assert.StartsWith(
            "postgres:shop waits for your choice: n1 has other data than at its promotion, so no copy is proven to "
                + "have all acknowledged rows; first start the nodes that are down",
            WhyNoPrimary.Of(
                Recorded,
                ViewOf(Stray with { WasUnmanaged = false, IsStray = false }, Replica) with
                {
                    Up = [N1],
                    IsRestUp = false,
                }
            ),
            StringComparison.Ordinal
        );

    [Fact]
    public void WhyNoPrimary_AllCopiesAreStray_WaitsForNoNode() =>
        Assert.StartsWith(
            "postgres:shop waits for your choice: no copy is proven",
            WhyNoPrimary.Of(
                Shop,
                ViewOf(Stray with { WasUnmanaged = false }, Replica with { Copy = "n2.2", IsStray = true })
            ),
            StringComparison.Ordinal
        );

    private static DatabaseView ViewOf(ReplicaReport lastPrimary, ReplicaReport replica) =>
        new()
        {
            Copies = [new(N2, replica), new(N1, lastPrimary)],
            Up = [N1, N2],
            IsRestUp = true,
        };
}
