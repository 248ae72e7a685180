using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Leases.KeepAlive.Meters;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>State that both sides of a <see cref="LeaseCore"/> use: the log as far as this node has applied it, its
/// voters (O11, O12), and the other nodes.</summary>
internal sealed class LeaseView
{
    /// <summary>While all is well, a witness and another node exchange a message once in this many intervals, but at
    /// least three times within D.</summary>
    private const int WitnessIntervals = 5;
    private const int PacesInDeadAfter = 3;

    /// <summary>While all voters answer, other nodes exchange keep-alives once in this many intervals, but at least
    /// three times within a lease.</summary>
    private const int CalmIntervals = 3;
    private const int PacesInLease = 3;

    /// <summary>Largest cluster in which every node sends to every other one.</summary>
    public const int FullMeshNodesMax = 9;

    /// <summary>The timing in force, without a <see cref="LongerLease"/>. Other nodes expect its pace.</summary>
    private TimingDefinition _common;

    /// <summary>Peers and timing come from the node's own cm.cfg until the log has a definition.</summary>
    public LeaseView(LeaseCoreOptions node, TimeSpan now)
    {
        Node = node;
        Definition = node.Definition;
        Timing = _common = node.Definition.Timing;
        Promises = new StoredPromises(node.Promises);
        Histories = new Histories(Promises);
        BrokenLinks = new BrokenLinks(this);
        MeetPeers(now);
    }

    public LeaseCoreOptions Node { get; }

    public StoredPromises Promises { get; }

    public Histories Histories { get; }

    public BrokenLinks BrokenLinks { get; }

    public LeaseCounters Counters { get; } = new();

    public FlushMeter Flushes { get; } = new();

    /// <summary>All known nodes, including this one: its own vote has the same conditions.</summary>
    public SortedDictionary<NodeId, Peer> Peers { get; } = [];

    public ClusterState State { get; private set; } = ClusterState.Empty;

    public ClusterDefinition Definition { get; private set; }

    /// <summary>Timing with the values of L and D that are in force now.</summary>
    public TimingDefinition Timing { get; private set; }

    /// <summary>The voters in the log, or newer ones that this node has already reported as applied.</summary>
    public ImmutableSortedSet<NodeId> Voters { get; private set; } = ImmutableSortedSet<NodeId>.Empty;

    /// <summary>The peer of each voter; null for one that this node does not know.</summary>
    public ImmutableArray<Peer?> VotingPeers { get; private set; } = [];

    public bool IsWitness { get; private set; }

    /// <summary>Nodes send only to voters and the leader, so that the work of the others does not grow with the
    /// cluster.</summary>
    public bool IsLarge { get; private set; }

    /// <summary>The leader of the log, if known.</summary>
    public NodeId? Leader { get; set; }

    /// <summary>The wall clock at the origin of the monotonic one; null: nobody has set it.</summary>
    public DateTimeOffset? WallAtZero { get; set; }

    /// <summary>A witness runs nothing and needs no lease unless it leads. While other nodes send to it, its answers
    /// carry its report and replace its own keep-alives.</summary>
    public bool TellsByAnswers => IsWitness && Leader != Node.Self;

    public Generation Generation => Histories.Own;

    public NodeState? Own => State.Nodes.GetValueOrDefault(Node.Self);

    public LogIndex OwnEpoch => EpochOf(Node.Self);

    public LogIndex OwnRound => Own?.Round ?? LogIndex.None;

    /// <summary>A later run of this node's daemon has introduced itself.</summary>
    public bool IsSuperseded => Own?.Incarnation > Node.Incarnation;

    /// <summary>False if this node has learned of a newer history, if a cluster continued without its spool, or if its
    /// name is used with another spool. In the last case the node has not been introduced yet, and may be reading an
    /// older part of the log than it had reported with its previous spool.</summary>
    public bool TakesPart =>
        Histories is { Newer: null, IsDiscarded: false }
        && !(Node.Identity.Length > 0 && Own is { Identity.Length: > 0 } own && own.Identity != Node.Identity);

    /// <summary>This run of this spool is the one that the log knows as up, and no newer history is known.</summary>
    public bool IsInForce => !IsSuperseded && TakesPart && Own?.Status == NodeStatus.Up;

    /// <summary>Whether this node votes. It does not if the log knows another spool under its name, or records that its
    /// spool was replaced: the former promises are lost.</summary>
    public bool IsVoter => Voters.Contains(Node.Self) && TakesPart && Own?.IsReplaced != true;

    /// <summary>A node that is about to become a voter already acknowledges keep-alives, so that a lease that needs its
    /// vote has it from the first moment: of two voters, neither may be missing.</summary>
    public bool Acknowledges => IsVoter || IsComingVoter;

    /// <summary>Not in a solo generation, where this node only answers that it follows.</summary>
    private bool IsComingVoter =>
        !Voters.Contains(Node.Self)
        && !Voters.IsEmpty
        && TakesPart
        && Own is { IsReplaced: false, Status: NodeStatus.Up }
        && State.Pair is not { IsSolo: true }
        && Definition.Nodes.Any(n => n.Id == Node.Self && n.IsVoter);

    /// <summary>The applied index to report. A change of voters or times is reported only when it is on disk, so that
    /// this node never falls back to older ones.</summary>
    public LogIndex AppliedToTell
    {
        get
        {
            var told = State.Version;
            if (Promises.Stored.VotersAt < State.VotersAt)
                told = Before(told, State.VotersAt);
            if (Promises.Stored.TimingAt < State.TimingAt)
                told = Before(told, State.TimingAt);
            return told;
        }
    }

    /// <summary>Whether the projection is as new as the voters that this node has reported as applied (O11).</summary>
    public bool KnowsVoters => Promises.Wanted.VotersAt <= State.VotersAt;

