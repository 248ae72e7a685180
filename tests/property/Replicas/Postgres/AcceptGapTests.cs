using System.Text.Json;
using Drcm.Node.Loop;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

public sealed class AcceptGapTests
{
    [Theory]
    [InlineData(ControlProtocol.ResourceMove)]
    [InlineData(ControlProtocol.ResourceMoveUntil)]
    [InlineData(ControlProtocol.NodeStandby)]
    [InlineData(ControlProtocol.NodeStandbyUntil)]
    public void Read_RequestFromAnotherNode_AcceptsAGapOnlyIfTheOperatorDoes(string name)
    {
        Assert.All((bool[])[false, true], accepts =>
        {
            var sent = JsonSerializer.Serialize(
                new WireRequest(
                    ControlProtocol.Version,
                    name,
                    Node: "n2",
                    Resource: "ip:shop@n1",
                    Until: DateTimeOffset.UnixEpoch,
                    AcceptsGap: accepts
                ),
                ControlJson.Default.WireRequest
            );

            var (command, _) = OperatorCommands.Read(
                "operator:ann",
                JsonSerializer.Deserialize(sent, ControlJson.Default.ControlRequest)!
            );

            Assert.Equal(accepts, Assert.IsAssignableFrom<MovingCommand>(command).AcceptsGap);
        });
    }
}
