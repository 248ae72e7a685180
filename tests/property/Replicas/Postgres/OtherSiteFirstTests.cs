using Drcm.Simulation.Cluster.SeveralSites;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

public sealed class OtherSiteFirstTests
{
    /// <summary>The primary n1 has the neighbour n3. At the other site, n2 is current and n4 lags.</summary>
    [Theory]
    [InlineData("n2 n3 n4", "n3", "n2 n4")]
    [InlineData("n3 n4", "n2 n4", "n3 n4")]
    [InlineData("n3 n4", "n3", "n3 n4")]
    [InlineData("n3 n4", "n4", "n4")]
    public void Among_AFarReplicaLags_CommitsDoNotBeginToWaitForItAlone(string ready, string present, string next)
    {
        var nodes = SiteStories.WithDatabase(5).Nodes;
        var view = new DatabaseView
        {
            Sites = new Sites(nodes),
            Copies =
            [
                .. nodes.Select(n => new ReportedReplica(
                    n.Id,
                    new("shop", n.Id.Value, ReplicaRole.Standby, new(1, n.Id.Value == "n4" ? 0 : 1 << 30))
                )),
            ],
        };

        Assert.Equal(
            next.Split(' '),
            OtherSiteFirst.Among(view, new("n1"), ready.Split(' '), SyncList.Of(present.Split(' '), 1))
        );
    }
}
