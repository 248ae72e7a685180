using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Keep-alives, leases and expiries of one run of the daemon, by rules O1 to O9 and O20 of
/// docs/internals/ownership.md. Pure: no clock, no IO. Every step receives the time of the node's monotonic clock
/// (arbitrary origin, never going back) and writes its results into a <see cref="LeaseOutputs"/>.
/// Single-threaded.</summary>
/// <remarks>The caller reads the clock before it sends what a step asked for, drains its sockets into
/// <see cref="Receive"/> before it calls <see cref="Tick"/>, and ticks no later than <see cref="NextWake"/>.
/// <para><see cref="OwnLease"/> keeps this node's lease, <see cref="Voter"/> acknowledges and expires other nodes,
/// <see cref="Rounds"/> sends keep-alives.</para></remarks>
public class LeaseCore
{
    /// <summary>Shortest time between two early keep-alives to all nodes.</summary>
    public static readonly TimeSpan ExtraSendSpacing = TimeSpan.FromMilliseconds(5);

    private readonly Voter _voter;
    private readonly OwnLease _lease;
    private readonly OwnMessages _messages;
    private readonly Rounds _rounds;
    private readonly Discarding _discarding;
    private readonly TwoDaemons _twoDaemons;
    private TimeSpan _lastTick;
    private bool _isTickDue;

    /// <summary>When the next node expires. Computed at each tick and entry, not for each message: an acknowledgement
    /// only makes it later.</summary>
    private TimeSpan _nextExpiry = TimeSpan.MaxValue;

    public LeaseCore(LeaseCoreOptions node, TimeSpan now)
        : this(new LeaseView(node, now), now) { }

    private LeaseCore(LeaseView view, TimeSpan now)
        : this(view, new Voter(view), new OwnLease(view), now) { }

    private protected LeaseCore(LeaseView view, Voter voter, OwnLease lease, TimeSpan now)
    {
        View = view;
        _voter = voter;
        _lease = lease;
        _messages = new OwnMessages(view, voter);
        _rounds = new Rounds(view, voter, _messages, now, NoticeRenewal);
        _discarding = new Discarding(view, lease, _messages);
        _twoDaemons = new TwoDaemons(view, _messages);
        Pauses = new PauseMeter(view);
        _lastTick = now;
    }

    /// <summary>When <see cref="Tick"/> has to be called next. A time that has passed means at once.</summary>
    public TimeSpan NextWake =>
        _isTickDue
            ? _lastTick
            : TimeOrder.Earliest(
                _rounds.NextWake,
                _lastTick + _rounds.TickMax,
                View.Promises.RetryAt ?? TimeSpan.MaxValue,
                _nextExpiry
            );

    /// <summary>Expires silent nodes and sends the messages that are due.</summary>
    public void Tick(TimeSpan now, LeaseOutputs o)
    {
        _voter.NoticeOwnPause(now, _lastTick, _rounds.TickMax, o);
        (_lastTick, _isTickDue) = (now, false);
        _voter.ExpireSilent(now, o);
        View.Promises.Retry(now, o);
        _rounds.HasNews |= _voter.NoticeVoices(now);
        _rounds.Step(now, o);
        _nextExpiry = _voter.NextExpiry;
    }

    /// <summary>The projection has changed. Call this after every applied batch, before the next <see cref="Tick"/> or
    /// <see cref="Receive"/>, and set the report that belongs to it.</summary>
    public virtual void Project(TimeSpan now, ClusterState state, LeaseOutputs o)
    {
        var (before, wasVoter) = (View.Own, View.IsVoter);
        View.Follow(now, state);
        Pauses.Follow(now);
        var (own, isNewVoter) = (View.Own, View.IsVoter && !wasVoter);
        if (isNewVoter)
            _voter.RestartCounts(now);
        // Acknowledgements count only for the epoch in which they were given. A new epoch needs new ones.
        if (own?.Epoch != before?.Epoch || own?.Status != NodeStatus.Up)
            _lease.Drop();
        // In a large cluster, each entry would otherwise cause keep-alives of all nodes that wait to be admitted.
        _rounds.HasNews |= own != before || (own?.Status != NodeStatus.Up && !View.IsLarge);
        _voter.FollowRounds(now, o);
        AnswerWaiting(now, o);
        // This node votes from here on. It acknowledges itself now, not at the next round: with two voters, the missing
        // vote would end its lease.
        if (isNewVoter)
            _rounds.Send(now, o);
        else
            _rounds.SendNews(now, o);
        _nextExpiry = _voter.NextExpiry;
    }

