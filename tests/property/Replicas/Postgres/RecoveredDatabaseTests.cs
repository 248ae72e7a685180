using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

/// <summary>The log of the remaining node may be older than the rows that the lost primary has acknowledged.</summary>
public sealed class RecoveredDatabaseTests
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");

    private static readonly DatabaseState Before = new("shop")
    {
        Promotions = [new Promotion(new LogIndex(5), N1, "n1.1", new WalEnd(1, 1))],
        List = SyncList.Of(["n2.1"], 1),
        Successors = SyncList.Of(["n2.1"], 1),
    };

    private static DatabaseState Recovered =>
        DatabaseRecords.Recovered(
            ClusterState.Empty with
            {
                Databases = ClusterState.Empty.Databases.Add("shop", Before),
            }
        )["shop"];

    [Fact]
    public void Next_LastPrimaryIsLost_AcceptsTheLoss() =>
        Assert.Equal(
            new DatabaseLossAccepted("shop", new LogIndex(5), N2, "n2.1"),
            DatabaseDecider.Next(Recovered, ViewWith(isStray: false))?.Event
        );

    [Fact]
    public void Next_OnlyAStrayCopyIsLeft_WaitsForAnOperator()
    {
        Assert.Null(DatabaseDecider.Next(Recovered, ViewWith(isStray: true)));
        Assert.NotNull(AcceptedLoss.Of(Recovered, ViewWith(isStray: true), N2, []).Accepted);
    }

    [Fact]
    public void Remedy_AStrayCopyBesideAnother_NamesBoth()
    {
        var (view, n3) = (ViewWith(isStray: true), new NodeId("n3"));
        var older = new ReportedReplica(n3, new ReplicaReport("shop", "n3.1", ReplicaRole.Standby, new WalEnd(1, 5)));

        Assert.Equal(
            "; n2 has left the history, and may have them, so look there first; "
                + "to continue with its data: drcm postgres accept-loss shop n2; if n1 is lost for good, "
                + "n3 can continue without them: drcm postgres accept-loss shop n3",
            AcceptedLoss.Remedy(Recovered, view with { Copies = view.Copies.Add(older), Up = [N2, n3] })
        );
    }

    private static DatabaseView ViewWith(bool isStray) =>
        new()
        {
            Copies =
            [
                new ReportedReplica(
                    N2,
                    new ReplicaReport("shop", "n2.1", ReplicaRole.Standby, new WalEnd(2, 9)) { IsStray = isStray }
                ),
            ],
            Up = [N2],
            Lost = [N1],
            IsRestUp = true,
        };
}
