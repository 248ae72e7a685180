using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Replicas.Drbd;

/// <summary>What a node tells the leader after each look at one DRBD resource (docs/internals/drbd.md).</summary>
public sealed class DiskWatch(NodeId self, string disk)
{
    /// <summary>Periodic looks after which the handler counts as dead. It answers within a second if there is a
    /// leader.</summary>
    private const int HandlerLooks = 10;

    /// <summary>Looks in a row without an answer after which the former answer no longer counts.</summary>
    private const int SilentLooks = 2;

    private int _frozenFor;
    private int _silentFor;

    /// <summary>The resource was down, and has had neither a disk nor a peer since.</summary>
    private bool _isComingUp;

    /// <summary>Version of the log at the first look that found the writes frozen.</summary>
    private LogIndex _frozenAt;

    /// <summary>The newest complete answer of DRBD; null: the resource is not up.</summary>
    public DrbdState? Seen { get; private set; }

    /// <summary>Why no node may use the copy on this host, as a clause; null: it may be used.</summary>
    public string? Fault { get; private set; }

    /// <summary>The handler is dead, and the log lets the frozen writes continue.</summary>
    public bool MayThaw { get; private set; }

    /// <param name="state">Read before the look: what DRBD says must be newer than the entry that it ends.</param>
    /// <param name="id">The file system on the disk.</param>
    /// <param name="isLeading">This node leads the log. Any other leader hears the owner itself.</param>
    /// <param name="isDue">False: an event of DRBD has caused this look, so no time may have passed since the last
    /// one.</param>
    public ImmutableArray<ReportDisk> See(
        ClusterState state,
        SlotId id,
        DrbdState? seen,
        bool isLeading,
        bool isDue = true
    )
    {
        MayThaw = false;
        var slot = state.Slots.GetValueOrDefault(id);
        ImmutableArray<NodeDefinition> others =
            state.Definition is { } definition && Topology.Of(definition).SlotOf(id) is { } topology
                ? [.. topology.Candidates.Select(c => definition.Nodes[c]).Where(n => n.Id != self)]
                : [];
        _silentFor = seen == DrbdState.Silent ? _silentFor + 1 : 0;
        if (seen is not { Disk: "" })
            Seen = seen;
        Fault =
            _silentFor >= SilentLooks
                ? $"DRBD does not answer about {disk}; see what the kernel says: dmesg"
                : CopyFault.Of(disk, Seen, slot?.IsPlacedOn(self) == true, isLast: others.All(IsOut));
        // While DRBD is busy, it may name the resource without its disk. The former look is older than the log, so it
        // proves nothing.
        if (seen is { Disk: "" })
            return [];
        _isComingUp = seen is null || (_isComingUp && seen is { Disk: "Diskless", IsConnected: false });
        if (seen is not { IsFrozen: true } || slot?.IsPlacedOn(self) != true)
            _frozenFor = 0;
        else if (_frozenFor == 0)
            (_frozenFor, _frozenAt) = (1, state.Version);
        else if (isDue)
            _frozenFor++;
        if (_frozenFor > 0 && others.IsEmpty)
            Fault = CopyFault.WithoutPeer(disk);
        if (seen is null || slot is null)
            return [];
        var look = new OwnDisk(slot, state.Disks.GetValueOrDefault(disk) ?? new DiskState(disk), seen, others);
        if (slot.Owner != self)
            return
            [
                .. Current(look),
                .. isLeading ? Lost(look) : [],
                .. state.Level >= FeatureLevel.Fourth ? BesideOwner(look) : [],
            ];
        return [.. Thaw(look), .. seen.IsPrimary ? Current(look) : [], .. Behind(look, state.Level)];

        // An owner goes on saying that it is StandAlone: nothing keeps it from what it has.
        bool IsOut(NodeDefinition other) =>
            state.Nodes.GetValueOrDefault(other.Id)?.Status == NodeStatus.Down
            || (slot?.IsPlaced == false && state.Disks.GetValueOrDefault(disk)?.Outdated.ContainsKey(other.Id) == true);
    }

