using Drcm.Node.Loop;
using Drcm.Node.Service.SetAside;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Startup;

/// <summary>Connects what this node has set aside with the log and the control socket.</summary>
internal static class SetAsideAssembly
{
    public static SetAsideKeeper Keeper(NodeId self, DataSafety safety, NodeLoop loop, CommandForwarder commands) =>
        new(
            self,
            safety,
            () => loop.State,
            async (report, stop) =>
            {
                var request = new DataReportRequest(self.Value, report);
                return (await commands.RunAsync($"node:{self}", request, stop))?.Outcome == CommandOutcome.Committed;
            },
            TimeProvider.System
        );

    public static void AddRemoval(ControlAssembly node, SetAsideKeeper keeper)
    {
        var handler = new RemovalHandler(node.Identity.Id, node.Peers, keeper);
        node.Routes.AddCommand<AsideRemoveRequest>(
            (call, request, stop) => handler.RunAsync(call.Actor, request, stop)
        );
    }
}