    public TimeSpan WitnessPace =>
        Timing.KeepAliveInterval
        * Math.Clamp((int)(Timing.DeadAfter / PacesInDeadAfter / Timing.KeepAliveInterval), 1, WitnessIntervals);

    /// <summary>The time between two rounds of a node that is no witness, while all voters answer. A pair that may
    /// continue alone counts silence in single intervals.</summary>
    public TimeSpan CalmPace => CalmPaceOf(State, _common);

    public static TimeSpan CalmPaceOf(ClusterState state, TimingDefinition timing) =>
        timing.KeepAliveInterval
        * (
            state.Pair is null
                ? Math.Clamp((int)(timing.Lease / PacesInLease / timing.KeepAliveInterval), 1, CalmIntervals)
                : 1
        );

    /// <summary>The newest known run of the node; none: no message arrived.</summary>
    public Incarnation RunOf(NodeId id) => Peers.TryGetValue(id, out var peer) ? peer.Incarnation : default;

    /// <summary>Send time of the newest keep-alive that the node answered in this generation, with a vote or because it
    /// follows; null: none.</summary>
    public TimeSpan? FollowedAt(NodeId id) => Peers.GetValueOrDefault(id)?.FollowedUs;

    /// <summary>When the newest authenticated message from the node arrived, of any run or generation; null: none
    /// yet.</summary>
    public TimeSpan? VoiceAt(NodeId id) => Peers.GetValueOrDefault(id)?.VoiceAt;

    /// <summary>When the node's newest keep-alive arrived; null: none yet.</summary>
    public TimeSpan? HeardAt(NodeId id) => Peers.GetValueOrDefault(id)?.HeardAt;

    /// <summary>The time between two keep-alives to the node, and from it, while all is well.</summary>
    public TimeSpan PaceWith(NodeId id) =>
        IsWitness || Peers.GetValueOrDefault(id)?.IsWitness == true ? WitnessPace : CalmPace;

    /// <summary>Nodes that have acknowledged a keep-alive of this node within the length of a lease.</summary>
    public ImmutableSortedSet<NodeId> Acknowledging(TimeSpan now) =>
        [.. Peers.Values.Where(p => now - p.AcknowledgedUs < Timing.Lease).Select(p => p.Id)];

    public LogIndex EpochOf(NodeId id) => State.Nodes.GetValueOrDefault(id)?.Epoch ?? LogIndex.None;

    /// <summary>Whether a keep-alive of the node arrived within D/2.</summary>
    public bool IsFresh(TimeSpan now, Peer peer) => peer.HeardAt is { } at && now - at < Timing.DeadAfter / 2;

    /// <summary>Whether no node that could take over has a disk that answers.</summary>
    public bool AreOtherDisksStalled(TimeSpan now) =>
        !Peers.Values.Any(peer =>
            peer is { IsWitness: false, Report.Flushes.Pace: < DiskPace.Stalled }
            && peer.Id != Node.Self
            && IsFresh(now, peer)
        );

    /// <summary>The projection has changed.</summary>
    public void Follow(TimeSpan now, ClusterState state)
    {
        var old = State;
        State = state;
        if (state.Definition is { } definition)
            Definition = definition;
        FollowVoters();
        FollowTiming();
        _common = Timing;
        if (!ReferenceEquals(state.Definition, old.Definition) || state.Nodes.Count != old.Nodes.Count)
            MeetPeers(now);
        VotingPeers = [.. Voters.Select(Peers.GetValueOrDefault)];
    }

    /// <summary>Begins or ends a <see cref="LongerLease"/>. Each change of the projection ends it too.</summary>
    public void ChooseLease(bool isLonger)
    {
        if (!isLonger || State.TimingAt < Promises.Wanted.TimingAt)
            Timing = _common;
        else if (ReferenceEquals(Timing, _common))
            Timing = LongerLease.Of(_common);
    }

    private void FollowVoters()
    {
        if (State.VotersAt > Promises.Wanted.VotersAt)
            Promises.Change(Promises.Wanted with { Voters = State.Voters, VotersAt = State.VotersAt });
        Voters = State.Definition is null ? [] : Promises.Wanted.Voters;
    }

    private void FollowTiming()
    {
        Timing = TimingChanges.InForce(State, Definition.Timing);
        var told = Promises.Wanted;
        if (State.TimingAt > told.TimingAt)
            Promises.Change(
                told with
                {
                    Lease = Timing.Lease,
                    DeadAfter = Timing.DeadAfter,
                    TimingAt = State.TimingAt,
                }
            );
        else if (State.TimingAt < told.TimingAt)
            Timing = Timing with { Lease = told.Lease, DeadAfter = told.DeadAfter };
    }

    /// <summary>Messages of a node that has left the configuration count until it owns nothing (O14). This node is
    /// always among its own peers: by its promises it may vote while it replays a part of the log in which it was no
    /// member.</summary>
    private void MeetPeers(TimeSpan now)
    {
        var known = Definition.Nodes.Select(n => n.Id).Concat(State.Nodes.Keys).Append(Node.Self).ToHashSet();
        foreach (var gone in Peers.Keys.Where(id => !known.Contains(id)).ToArray())
            Peers.Remove(gone);
        foreach (var id in known)
        {
            if (!Peers.ContainsKey(id))
                Peers.Add(id, new Peer(id, now));
        }
        foreach (var node in Definition.Nodes)
            Peers[node.Id].IsWitness = node.IsWitness;
        IsWitness = Peers[Node.Self].IsWitness;
        IsLarge = Definition.Nodes.Count(n => n.IsActive) > FullMeshNodesMax;
    }

    private static LogIndex Before(LogIndex told, LogIndex change) =>
        told < change ? told : new LogIndex(change.Value - 1);
}