    /// <summary>A host knows whether its peer has what it has written alone. It does not know the reverse, because DRBD
    /// notices a lost connection late.</summary>
    private IEnumerable<ReportDisk> Current(OwnDisk look)
    {
        var (known, seen) = (look.Known, look.Seen);
        var isWriter = look.Slot.Owner == self && seen.IsPrimary;
        // An owner from before a doubt may have been replaced in another history.
        if (
            isWriter
            && seen.Disk == DrbdState.UpToDate
            && look.Slot.Token > known.DoubtAt
            && known.IsSeenOutdated(self)
        )
            yield return Report(look, DiskNews.Current, self, known.Outdated[self]);
        // Without a disk of its own, DRBD has not compared the copies. With more than two, a third host may have
        // written.
        if (seen.Disk is not (DrbdState.UpToDate or DrbdState.Inconsistent) || !(isWriter || look.Others.Length == 1))
            yield break;
        foreach (var node in look.Others)
        {
            if (known.Outdated.TryGetValue(node.Id, out var at) && PeerOf(seen, node) is { IsCurrent: true })
                yield return Report(look, DiskNews.Current, node.Id, at);
        }
    }

    /// <summary>DRBD calls no handler when a disk detaches, or when a secondary stops in order.</summary>
    private IEnumerable<ReportDisk> Behind(OwnDisk look, int level)
    {
        var (known, seen, token) = (look.Known, look.Seen, look.Slot.Token);
        var isNew = level >= FeatureLevel.Fourth;
        if (isNew && !_isComingUp && DrbdState.MissesWrites(seen.Disk) && !known.IsSeenOutdated(self))
            yield return Report(look, DiskNews.Behind, self, token);
        var writesAlone = seen is { IsPrimary: true, IsFrozen: false, Disk: DrbdState.UpToDate };
        foreach (var node in look.Others)
        {
            if (
                !known.Outdated.ContainsKey(node.Id)
                && PeerOf(seen, node) is { } peer
                && (DrbdState.MissesWrites(peer.Disk) || (writesAlone && !peer.IsConnected))
            )
                yield return Report(look, isNew ? DiskNews.Behind : DiskNews.Outdated, node.Id, token);
        }
    }

    /// <summary>The owner reports the same, unless its daemon or its look at DRBD is late.</summary>
    private ImmutableArray<ReportDisk> BesideOwner(OwnDisk look) =>
        look is { Slot.Phase: SlotPhase.Started, Seen.IsConnected: true }
        && DrbdState.MissesWrites(look.Seen.Disk)
        && !look.Known.Outdated.ContainsKey(self)
            ? [Report(look, DiskNews.Behind, self, look.Slot.Token)]
            : [];

    /// <summary>The kernel calls its handler once. If that was killed, the writes would stay frozen. Only an entry from
    /// after the freeze counts: this node may have ended an earlier one without having read of that.</summary>
    private ImmutableArray<ReportDisk> Thaw(OwnDisk look)
    {
        if (_frozenFor < HandlerLooks || look.Others is not [var peer] || look.Known.Outdated.ContainsKey(self))
            return [];
        MayThaw = look.Known.Outdated.GetValueOrDefault(peer.Id) > _frozenAt;
        return MayThaw ? [] : [Report(look, DiskNews.Outdated, peer.Id, look.Slot.Token)];
    }

    /// <summary>DRBD has lost the owner.</summary>
    private ImmutableArray<ReportDisk> Lost(OwnDisk look) =>
        look
            is {
                Seen: { IsWhole: true, Peers: [{ Connection: "Connecting" or "Unconnected" }] },
                Slot: { IsPlaced: true, Owner: { } owner }
            }
            ? [Report(look, DiskNews.Lost, owner, look.Slot.Token)]
            : [];

    private ReportDisk Report(OwnDisk look, DiskNews news, NodeId node, LogIndex at) =>
        new(news, disk, node, look.Slot.Id, at);

    private static DrbdPeer? PeerOf(DrbdState seen, NodeDefinition node) =>
        seen.Peers is [var only]
            ? only
            : seen
                .Peers.Where(p => DrbdFile.AreSameHost(p.Name, node.Hostname))
                .Select(p => (DrbdPeer?)p)
                .FirstOrDefault();

    /// <param name="Others">The other nodes that are listed for the file system.</param>
    private sealed record OwnDisk(
        SlotState Slot,
        DiskState Known,
        DrbdState Seen,
        ImmutableArray<NodeDefinition> Others
    );
}