    /// <summary>Handles a message with a valid signature. Never throws, whatever the content.</summary>
    public virtual void Receive(TimeSpan now, Message m, LeaseOutputs o)
    {
        if (m.To != View.Node.Self || m.From == View.Node.Self || !View.Peers.TryGetValue(m.From, out var peer))
        {
            Counters.Misdirected++;
            return;
        }
        // A tick that follows a message needs no wake-up of its own. A witness rarely ticks at other times.
        _isTickDue = View.IsWitness || now - _lastTick >= _rounds.TickMax / 2;
        peer.VoiceAt = now;
        if (!Admit(now, peer, m, o))
            return;
        Pauses.Hear(now, peer, m);
        switch (m)
        {
            case KeepAliveMessage keepAlive:
                ReceiveKeepAlive(now, peer, keepAlive, o);
                break;
            case AnswerMessage answer:
                ReceiveAnswer(now, peer, answer, o);
                break;
        }
    }

    /// <summary>Rejects replays and messages of earlier runs (O4, O9).</summary>
    private bool Admit(TimeSpan now, Peer peer, Message m, LeaseOutputs o)
    {
        var logged = View.State.Nodes.GetValueOrDefault(peer.Id)?.Incarnation ?? default;
        var newest = logged > peer.Incarnation ? logged : peer.Incarnation;
        if (m.FromIncarnation < newest || m.FromIncarnation.Value <= 0)
        {
            Counters.StaleIncarnation++;
            _twoDaemons.HearEarlier(now, peer, m, newest, o);
            return false;
        }
        if (m.FromIncarnation != peer.Incarnation)
        {
            peer.Meet(now, m.FromIncarnation);
            Pauses.Meet(now);
        }
        if (!peer.Window.TryAdmit(m.Sequence))
        {
            Counters.Replayed++;
            return false;
        }
        peer.AdmittedAt = now;
        return true;
    }

    private void ReceiveKeepAlive(TimeSpan now, Peer peer, KeepAliveMessage m, LeaseOutputs o)
    {
        if (m.ToIncarnation != View.Node.Incarnation)
        {
            // The content is ignored: the message may be a replay of one that an earlier run of this node received.
            _messages.Answer(now, peer, m, AnswerKind.Introduced, o);
            return;
        }
        if (!IsOfOurs(now, peer, m, o))
            return;
        peer.Hear(now, m, View.State.Version);
        if (View.Promises.IsSuspended)
            return;
        if (View.Acknowledges)
        {
            var kind = _voter.Hear(now, peer, m.Report, o);
            if (kind == AnswerKind.Withheld && !m.Report.IsDeafToYou && !(peer.Waiting?.Sequence >= m.Sequence))
                peer.Waiting = m;
            _messages.Answer(now, peer, m, kind, o);
        }
        else if (
            View.State.Pair is { IsSolo: true } pair
            && pair.Generation.Owner == peer.Id
            && pair.Generation == View.Generation
        )
        {
            // This node does not vote here. The owner of a solo generation only needs to know that this node follows
            // it.
            _messages.Answer(now, peer, m, AnswerKind.Follows, o);
        }
        _rounds.FollowAnswer(now, peer, o);
    }

    /// <summary>Acknowledges keep-alives whose acknowledgement was withheld, if the reason is gone. Their senders then
    /// need not wait for their next keep-alive.</summary>
    private void AnswerWaiting(TimeSpan now, LeaseOutputs o)
    {
        if (!View.IsVoter || View.Promises.IsSuspended)
            return;
        if (_rounds.HasBegun)
            _voter.AcknowledgeOneself(now, _messages.Report(now), o);
        foreach (var peer in View.Peers.Values)
        {
            if (peer.Waiting is { } waiting && _voter.Hear(now, peer, waiting.Report, o) == AnswerKind.Acknowledged)
                _messages.Answer(now, peer, waiting, AnswerKind.Acknowledged, o);
        }
    }

