using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Meters;
using Drcm.StateMachine.Leases.Solo;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Nodes;

/// <content>What a node knows, for the daemon, status and metrics.</content>
public partial class NodeCore
{
    /// <summary>Until when this incarnation may act on its own lease; null: no lease.</summary>
    public TimeSpan? LeaseEnd => _pair.LeaseEnd;

    /// <summary>S, as it applies to <see cref="LeaseEnd"/>.</summary>
    public TimeSpan StopBudget => _lease.View.Timing.StopBudget;

    /// <summary>This node leads the log, and its projection is complete.</summary>
    public bool IsLeading => _leader.IsLeading;

    /// <inheritdoc cref="OwnConfiguration.IsRemoved"/>
    public bool IsRemoved => _file.IsRemoved(State);

    /// <summary>Whether a recovered cluster refuses this node's spool.</summary>
    public bool IsDiscarded { get; private set; }

    /// <inheritdoc cref="OwnConfiguration.IsUpToDate"/>
    public bool IsUpToDate => _file.IsUpToDate(State);

    public Generation Generation => _lease.View.Generation;

    /// <summary>Lost and remaining nodes, and whether an operator may let the rest continue.</summary>
    public RecoveryOutlook RecoveryAt(TimeSpan now) => _recovery.OutlookAt(now, State, IsRemoved);

    /// <summary>The other node of a pair in which either node may continue alone; null: there is no such
    /// pair.</summary>
    public NodeId? Peer => _pair.Peer;

    /// <summary>Floating addresses that the other node of the pair holds according to the log.</summary>
    public IEnumerable<string> HeldByPeer => Peer is { } peer ? Pairs.AddressesHeldBy(State, peer) : [];

    /// <summary>Floating addresses that must not answer before this node begins alone (T8).</summary>
    public virtual IEnumerable<string> AddressesToAsk =>
        _pair.BootsAlone && !_reconciler.HoldsExclusive
            ? State.Definition!.Resources.OfType<IpAddressDefinition>().SelectMany(ip => ip.NormalAddresses)
            : [];

    /// <summary>The timeout of a sample of the arbitrator and the other node: a tenth of D.</summary>
    public TimeSpan SampleInterval => _pair.SampleInterval;

    /// <summary>As <see cref="PairCore.LastWord"/>; null as well while this node changes generations.</summary>
    public AnswerMessage? LastWord => _generations.IsBeginning ? null : _pair.LastWord;

    /// <summary>Why this node may start nothing although it has a <see cref="Peer"/>: a clause for people, with the
    /// remedy. Null: it may, or it has no peer.</summary>
    public string? WhyNotAlone(TimeSpan now) =>
        Peer is not { } peer || (_pair.MayStart(now) && !(IsPeerJoining && _lease.LeaderHint is null)) ? null
        : _pair.Obstacle == SoloObstacle.Heard && WhyNoSharedLog(now, peer) is { } lost ? lost
        : SoloObstacles.Words(
            _pair.Source == LeaseSource.Majority ? SoloObstacle.NotArmed : ObstacleAt(now),
            peer,
            State.Definition!.ArbitratorWords,
            _pair.RowNeeded
        );

    /// <summary>Which node of the pair has lost its spool, as a clause with the remedy; null: both have the spools that
    /// the log knows.</summary>
    private string? WhyNoSharedLog(TimeSpan now, NodeId peer)
    {
        var reports = _lease.HeardReports(now);
        return HasNewSpool(peer) ? SoloObstacles.LostSpool(peer, _options.Self)
            : HasNewSpool(_options.Self) ? SoloObstacles.LostSpool(_options.Self, peer)
            : null;

        bool HasNewSpool(NodeId node) =>
            reports.GetValueOrDefault(node)?.Report.Identity is [_, ..] spool
            && State.Nodes.GetValueOrDefault(node)?.Identity is [_, ..] known
            && spool != known;
    }

