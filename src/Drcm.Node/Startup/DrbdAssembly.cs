using Drcm.Node.Host.Scripts;
using Drcm.Node.Loop;
using Drcm.Node.Replicas.Drbd;
using Drcm.Node.Service.Control;
using Drcm.Node.Service.Drbd;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Startup;

/// <summary>Connects DRBD with the log, the other nodes and the control socket.</summary>
internal static class DrbdAssembly
{
    /// <returns>What follows DRBD until it is cancelled.</returns>
    public static Func<CancellationToken, Task> Assemble(ControlAssembly node, DataSafety safety, Func<bool> isLeading)
    {
        var (self, loop, commands) = (node.Identity.Id, node.Loop, node.Commands);
        var drbd = new DrbdPrograms(self, new ScriptRunner());
        var disks = new DiskMonitor(self, drbd)
        {
            State = () => loop.State,
            IsLeading = isLeading,
            Tell = (report, stop) => commands.RunAsync($"node:{self}", new DiskReportRequest(report), stop),
            Changed = (reports, unfit) => loop.Notice((host, _) => host.DisksSeen(reports, unfit)),
        };
        var fence = new FencePeerHandler(self, loop, commands, disks);
        var loss = new AcceptLossHandler(node.Peers, loop, commands, new OutdatedMark(self, drbd, disks));
        var init = new DiskInitHandler(node.Peers, new DiskInit(node.Identity.Self, drbd, disks, safety));
        var routes = node.Routes;
        routes.AddCommand<DiskFenceRequest>(async (_, request, stop) => await fence.RunAsync(request, stop));
        routes.AddCommand<DiskAcceptLossRequest>((call, request, stop) => loss.RunAsync(call.Actor, request, stop));
        routes.Add<DiskInitRequest>(
            async (call, request, stop) =>
                request is { Node: { } name, Order: { } order }
                    ? new(Disk: await init.AskAsync(name, order with { By = call.Actor }, stop))
                    : ControlAnswer.Refused(
                        "the request has no node or no order",
                        "use drcm drbd init",
                        ControlRoutes.Usage
                    )
        );
        return disks.RunAsync;
    }
}
