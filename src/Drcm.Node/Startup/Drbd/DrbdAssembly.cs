using Drcm.Node.Host.Scripts;
using Drcm.Node.Loop;
using Drcm.Node.Replicas.Drbd;
using Drcm.Node.Service.Control;
using Drcm.Node.Service.Drbd;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Startup.Drbd;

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
            Tell = (report, stop) => commands.RunAsync($"node:{self}", DiskReports.Request(report), stop),
            Changed = (reports, unfit) => loop.Notice((host, _) => host.DisksSeen(reports, unfit)),
        };
        var fence = new FencePeerHandler(self, loop, commands, disks);
        var loss = new AcceptLossHandler(node.Peers, loop, commands, new OutdatedMark(self, drbd, disks));
        var init = new DiskInitHandler(node.Peers, new DiskInit(node.Identity.Self, drbd, disks, safety));
        var routes = node.Routes;
        routes.AddCommand(ControlProtocol.DiskFence, async (call, stop) => await fence.RunAsync(call.Request, stop));
        routes.AddCommand(
            ControlProtocol.DiskAcceptLoss, (call, stop) => loss.RunAsync(call.Actor, call.Request, stop));
        routes.Add(ControlProtocol.DiskInit, async (call, stop) => call.Request is { Node: { } name, Disk: { } order }
            ? new(Disk: await init.AskAsync(name, order with { By = call.Actor }, stop))
            : ControlAnswer.Refused("the request has no node or no order", "use drcm drbd init", ControlRoutes.Usage));
        return disks.RunAsync;
    }
}