    /// <summary>The input of the decisions on this node: complete on the leader, elsewhere only the received
    /// reports.</summary>
    public LeaderView Seen(TimeSpan now) =>
        IsLeading
            ? _leader.View(now)
            : LeaderView.Blind with
            {
                Reports = _lease.HeardReports(now),
                Self = _options.Self,
                LeadingFor = LeaderView.Long,
                HasWatched = _pair.HasWatched,
            };

    /// <summary>Whether a run whose log has failed may restart, now that its disk works. The next run would not
    /// remember the trouble, so this one waits for its end, unless the others need its vote.</summary>
    public bool MayReturn(TimeSpan now)
    {
        var seen = SnapshotAt(now);
        var well = State.Voters.Count(voter =>
            voter != _options.Self && seen.RecentReportOf(voter) is { AnyTrouble: null, IsLeaving: false }
        );
        var isNeeded = !_pair.GivingUp.HasBegun && well <= State.Voters.Count / 2;
        return isNeeded || _trouble.What is null;
    }

    /// <summary>Time since the node's newest keep-alive arrived; null: none has arrived yet.</summary>
    public TimeSpan? HeardAgo(TimeSpan now, NodeId node) => now - _lease.View.HeardAt(node);

    /// <summary>The pause that this node and the other leave between keep-alives while all is well.</summary>
    public TimeSpan PaceWith(NodeId node) => _lease.View.PaceWith(node);

    /// <summary>Losses and round trips of keep-alives, for every other node that receives them.</summary>
    public ImmutableArray<LinkFigures> Links(TimeSpan now) => _lease.Links(now);

    /// <inheritdoc cref="LossMeter.Answer"/>
    public void CountAnswer(AnswerMessage answer, IPAddress? own, IPAddress? other)
    {
        if (answer.ToIncarnation == _options.Incarnation && _lease.View.Peers.TryGetValue(answer.From, out var peer))
            peer.Link.Loss.Answer(answer.KeepAliveSequence, own, other);
    }

    /// <inheritdoc cref="PauseMeter.Take"/>
    public Pause? TakePause() => _lease.Pauses.Take();

    public NodeSnapshot SnapshotAt(TimeSpan now)
    {
        var heard = _lease.HeardReports(now);
        return new NodeSnapshot(
            State,
            LeaseEnd is { } end && end > now ? end - now : TimeSpan.Zero,
            heard
                .Where(h => HeardAgo(now, h.Key) is not null)
                .ToImmutableSortedDictionary(
                    h => h.Key,
                    h => new HeardNode(
                        h.Value.Report,
                        HeardAgo(now, h.Key)!.Value,
                        _lease.View.Peers[h.Key].Restarts.IsLooping(now)
                    )
                ),
            _lease.Counters,
            _file.Digest,
            _trouble.What,
            WhyNotAlone(now)
        )
        {
            Reported = CurrentReports.OfSlots(State, heard),
            Lease = _lease.View.Timing.Lease,
            Fencing = _fencing.TriesAt(now),
            Behind =
                State.Definition is not { } definition || State.Level >= _options.Level
                    ? []
                    :
                    [
                        .. Upgrade
                            .Behind(State, definition, heard, _options.Level)
                            .Where(b => b.Release is not null || State.Nodes[b.Node].Status != NodeStatus.Up),
                    ],
            Links = Links(now),
            Unstopped = _reconciler.Unstopped,
            Violation = Violation,
            IsRemoved = IsRemoved,
            Outsiders = new Outsiders(State, LeaderView.Blind with { Reports = heard }),
            DiscardedIn = _lease.View.Histories.DiscardedIn,
            RefusedForGood = _lease.Refused.ToImmutableSortedDictionary(r => r.Key, r => now - r.Value),
            Originals = _originals.Seen,
            View = Seen(now),
            Silent = SilentNodes.Of(_lease.View, now),
        };
    }
}
