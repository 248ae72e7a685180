using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

/// <summary>n1 is being promoted. As in PostgreSQL, the end of its WAL shows only what it has replayed.</summary>
public sealed class BacklogTests
{
    private const long Received = 3 * ReplicaReport.BacklogBytes;

    private static readonly NodeId N1 = new("n1");

    private static readonly DatabaseState Shop = new("shop")
    {
        Promotions = [new Promotion(new LogIndex(5), N1, "n1.1", new WalEnd(1, Received))],
    };

    [Theory]
    [InlineData(1, "n1 has a backlog of WAL to replay before it can be the primary of postgres:shop")]
    [InlineData(Received - 1, null)]
    public void WhyNoPrimary_PromotionWaitsForTheReplay_NamesALongBacklog(long replayed, string? expected)
    {
        var report = new ReplicaReport("shop", "n1.1", ReplicaRole.Promoting, new WalEnd(1, replayed))
        {
            Entry = Shop.Last.At,
            Used = Shop.Last.At,
            Replayed = replayed,
        };
        var view = new DatabaseView { Copies = [new(N1, report)], Up = [N1] };

        Assert.Equal(expected, WhyNoPrimary.Of(Shop, view));
    }

    [Fact]
    public void After_ForecastMovesTheEndOfAReplicasWal_KeepsItsBacklog()
    {
        var report = new ReplicaReport("shop", "n2.1", ReplicaRole.Standby, new WalEnd(1, 100)) { Replayed = 90 };

        var after = PredictedReplica.After(report, Shop, new NodeId("n2"));

        Assert.Equal((new WalEnd(2, Received), 10), (after.End, after.Unreplayed));
    }
}
