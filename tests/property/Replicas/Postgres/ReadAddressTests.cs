using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

public sealed class ReadAddressTests
{
    private const string Text = """
        [CM_SERVER]
        [CM_POSTGRES]
        shop, 17/main
        [CM_CHECKS]
        reader, standby shop 10
        [CM_NODE]
        nodename = n1
        hostname = h1
        keep_alive_ip = 192.0.2.1
        node_postgres = shop
        """;

    [Theory]
    [InlineData("n1", 0)]
    [InlineData("n2", 1)]
    public void Of_StandbyCheckIsBad_IsAFindingExceptOnThePrimary(string primary, int findings)
    {
        var (node, definition) = (new NodeId("n1"), CmConfigReader.Read(Text).Definition!);
        var batch = new EventBatch(
            default,
            "node:n1",
            [new ReasonedEvent(new ClusterConfigured(CanonicalText.Render(definition)), "first")]
        );
        var state = Transition
            .Apply(ClusterState.Empty with { Level = FeatureLevel.Newest }, new LogIndex(1), batch)
            .State;
        state = state.With(
            state.Nodes[node] with
            {
                Status = NodeStatus.Up,
                Unfit = Unfitness.None.Add("check:reader", new Unfitness("no replica", default)),
            }
        ) with
        {
            Databases = state.Databases.Add(
                "shop",
                new DatabaseState("shop")
                {
                    Promotions = [new Promotion(new LogIndex(2), new NodeId(primary), "copy", default)],
                }
            ),
        };

        Assert.Equal(findings, UnfitNode.Of(state).Length);
    }
}
