using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

/// <summary>Somebody has run n1 as a primary whose commits did not wait for n2. Now n2 has answered a
/// takeover.</summary>
public sealed class UnmanagedPrimaryTests
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");

    private static readonly DatabaseState Shop = new("shop")
    {
        Promotions = [new Promotion(new LogIndex(5), N1, "n1.1", new WalEnd(1, 1))],
        Successors = SyncList.Of(["n2.1"], 1),
        TakeoverAt = new LogIndex(9),
    };

    private static readonly ReplicaReport Replica = new("shop", "n2.1", ReplicaRole.Standby, new WalEnd(2, 10))
    {
        Entry = Shop.TakeoverAt,
        IsSilent = true,
    };

    private static readonly ReplicaReport Started = new("shop", "n1.1", ReplicaRole.Standby, new WalEnd(2, 20))
    {
        Entry = Shop.TakeoverAt,
        WasUnmanaged = true,
    };

    private static ReplicaReport Stray => Started with { Copy = "n1.2", End = new WalEnd(3, 20), IsStray = true };

    [Fact]
    public void Next_LastPrimaryHasNotAnswered_WaitsOnlyIfItWasUnmanaged()
    {
        Assert.Null(Promoted(Shop, Started));
        Assert.Equal(N2, Promoted(Shop, Started with { WasUnmanaged = false }));
    }

    [Fact]
    public void Next_LastPrimaryAnswers_PromotesIt() =>
        Assert.Equal(N1, Promoted(Shop, Started with { IsSilent = true }));

    [Fact]
    public void Next_LastPrimaryIsStray_WaitsForAnAcceptedLoss()
    {
        Assert.Null(Promoted(Shop, Stray));
        Assert.NotNull(AcceptedLoss.Of(Shop, ViewOf(Shop, Stray, Replica), N1, []).Accepted);
        Assert.NotNull(AcceptedLoss.Of(Shop, ViewOf(Shop, Stray, Replica), N2, []).Accepted);
        Assert.Equal(N2, Promoted(Shop with { IsLossAccepted = true }, Stray));
    }

    [Theory]
    [InlineData(false, "; to continue without them, on n2: drcm postgres accept-loss shop n2")]
    [InlineData(true, "")]
    public void WhyNoPrimary_LastPrimaryIsStray_NamesItFirst(bool hasReplicaFollowed, string alternative) =>
        Assert.Equal(
            "postgres:shop waits for your choice: PostgreSQL on n1 was made a primary by hand, so the replicas of "
                + "postgres:shop may lack acknowledged rows; n1 has left the history, and may have them, so look "
                + $"there first; to continue with its data: drcm postgres accept-loss shop n1{alternative}",
            WhyNoPrimary.Of(Shop, ViewOf(Shop, Stray, Replica with { IsStray = hasReplicaFollowed }))
        );

    private static NodeId? Promoted(DatabaseState database, ReplicaReport lastPrimary) =>
        (DatabaseDecider.Next(database, ViewOf(database, lastPrimary, Replica))?.Event as DatabasePromoted)?.Node;

    private static DatabaseView ViewOf(DatabaseState database, ReplicaReport lastPrimary, ReplicaReport replica) =>
        UnmanagedPrimary.Marked(
            database,
            new DatabaseView { Copies = [new(N2, replica), new(N1, lastPrimary)], Up = [N1, N2] }
        );
}