    private void ReceiveAnswer(TimeSpan now, Peer peer, AnswerMessage answer, LeaseOutputs o)
    {
        // The answer belongs to a message of an earlier run.
        if (answer.ToIncarnation != View.Node.Incarnation)
        {
            Counters.StaleIncarnation++;
            return;
        }
        if (answer.Outlived > View.Node.Incarnation)
            Outlived = answer.Outlived;
        if (answer.IsDiscarded)
            _discarding.Heed(answer, o);
        var isRightless = answer.Kind is AnswerKind.Introduced or AnswerKind.Follows;
        if (!isRightless && !IsOfOurs(now, peer, answer, o))
            return;
        // A node that runs nothing exclusive sends this in its first answer and then restarts, so this may be the only
        // message from that history.
        if (answer.Kind == AnswerKind.Follows)
            View.Histories.NoteLost(answer.Generation);
        if (answer.Generation == View.Generation)
            peer.HearExpiries(answer.FromIncarnation, answer.Sequence, answer.Expiries);
        if (answer.Report is { } report)
            HearWitness(now, peer, answer, report, o);
        if (_messages.Answered(now, peer, answer) is not { } sent)
            return;
        switch (answer.Kind)
        {
            case AnswerKind.Acknowledged:
                Counters.AcknowledgementsHeard++;
                peer.NoteFollowed(sent.At);
                _lease.Extend(peer, sent);
                NoticeRenewal(now);
                break;
            case AnswerKind.Introduced:
                _rounds.AskAgain(now, peer, o);
                break;
            case AnswerKind.RefusedExpired or AnswerKind.RefusedEpoch or AnswerKind.RefusedDown:
                _lease.HeedRefusal(now, peer, answer, sent, o);
                break;
            case AnswerKind.Follows:
                peer.NoteFollowed(sent.At);
                break;
            case AnswerKind.Withheld or AnswerKind.Released:
                break;
        }
    }

    private void NoticeRenewal(TimeSpan now) => Pauses.Renew(now, _lease.AcknowledgedByMajority);

    /// <summary>Handles the report in a witness's answer like a keep-alive that needs no acknowledgement.</summary>
    private void HearWitness(TimeSpan now, Peer peer, AnswerMessage m, NodeReport report, LeaseOutputs o)
    {
        HearReport(now, peer, m, report);
        if (View.IsVoter && !View.Promises.IsSuspended)
            _voter.Hear(now, peer, report, o);
    }

    private void HearReport(TimeSpan now, Peer peer, AnswerMessage m, NodeReport report) =>
        peer.Hear(
            now,
            new KeepAliveMessage(m.From, m.FromIncarnation, m.To, m.ToIncarnation, m.Sequence, report),
            View.State.Version
        );

    /// <summary>The only answer of a node that has given up (T7). It is bound to the run and the generation of the
    /// other node, which has begun any later generation from the log of both.</summary>
    public AnswerMessage ProofFor(TimeSpan now, KeepAliveMessage m) =>
        _messages.AnswerTo(m, AnswerKind.Released) with
        {
            Generation = m.Generation,
            Report = _messages.NextReport(now) with { Expiries = [] },
        };

    /// <summary>Takes the report in such a proof: what has stopped, and why. Its sender heeds no answer, so it
    /// counts as deaf, and its expiry stands. The proof is no sign of life for the rules of a pair either.</summary>
    public void HearProof(TimeSpan now, AnswerMessage proof, LeaseOutputs o)
    {
        if (
            proof.Report is { } report
            && (proof.To, proof.ToIncarnation) == (View.Node.Self, View.Node.Incarnation)
            && proof.Generation == View.Generation
            && View.Peers.TryGetValue(proof.From, out var peer)
            && Admit(now, peer, proof, o)
        )
            HearReport(now, peer, proof, report with { IsDeafToYou = true });
    }

    /// <summary>Whether the message belongs to this node's generation (T5).</summary>
    private bool IsOfOurs(TimeSpan now, Peer peer, Message m, LeaseOutputs o)
    {
        if (m.Generation == View.Generation)
            return true;
        if (View.Histories.Hear(m.Generation))
        {
            _lease.Drop();
            o.Note(
                $"{m.From} uses generation {m.Generation}, this node the older {View.Generation}: "
                    + $"this node steps down, releases exclusive resources, and then joins {m.Generation}"
            );
        }
        if (m is KeepAliveMessage alive && m.Generation == View.Histories.Newer && MayFollow)
            _messages.Answer(now, peer, alive, AnswerKind.Follows, o);
        return false;
    }

    /// <summary>Whether this node may answer that it follows the other node: only while it runs nothing exclusive,
    /// because the other node continues alone after that answer.</summary>
    private protected virtual bool MayFollow => !_messages.Told.HoldsExclusive;

    /// <summary>The answer to a keep-alive of a host that the cluster was recovered without; null: it is not from such
    /// a host. Neither its reports nor its votes count.</summary>
    /// <param name="isOfOldKey">The message is signed with a key that the cluster has replaced. Its sender is no node
    /// of the cluster any more, and only learns that the cluster continued without it.</param>
    public virtual AnswerMessage? RefusalOf(TimeSpan now, Message message, bool isOfOldKey, LeaseOutputs o) =>
        _discarding.RefusalOf(now, message, isOfOldKey, o);

