namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Messages of this run of the node: its report, the keep-alives that carry it, and answers.</summary>
internal sealed class OwnMessages(LeaseView view, Voter voter)
{
    /// <summary>Most keep-alives that are kept for their answers. At 100 nodes they cover about 250 intervals, far more
    /// than a lease.</summary>
    private const int SentMax = 2048;

    private readonly Dictionary<long, SentKeepAlive> _sent = [];
    private readonly Queue<long> _sentOrder = new();
    private readonly SlotTurns _slots = new();
    private readonly PacketLosses _losses = new(view);
    private long _sequence;

    /// <summary>The node's own report. Until the node sets it, something may still run from an earlier run, so the node
    /// must not be readmitted.</summary>
    public NodeReport Told { get; set; } =
        new()
        {
            Node = view.Node.Self,
            Incarnation = view.Node.Incarnation,
            BootId = view.Node.BootId,
            Applied = LogIndex.None,
            Epoch = LogIndex.None,
            ConfigDigest = "",
            HoldsExclusive = true,
        };

    /// <summary>The complete report, with all slots and the fields that the lease core fills in.</summary>
    public NodeReport Report(TimeSpan now) =>
        Told with
        {
            Node = view.Node.Self,
            Incarnation = view.Node.Incarnation,
            BootId = view.Node.BootId,
            Applied = view.AppliedToTell,
            Identity = view.Node.Identity,
            Epoch = view.OwnEpoch,
            Expiries = voter.Expiries(now),
            Losses = _losses.At(now),
            Release = view.Node.Release,
            FormerStoodStillFor = view.Node.FormerStoodStillFor,
            Level = view.Node.Level,
            Clock = view.State.Level >= FeatureLevel.Third ? view.WallAtZero + now : null,
            Flushes = view.State.Level >= FeatureLevel.Sixth ? view.Flushes.ReportAt(now) : null,
        };

    /// <summary>The report for the next message, with as many slots as a datagram holds.</summary>
    public NodeReport NextReport(TimeSpan now) => Report(now) with { Slots = _slots.Next(Told.Slots) };

    public void SendKeepAlive(TimeSpan now, Peer peer, NodeReport report, LeaseOutputs o)
    {
        var sequence = ++_sequence;
        _sent[sequence] = new SentKeepAlive(now, peer.Id, report.Epoch);
        _sentOrder.Enqueue(sequence);
        while (_sentOrder.Count > SentMax)
            _sent.Remove(_sentOrder.Dequeue());
        peer.SentAt = now;
        peer.Link.Sent++;
        peer.Link.Loss.Send(now, sequence);
        o.Send(
            new KeepAliveMessage(
                view.Node.Self,
                view.Node.Incarnation,
                peer.Id,
                peer.Incarnation,
                sequence,
                report with
                {
                    IsDeafToYou = IsDeafTo(now, peer),
                }
            )
            {
                Generation = view.Generation,
            }
        );
    }

    public void Answer(TimeSpan now, Peer peer, KeepAliveMessage m, AnswerKind kind, LeaseOutputs o)
    {
        var answer = AnswerTo(m, kind) with
        {
            Expiries = IsToKnowAll(peer) ? voter.Expiries(now) : voter.ExpiryOf(now, peer.Id),
        };
        if (kind == AnswerKind.Acknowledged && view.TellsByAnswers)
        {
            peer.ToldAt = now;
            answer = answer with { Report = NextReport(now) with { IsDeafToYou = IsDeafTo(now, peer) } };
        }
        o.Send(answer);
    }

    /// <summary>The other nodes of a large cluster decide nothing, and need only their own expiry (O8).</summary>
    private bool IsToKnowAll(Peer peer) => !view.IsLarge || peer.Id == view.Leader || view.Voters.Contains(peer.Id);

    public AnswerMessage AnswerTo(KeepAliveMessage m, AnswerKind kind) =>
        new(view.Node.Self, view.Node.Incarnation, m.From, m.FromIncarnation, ++_sequence, m.Sequence, kind, [])
        {
            Generation = view.Generation,
        };

    /// <summary>The keep-alive that an answer belongs to; null: it was sent in another generation, or too long
    /// ago.</summary>
    public SentKeepAlive? Answered(TimeSpan now, Peer peer, AnswerMessage answer)
    {
        if (!_sent.TryGetValue(answer.KeepAliveSequence, out var sent) || sent.To != peer.Id)
            return null;
        if (!sent.IsAnswered)
        {
            _sent[answer.KeepAliveSequence] = sent with { IsAnswered = true };
            peer.Link.Answer(now, now - sent.At);
        }
        return sent;
    }

    /// <summary>Forgets all sent keep-alives, because another generation begins.</summary>
    public void Forget()
    {
        _sent.Clear();
        _sentOrder.Clear();
    }

    /// <summary>Whether nothing has arrived from the peer for D/2. Before the first contact this is false, because one
    /// side has to send first.</summary>
    private bool IsDeafTo(TimeSpan now, Peer peer) =>
        peer.VoiceAt is { } at && now - (at > peer.ListensSince ? at : peer.ListensSince) > view.Timing.DeadAfter / 2;
}

internal readonly record struct SentKeepAlive(TimeSpan At, NodeId To, LogIndex Epoch, bool IsAnswered = false);
