using Drcm.Consensus.Membership;
using Drcm.Node.Loop;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;

namespace Drcm.Node.Startup;

/// <summary>Connects the check of requests between nodes with the log and the node loop.</summary>
internal static class DoorAssembly
{
    public static void Assemble(NodeIdentity identity, ClusterLog log, NodeLoop loop, RemovedHosts removed)
    {
        var applied = AppliedConfiguration.Read(identity.Local.SpoolDir);
        var stored = applied?.Places ?? identity.Definition;
        var door = new PeerDoor(identity.Id, stored, applied?.Index ?? LogIndex.None, removed);
        log.Door.Check = (kind, request) =>
            door.Check(
                kind,
                request,
                new DoorView(loop.State, loop.IsUpToDate, loop.GenerationNumber, log.NewestMembers.Select(m => m.Name))
            );
        // A daemon that still reads old entries does not know what the configuration says about it.
        log.MayReturn = () =>
            !loop.IsRemoved
            && (!loop.IsUpToDate || loop.State.Definition?.Nodes.Any(n => n.Id == identity.Id && n.IsVoter) != false);
        log.Door.Refused = refusal =>
        {
            if (door.IsNews(refusal, loop.GenerationNumber))
                loop.HearRemoval(refusal.Generation, new LogIndex(refusal.RemovedAt));
        };
    }
}
