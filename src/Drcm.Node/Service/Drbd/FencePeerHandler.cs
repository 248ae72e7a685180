using Drcm.Node.Loop;
using Drcm.Node.Replicas.Drbd;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Drbd;

/// <summary>Answers the <c>fence-peer</c> handler of DRBD: may this host use a disk without its peer? Only the log can
/// say so (docs/drbd.md).</summary>
internal sealed class FencePeerHandler(NodeId self, NodeLoop loop, CommandForwarder commands, DiskMonitor monitor)
{
    /// <returns>Committed: the log has an entry about the peer's copy. <see cref="RefusalCode.CannotRun"/>: this host
    /// may not become primary. Anything else: ask again.</returns>
    public async Task<CommandAnswer> RunAsync(DiskFenceRequest request, CancellationToken cancellationToken)
    {
        if (request is not { Disk: { } disk, PeerHost: { } host })
            return CommandAnswer.Refused(RefusalCode.Invalid, "there is no resource with its peer in the request");
        var state = loop.State;
        if (Owned(state, disk) is not { } slot)
        {
            // Frozen writes may continue if this node gets the file system back. A host that only wants to become
            // primary is told at once.
            return CommandAnswer.Refused(
                monitor.WasPrimary(disk) ? RefusalCode.NotYet : RefusalCode.CannotRun,
                $"the file system on {disk} does not belong on {self} now; drcm resource move moves it"
            );
        }
        // DRBD 8.4 does not connect while a promotion waits for its handler, and only a connection makes this copy
        // current.
        if (!monitor.WasPrimary(disk) && state.Disks.GetValueOrDefault(disk)?.Outdated.ContainsKey(self) == true)
            return CommandAnswer.Refused(
                RefusalCode.CannotRun,
                $"the copy of {disk} on {self} may lack writes; see drcm status"
            );
        if (PeerOf(state, slot.Id, host) is not { } peer)
            return CommandAnswer.Refused(
                RefusalCode.NotYet,
                $"{host}, the peer of {disk}, is no node that is listed for {slot.Id}"
            );
        var report = new ReportDisk(DiskNews.Outdated, disk, peer, slot.Id, slot.Token);
        return await commands.RunAsync($"node:{self}", new DiskReportRequest(report), cancellationToken)
            ?? CommandAnswer.Refused(RefusalCode.NotYet, "there is no leader: no majority of the voters is connected");
    }

    /// <summary>The file system on the disk, if this node owns it. It still does while it unmounts it.</summary>
    private SlotState? Owned(ClusterState state, string disk) =>
        state.Slots.Values.FirstOrDefault(s =>
            s.Owner == self
            && s.Phase is SlotPhase.Assigned or SlotPhase.Started or SlotPhase.Revoked or SlotPhase.Unknown
            && FilesystemDefinition.DiskIn(s.HeldIdentity) == disk
        );

    private NodeId? PeerOf(ClusterState state, SlotId slot, string host)
    {
        if (
            state.Definition is not { } definition
            || !Topology.Of(definition).Slots.TryGetValue(slot, out var topology)
        )
            return null;
        NodeDefinition[] others = [.. topology.Candidates.Select(c => definition.Nodes[c]).Where(n => n.Id != self)];
        return others is [var only] ? only.Id : others.FirstOrDefault(n => DrbdFile.AreSameHost(n.Hostname, host))?.Id;
    }
}