    /// <summary>Sets the report for the next keep-alives. The core itself fills in identity, applied index, epoch and
    /// expiries. Set <see cref="NodeReport.HoldsExclusive"/> before anything exclusive starts, and clear it only after
    /// all of it has stopped.</summary>
    public void Report(NodeReport self) => _messages.Told = self;

    /// <summary>The report has changed: sends keep-alives at once, or as soon as <see cref="ExtraSendSpacing"/>
    /// allows.</summary>
    public void SendNow(TimeSpan now, LeaseOutputs o)
    {
        _rounds.HasNews = true;
        _rounds.SendNews(now, o);
    }

    /// <summary>A write of the promise file is flushed: its promises count from now on.</summary>
    public void PromiseStored(TimeSpan now, long writeId, LeaseOutputs o)
    {
        var (expiries, applied) = (_voter.Expiries(now), View.AppliedToTell);
        if (!View.Promises.EndWrite(writeId))
            return;
        View.Promises.Store(o);
        _rounds.HasNews |= !_voter.Expiries(now).SequenceEqual(expiries) || View.AppliedToTell != applied;
        AnswerWaiting(now, o);
        _rounds.SendNews(now, o);
    }

    /// <summary>A write of the promise file failed. Until a write succeeds, this voter withholds acknowledgements that
    /// depend on the new promises, and does not report them. The next try is after D/4.</summary>
    public void PromiseFailed(TimeSpan now, long writeId)
    {
        if (View.Promises.FailWrite(writeId, retryAt: now + (View.Timing.DeadAfter / 4)))
            Counters.PromiseWritesFailed++;
    }

    /// <summary>A new generation and its promise table are on disk: this node uses them from now on. The first state
    /// follows by <see cref="Project"/>.</summary>
    public void Enter(TimeSpan now, PromiseTable table)
    {
        View.Histories.Enter(table.Generation);
        View.Promises.Enter(table);
        _messages.Forget();
        foreach (var peer in View.Peers.Values)
            peer.Forget(now);
        _rounds.HasNews = true;
    }

    /// <summary>The run of a clone that has gone. Other nodes hear this one again only with a greater incarnation
    /// (O12). Null: there is none.</summary>
    public Incarnation? Outlived { get; private set; }

    public LeaseCounters Counters => View.Counters;

    internal PauseMeter Pauses { get; }

    /// <summary>The data that these rules use, for the other cores of the node.</summary>
    internal LeaseView View { get; }

    /// <summary>The leader of the log, if known. In large clusters it receives keep-alives even if it is no
    /// voter.</summary>
    public NodeId? LeaderHint
    {
        get => View.Leader;
        set
        {
            // A witness has no lease until it leads, so it sends keep-alives at once when it becomes the leader.
            _rounds.HasNews |= View.IsWitness && value == View.Node.Self && View.Leader != value;
            View.Leader = value;
        }
    }

    /// <summary>As <see cref="OwnLease.End"/>.</summary>
    public TimeSpan? LeaseEnd => _lease.End;

    /// <summary>Whether exclusive slots may start and run at this time.</summary>
    public bool HoldsLease(TimeSpan now) => _lease.IsHeld(now);

    /// <summary>Nodes that are refused permanently, with the time of their newest keep-alive.</summary>
    public IEnumerable<KeyValuePair<NodeId, TimeSpan>> Refused => _discarding.Refused;

    /// <summary>Losses and round trips of keep-alives, for every other node that receives them.</summary>
    public ImmutableArray<LinkFigures> Links(TimeSpan now) =>
        [.. View.Peers.Values.Where(p => p.Id != View.Node.Self && p.Link.Sent > 0).Select(p => p.Link.At(now, p.Id))];

    /// <summary>Newest report of every reachable node, including this one, with its newest expiries (O2): the leader
    /// decides with these. Fresh: received within D/2.</summary>
    public ImmutableSortedDictionary<NodeId, HeardReport> HeardReports(TimeSpan now)
    {
        var table = ImmutableSortedDictionary.CreateBuilder<NodeId, HeardReport>();
        table.Add(View.Node.Self, new HeardReport(_messages.Report(now), true));
        foreach (var peer in View.Peers.Values)
        {
            if (peer.Id == View.Node.Self || peer.Report is not { } report)
                continue;
            table.Add(peer.Id, new HeardReport(report with { Expiries = peer.Expiries }, View.IsFresh(now, peer)));
        }
        return table.ToImmutable();
    }
}
