using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Replicas.Drbd;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Drbd;

/// <summary>The daemon's part of a DRBD resource, as <c>DiskMonitor</c> and <c>FencePeerHandler</c> have it. The real
/// <see cref="DiskWatch"/> decides what it reports.</summary>
internal sealed class WorldDiskDaemon(World world, WorldVolume volume)
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>The handler asks again after a refusal, or later if it gets no answer.</summary>
    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(2);

    private static readonly string Name = DiskSource.NameOf(DiskCluster.Disk);

    private DiskWatch _watch = new(volume.Host.Id, DiskCluster.Disk);
    private long _life;
    private TimeSpan _lookAt;
    private TimeSpan _askAt;
    private (long Id, int Connection) _asked;
    private int _killedAt = -1;
    private (DiskReport? Report, string? Fault) _told;

    /// <summary>What DRBD has reported with its newest event.</summary>
    private (string? Role, string? Disk, bool? IsFrozen, DrbdPeer? Peer) _announced;

    /// <summary>Until this time, DRBD names the resource without its disk.</summary>
    public TimeSpan BusyUntil { get; set; }

    /// <summary>The daemon can look at DRBD, has read the log, and reaches a leader that commits at once.</summary>
    public bool CanReport =>
        Leader is not null
        && world.Now >= BusyUntil
        && world.Now >= Host.Log.SlowUntil
        && Host.Applied == Host.Log.Count;

    private WorldHost Host => volume.Host;

    private WorldHost? Leader =>
        Host.IsTakingPart
        && Host.Log.Leader is { } id
        && world.Hosts[id] is { IsTakingPart: true } leader
        && leader.Log == Host.Log
        && (
            leader == Host
            || (leader.Key == Host.Key && !world.Network.IsCut(Host.Id, id) && !world.Network.IsCut(id, Host.Id))
        )
            ? leader
            : null;

    /// <summary>The kernel calls its handler once for each loss of the peer.</summary>
    public void KillHandler()
    {
        if (volume.NeedsHandler && volume.Kernel.IsPrimary)
            _killedAt = volume.Kernel.Connection;
    }

    public void Answer(long commandId, CommandOutcome outcome)
    {
        if (commandId != _asked.Id)
            return;
        var isAwaited =
            Host.IsTakingPart
            && Host.Life == _life
            && _asked.Connection == volume.Kernel.Connection
            && _killedAt != _asked.Connection;
        if (isAwaited && outcome == CommandOutcome.Committed && volume.NeedsHandler)
            volume.Continue();
        (_asked, _askAt) = (default, world.Now + AskInterval);
    }

    public void Advance()
    {
        if (!Host.IsTakingPart)
            return;
        if (_life != Host.Life)
        {
            (_life, _watch, _lookAt, _asked) = (
                Host.Life,
                new DiskWatch(Host.Id, DiskCluster.Disk),
                world.Now,
                default
            );
            Show(null, fault: "");
        }
        var state = Host.Projection!;
        if (!state.Slots.TryGetValue(DiskCluster.Slot, out var slot))
            return;
        if (world.Now >= _askAt && volume.NeedsHandler && _killedAt != volume.Kernel.Connection)
            Fence(slot);
        var isDue = world.Now >= _lookAt;
        if (HasEvent() || isDue)
            Look(state, slot, isDue);
    }

    /// <summary>Every second daemon of a host hears no events, so that the periodic look is tried alone as
    /// well.</summary>
    private bool HasEvent()
    {
        if (_life % 2 == 0)
            return false;
        var (before, seen) = (_announced, volume.Seen);
        _announced = (seen?.Role, seen?.Disk, seen?.IsFrozen, seen?.Peers[0]);
        return _announced != before;
    }

    private void Fence(SlotState slot)
    {
        if (slot.Owner != Host.Id || slot.Phase == SlotPhase.Releasing || Leader is not { } leader)
            return;
        _asked = (
            leader.Forward(
                new ReportDisk(DiskNews.Outdated, DiskCluster.Disk, volume.Peer.Host.Id, slot.Id, slot.Token)
            ),
            volume.Kernel.Connection
        );
        _askAt = world.Now + AnswerLimit;
    }

    private void Look(ClusterState state, SlotState slot, bool isDue)
    {
        if (isDue)
            _lookAt = world.Now + PollInterval;
        var seen = volume.Seen;
        if (seen is not null && world.Now < BusyUntil)
            seen = world.Rules.UsesALookOnce ? seen with { Disk = "" } : _watch.Seen;
        var (news, isOwner) = (
            _watch.See(state, slot.Id, seen, Host.Log.Leader == Host.Id, isDue),
            slot.IsPlacedOn(Host.Id)
        );
        if (_watch.MayResumeWrites)
            volume.Continue();
        if (isOwner && isDue && _watch.Seen is not null && DiskCluster.RecordIn(state).GuardedFor != slot.Token)
            news = news.Add(new ReportDisk(DiskNews.Guarded, DiskCluster.Disk, Host.Id, slot.Id, slot.Token));
        Show(
            _watch.Seen is { } known ? known.ToReport(DiskCluster.Disk, default) with { IsGuarded = true } : null,
            _watch.Fault
        );
        if (news.IsEmpty || Leader is not { } leader)
            return;
        foreach (var report in news.Where(r => world.Rules.TellsOfDisk(Host.Id, r)))
        {
            if (report.News == DiskNews.Current)
                world.Drbd!.Writes.Vouch(report);
            leader.Forward(report);
        }
    }

    private void Show(DiskReport? report, string? fault)
    {
        if (fault is not "" && _told == (report, fault))
            return;
        _told = (report, fault);
        Host.SeeDisks(report is null ? [] : [report], fault is null ? [] : [new UnfitReport(Name, fault)]);
    }
}
