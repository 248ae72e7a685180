using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Replicas.Drbd;

/// <summary>Turns each poll of one DRBD resource into reports for the leader: which copies are current or outdated, and
/// whether the owner is lost. It also decides when frozen writes may continue (docs/internals/drbd.md).</summary>
/// <remarks>A copy is one node's DRBD disk. An entry of the cluster log marks it as outdated if it may lack
/// acknowledged writes. The owner is the node that is assigned the file system (the slot); the token is the log index
/// of that assignment. <c>DoubtAt</c> is the index at which all copies were marked because the log may lack entries, as
/// after a split brain. Writes are frozen while DRBD waits for its fence-peer handler.</remarks>
public sealed class DiskWatch(NodeId self, string disk)
{
    /// <summary>Periodic polls with frozen writes after which DRBD's fence-peer handler counts as dead. The handler
    /// answers within a second if there is a leader.</summary>
    private const int HandlerPolls = 10;

    /// <summary>Consecutive polls without an answer after which the former answer no longer counts.</summary>
    private const int SilentPolls = 2;

    private int _frozenPolls;
    private int _unansweredPolls;

    /// <summary>The resource was down, and has had neither a disk nor a peer since. Meanwhile the owner does not report
    /// that its diskless copy misses writes.</summary>
    private bool _isComingUp;

    /// <summary>Version of the log at the first poll that found the writes frozen.</summary>
    private LogIndex _frozenAt;

    /// <summary>The newest complete answer of DRBD; null: the resource is not up.</summary>
    public DrbdState? Seen { get; private set; }

    /// <summary>Why the copy on this host must not be used, as a clause; null: it may be used. <c>DiskMonitor</c>
    /// reports the node as unfit with this reason.</summary>
    public string? Fault { get; private set; }

    /// <summary>The fence-peer handler is dead, and the log has marked the peer as outdated since the freeze.
    /// <c>DiskMonitor</c> then resumes the frozen writes.</summary>
    public bool MayResumeWrites { get; private set; }

    /// <summary>Takes the result of one poll, and returns the reports for the leader.</summary>
    /// <param name="state">Read before the poll: DRBD's state must be newer than an outdated mark that it
    /// clears.</param>
    /// <param name="id">The file system on the disk.</param>
    /// <param name="isLeading">This node is the leader. Only then does it report a lost owner; any other leader has its
    /// own link to the owner.</param>
    /// <param name="isDue">False: an event of DRBD has caused this poll, so no time may have passed since the last
    /// one.</param>
    public ImmutableArray<ReportDisk> See(
        ClusterState state,
        SlotId id,
        DrbdState? seen,
        bool isLeading,
        bool isDue = true
    )
    {
        MayResumeWrites = false;
        var slot = state.Slots.GetValueOrDefault(id);
        ImmutableArray<NodeDefinition> others =
            state.Definition is { } definition && Topology.Of(definition).SlotOf(id) is { } topology
                ? [.. topology.Candidates.Select(c => definition.Nodes[c]).Where(n => n.Id != self)]
                : [];
        _unansweredPolls = seen == DrbdState.Silent ? _unansweredPolls + 1 : 0;
        if (seen is not { Disk: "" })
            Seen = seen;
        Fault =
            _unansweredPolls >= SilentPolls
                ? $"DRBD does not answer about {disk}; see what the kernel says: dmesg"
                : CopyFault.Of(disk, Seen, slot?.IsPlacedOn(self) == true, isLast: others.All(IsDownOrOutdated));
        // While DRBD is busy, it may name the resource without its disk. The former poll is older than the log, so it
        // proves nothing.
        if (seen is { Disk: "" })
            return [];
        _isComingUp = seen is null || (_isComingUp && seen is { Disk: "Diskless", IsConnected: false });
        if (seen is not { IsFrozen: true } || slot?.IsPlacedOn(self) != true)
            _frozenPolls = 0;
        else if (_frozenPolls == 0)
            (_frozenPolls, _frozenAt) = (1, state.Version);
        else if (isDue)
            _frozenPolls++;
        if (_frozenPolls > 0 && others.IsEmpty)
            Fault = CopyFault.WithoutPeer(disk);
        if (seen is null || slot is null)
            return [];
        var poll = new DiskPoll(slot, state.Disks.GetValueOrDefault(disk) ?? new DiskState(disk), seen, others);
        if (slot.Owner != self)
            return
            [
                .. ReportCurrentCopies(poll),
                .. isLeading ? ReportLostOwner(poll) : [],
                .. state.Level >= FeatureLevel.Fourth ? ReportLocalCopyBehind(poll) : [],
            ];
        return
        [
            .. ReplaceDeadHandler(poll),
            .. seen.IsPrimary ? ReportCurrentCopies(poll) : [],
            .. ReportCopiesBehind(poll, state.Level),
        ];

        // StandAlone is no fault if all other nodes are down or outdated. Outdated ones count only while the file
        // system has no owner: an owner still reports the fault, which does not take the file system from it.
        bool IsDownOrOutdated(NodeDefinition other) =>
            state.Nodes.GetValueOrDefault(other.Id)?.Status == NodeStatus.Down
            || (slot?.IsPlaced == false && state.Disks.GetValueOrDefault(disk)?.Outdated.ContainsKey(other.Id) == true);
    }

