using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Disks;

/// <summary>A host with its copy, the DRBD of its kernel, and the part of drcmd that answers it. It acts late, or
/// never: the lease and the guard do not help here.</summary>
internal sealed class SimulatedDisk(DiskWorld world, int number)
{
    private int _applied = world.Log.Newest;
    private int _run = 1;
    private LogIndex _seenAt;
    private bool _wasCurrent;

    public NodeId Node { get; } = new($"n{number}");

    public SimulatedDisk Peer => world.Disks[2 - number];

    public DrbdKernel Kernel { get; } = new(() => world.HasLink, marksCopies: false);

    private ClusterState State => world.Log.At(Math.Min(_applied, world.Log.Newest));

    private bool IsOwner => DiskLog.SlotIn(State) is { IsPlaced: true } slot && slot.Owner == Node;

    public void Apply()
    {
        if (Kernel.IsUp && _applied < world.Log.Newest)
            _applied += 1 + world.Random.Below(world.Log.Newest - _applied);
    }

    public void CatchUp() => _applied = world.Log.Newest;

    /// <summary>DRBD notices that the connection is lost.</summary>
    public void Notice()
    {
        if (Kernel.Notice())
            world.Tell($"{Node} has lost its peer");
    }

    /// <summary>The handler: asks the leader to call the peer's copy outdated.</summary>
    public void Fence()
    {
        if (!Kernel.IsUp || Kernel.IsConnected || Kernel.IsAlone || !(Kernel.IsPrimary || IsOwner))
            return;
        if (
            !world.Rules.Waits
            || (!world.Rules.Former && !Kernel.IsPrimary)
            || (!world.Rules.Own && DiskLog.OutdatedAt(State, Peer.Node) != LogIndex.None)
        )
        {
            Kernel.IsAlone = true;
            return;
        }
        var (connection, command) = (
            Kernel.Connection,
            new ReportDisk(DiskNews.Outdated, DiskLog.Disk, Peer.Node, DiskLog.Slot, DiskLog.SlotIn(State).Token)
        );
        if (!IsOwner && world.Rules.Token)
            return;
        world.Send(() =>
        {
            if (!world.Rules.Token)
                world.Log.Force(Peer.Node);
            else if (world.Log.Ask(command).Length == 0)
                return;
            world.Tell($"log {world.Log.State.Version}: {Peer.Node} is outdated, by {Node}");
            world.Send(() => Kernel.IsAlone |= connection == Kernel.Connection && Kernel.IsUp && !Kernel.IsConnected);
        });
    }

    /// <summary><c>drbdadm primary</c>, and the mount.</summary>
    public void Promote()
    {
        if (!IsOwner || !Kernel.MayPromote)
            return;
        Kernel.IsPrimary = true;
        world.Promotions++;
        world.Tell($"{Node} is primary{(Kernel.IsConnected ? "" : " alone")}");
        if (Kernel.Lacks > 0)
            world.Violation = $"{Node} mounts a disk that lacks {Kernel.Lacks} acknowledged writes";
    }

    /// <summary>The unmount, and <c>drbdadm secondary</c>. Frozen writes prevent it.</summary>
    public void Demote()
    {
        if (!Kernel.IsUp || !Kernel.IsPrimary || IsOwner || Kernel.IsBlocked)
            return;
        Kernel.IsPrimary = false;
        world.Tell($"{Node} is secondary");
        var slot = DiskLog.SlotIn(State);
        if (slot.Owner == Node)
            world.Log.Append(new ResourceStopped(slot.Id, slot.Token, State.Nodes[Node].Incarnation));
    }

    /// <summary>Reports the stop of a slot that was revoked before this host had mounted it.</summary>
    public void ReportUnstarted()
    {
        if (!Kernel.IsPrimary && DiskLog.SlotIn(State) is { Phase: SlotPhase.Revoked } slot && slot.Owner == Node)
            world.Log.Append(new ResourceStopped(slot.Id, slot.Token, State.Nodes[Node].Incarnation));
    }

    public void Write()
    {
        if (Kernel.Source is null)
            return;
        if (Kernel.Lacks > 0)
            world.Violation = $"{Node} writes to a disk that lacks {Kernel.Lacks} acknowledged writes";
        Kernel.Write();
        world.Writes++;
    }

    public void Connect()
    {
        if (Kernel.Connect() == true)
            world.Tell($"connected{(Kernel.Lacks + Peer.Kernel.Lacks > 0 ? ", and synchronising" : "")}");
    }

    public void Synchronise() => Kernel.Synchronise();

    /// <summary>First half of <see cref="End"/>.</summary>
    public void Look()
    {
        if (world.Rules.Order)
            _seenAt = DiskLog.OutdatedAt(State, Peer.Node);
        else
            _wasCurrent = IsCurrent;
    }

    /// <summary>The owner reports that the peer has all writes again.</summary>
    public void End()
    {
        if (!IsOwner || !(world.Rules.Order ? IsCurrent : _wasCurrent))
            return;
        var at = world.Rules.Order ? _seenAt : DiskLog.OutdatedAt(State, Peer.Node);
        if (at == LogIndex.None)
            return;
        world.Send(() =>
        {
            var after = world.Rules.Index ? at : DiskLog.OutdatedAt(world.Log.State, Peer.Node);
            if (
                world.Log.Ask(new ReportDisk(DiskNews.Current, DiskLog.Disk, Peer.Node, DiskLog.Slot, after)).Length > 0
            )
                world.Tell($"log {world.Log.State.Version}: {Peer.Node} has all writes");
        });
    }

    private bool IsCurrent => Kernel is { IsUp: true, IsPrimary: true, IsConnected: true, IsSyncSource: false };

    public void Crash()
    {
        if (!Kernel.IsUp)
            return;
        Kernel.Crash();
        world.Tell($"{Node} loses its power");
    }

    public void Boot()
    {
        if (Kernel.IsUp)
            return;
        Kernel.IsUp = true;
        CatchUp();
        world.Log.Boot(Node, ++_run);
        world.Tell($"{Node} boots");
    }

    /// <summary>The voters give the node up, whatever it does.</summary>
    public void Bury()
    {
        if (world.Log.State.Nodes[Node].Status != NodeStatus.Up)
            return;
        world.Log.Bury(Node);
        world.Tell($"{Node} is declared down");
    }

    /// <summary>A node that was declared down returns, once it runs nothing exclusive.</summary>
    public void Return()
    {
        if (!Kernel.IsUp || Kernel.IsPrimary || world.Log.State.Nodes[Node].Status == NodeStatus.Up)
            return;
        CatchUp();
        world.Log.Append(new NodeUp(Node, new Incarnation(_run)));
    }

    /// <summary>DRBD freezes writes without the peer, which the log has to know before it frees the file
    /// system.</summary>
    public void Guard()
    {
        if (Kernel.IsUp && IsOwner)
            world.Log.Ask(
                new ReportDisk(DiskNews.Guarded, DiskLog.Disk, Node, DiskLog.Slot, DiskLog.SlotIn(State).Token)
            );
    }
}