    /// <summary>Reports outdated copies that are up to date again. A host knows whether its peer has what it has
    /// written alone. It does not know the reverse, because DRBD notices a lost connection late.</summary>
    private IEnumerable<ReportDisk> ReportCurrentCopies(DiskPoll poll)
    {
        var (logged, seen) = (poll.Logged, poll.Seen);
        var isWritingOwner = poll.Slot.Owner == self && seen.IsPrimary;
        // An owner that was assigned before DoubtAt may have been replaced in entries that this log lacks.
        if (
            isWritingOwner
            && seen.Disk == DrbdState.UpToDate
            && poll.Slot.Token > logged.DoubtAt
            && logged.IsSeenOutdated(self)
        )
            yield return Report(poll, DiskNews.Current, self, logged.Outdated[self]);
        // Without a disk of its own, DRBD has not compared the copies. With more than two, a third host may have
        // written.
        if (
            seen.Disk is not (DrbdState.UpToDate or DrbdState.Inconsistent)
            || !(isWritingOwner || poll.Others.Length == 1)
        )
            yield break;
        foreach (var node in poll.Others)
        {
            if (logged.Outdated.TryGetValue(node.Id, out var at) && PeerOf(seen, node) is { IsCurrent: true })
                yield return Report(poll, DiskNews.Current, node.Id, at);
        }
    }

    /// <summary>On the owner: reports copies that miss writes. DRBD calls no handler when a disk detaches, or when a
    /// secondary stops in order.</summary>
    private IEnumerable<ReportDisk> ReportCopiesBehind(DiskPoll poll, int level)
    {
        var (logged, seen, token) = (poll.Logged, poll.Seen, poll.Slot.Token);
        var supportsBehindReports = level >= FeatureLevel.Fourth;
        if (supportsBehindReports && !_isComingUp && DrbdState.MissesWrites(seen.Disk) && !logged.IsSeenOutdated(self))
            yield return Report(poll, DiskNews.Behind, self, token);
        var writesAlone = seen is { IsPrimary: true, IsFrozen: false, Disk: DrbdState.UpToDate };
        foreach (var node in poll.Others)
        {
            if (
                !logged.Outdated.ContainsKey(node.Id)
                && PeerOf(seen, node) is { } peer
                && (DrbdState.MissesWrites(peer.Disk) || (writesAlone && !peer.IsConnected))
            )
                yield return Report(poll, supportsBehindReports ? DiskNews.Behind : DiskNews.Outdated, node.Id, token);
        }
    }

    /// <summary>On a secondary: reports that its own copy misses writes. The owner reports the same, unless its daemon
    /// or its poll is late.</summary>
    private ImmutableArray<ReportDisk> ReportLocalCopyBehind(DiskPoll poll) =>
        poll is { Slot.Phase: SlotPhase.Started, Seen.IsConnected: true }
        && DrbdState.MissesWrites(poll.Seen.Disk)
        && !poll.Logged.Outdated.ContainsKey(self)
            ? [Report(poll, DiskNews.Behind, self, poll.Slot.Token)]
            : [];

    /// <summary>Does the work of a dead handler: reports the peer as outdated, and then sets
    /// <see cref="MayResumeWrites"/>. The kernel calls its handler once. If that was killed, the writes would stay
    /// frozen. Only an entry from after the freeze counts: this node may have had an earlier mark cleared, in an entry
    /// that it has not applied yet.</summary>
    private ImmutableArray<ReportDisk> ReplaceDeadHandler(DiskPoll poll)
    {
        if (_frozenPolls < HandlerPolls || poll.Others is not [var peer] || poll.Logged.Outdated.ContainsKey(self))
            return [];
        MayResumeWrites = poll.Logged.Outdated.GetValueOrDefault(peer.Id) > _frozenAt;
        return MayResumeWrites ? [] : [Report(poll, DiskNews.Outdated, peer.Id, poll.Slot.Token)];
    }

    /// <summary>Reports that DRBD has lost its connection to the owner.</summary>
    private ImmutableArray<ReportDisk> ReportLostOwner(DiskPoll poll) =>
        poll
            is {
                Seen: { IsWhole: true, Peers: [{ Connection: "Connecting" or "Unconnected" }] },
                Slot: { IsPlaced: true, Owner: { } owner }
            }
            ? [Report(poll, DiskNews.Lost, owner, poll.Slot.Token)]
            : [];

    private ReportDisk Report(DiskPoll poll, DiskNews news, NodeId node, LogIndex at) =>
        new(news, disk, node, poll.Slot.Id, at);

    private static DrbdPeer? PeerOf(DrbdState seen, NodeDefinition node) =>
        seen.Peers is [var only]
            ? only
            : seen
                .Peers.Where(p => DrbdFile.AreSameHost(p.Name, node.Hostname))
                .Select(p => (DrbdPeer?)p)
                .FirstOrDefault();

    /// <summary>One poll: the disk according to the log (<c>Logged</c>) and to DRBD (<c>Seen</c>).</summary>
    /// <param name="Others">The other nodes that are listed for the file system.</param>
    private sealed record DiskPoll(
        SlotState Slot,
        DiskState Logged,
        DrbdState Seen,
        ImmutableArray<NodeDefinition> Others
    );
}
