using Drcm.StateMachine.Leases.KeepAlive.Meters;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>What this node knows about another node, and about itself: its own vote has the same conditions.</summary>
internal sealed class Peer(NodeId id, TimeSpan now)
{
    public NodeId Id { get; } = id;

    /// <summary>When this run of the daemon learned that the peer exists; no rule uses it.</summary>
    public TimeSpan KnownSince { get; } = now;

    /// <summary>Losses and round trips of keep-alives to the peer; no rule uses them.</summary>
    public LinkCounters Link { get; } = new();

    public RestartMeter Restarts { get; } = new();

    public bool IsWitness { get; set; }

    /// <summary>The greatest known incarnation.</summary>
    public Incarnation Incarnation { get; private set; }

    public SequenceWindow Window { get; private set; } = new();

    /// <summary>Newest report, null before the first one.</summary>
    public NodeReport? Report { get; private set; }

    public TimeSpan? HeardAt { get; private set; }

    /// <summary>When this node last acknowledged the peer; before the first time, when it began to count the peer's
    /// silence.</summary>
    public TimeSpan LastAcknowledged { get; private set; } = now;

    /// <summary>Boot id of the newest keep-alive acknowledged in <see cref="AcknowledgedEpoch"/>.</summary>
    public string? AcknowledgedBoot { get; set; }

    public LogIndex AcknowledgedEpoch { get; set; }

    /// <summary>Since when the peer's log has been behind this node's without progress; null: it makes progress, or is
    /// not behind (O7).</summary>
    public TimeSpan? BehindSince { get; private set; }

    /// <summary>Newest keep-alive whose acknowledgement was withheld. It is answered again when the reason is
    /// gone.</summary>
    public KeepAliveMessage? Waiting { get; set; }

    /// <summary>When this node sent its newest keep-alive to the peer; null: never.</summary>
    public TimeSpan? SentAt { get; set; }

    /// <summary>When this node last sent its report to the peer in an answer (<see cref="AnswerMessage.Report"/>);
    /// null: never.</summary>
    public TimeSpan? ToldAt { get; set; }

    /// <summary>Send time of this node's newest keep-alive that the peer acknowledged. The lease depends on these
    /// times.</summary>
    public TimeSpan? AcknowledgedUs { get; set; }

    /// <summary>This node's round in which the peer last refused a keep-alive (O8).</summary>
    public LogIndex? RefusedUsInRound { get; set; }

    /// <summary>When this node last sent the peer an extra keep-alive, to get a new answer.</summary>
    public TimeSpan? AskedAgainAt { get; set; }

    /// <summary>Send time of the newest keep-alive that the peer answered in this generation, with a vote or because it
    /// follows.</summary>
    public TimeSpan? FollowedUs { get; private set; }

    public TimeSpan? VoiceAt { get; set; }

    /// <summary>When the newest message of its newest run arrived; at first, when this node learned of it.</summary>
    public TimeSpan AdmittedAt { get; set; } = now;

    /// <summary>Start of the time in which silence of this peer counts. It moves after a pause of this node, because
    /// messages could not be read then.</summary>
    public TimeSpan ListensSince { get; private set; } = now;

    public bool WasHeardInExpiry { get; set; }

    /// <summary>When this run of the voter last expired it; null: it has not, or has never heard it.</summary>
    public TimeSpan? ExpiredAt { get; set; }

    private long _reportSequence;
    private Incarnation _expiriesIncarnation;
    private long _expiriesSequence;
    private ImmutableArray<Expiry> _expiries = [];

    /// <summary>The peer's newest expiries, from keep-alives or answers, as long as they belong to the incarnation of
    /// the newest report.</summary>
    public ImmutableArray<Expiry> Expiries => _expiriesIncarnation == Report?.Incarnation ? _expiries : [];

    /// <summary>The peer's previous run, and when a newer one replaced it. Its messages are ignored.</summary>
    public (Incarnation Incarnation, SequenceWindow Window, string BootId, TimeSpan EndedAt)? Former
    {
        get;
        private set;
    }

    /// <summary>It was already reported that two daemons use the peer's name.</summary>
    public bool IsTwiceNoted { get; set; }

    /// <summary>Starts a new run of the peer with an empty sequence window. Promises about the node stay
    /// (O6).</summary>
    public void Meet(TimeSpan now, Incarnation incarnation)
    {
        if (Report is { } last && Incarnation.Value > 0)
            Former = (Incarnation, Window, last.BootId, now);
        IsTwiceNoted = false;
        Incarnation = incarnation;
        Window = new SequenceWindow();
        BehindSince = null;
        Waiting = null;
    }

    public void Hear(TimeSpan now, KeepAliveMessage message, LogIndex ownVersion)
    {
        HeardAt = now;
        HearExpiries(message.FromIncarnation, message.Sequence, message.Report.Expiries);
        if (Report?.Incarnation == message.FromIncarnation && message.Sequence < _reportSequence)
            return;
        if (Report is { } last && last.Incarnation != message.FromIncarnation && last.BootId == message.Report.BootId)
            Restarts.Start(now);
        WatchLag(now, message.Report, ownVersion);
        Report = message.Report;
        _reportSequence = message.Sequence;
    }

    public void HearExpiries(Incarnation from, long sequence, ImmutableArray<Expiry> expiries)
    {
        if (from == _expiriesIncarnation && sequence < _expiriesSequence)
            return;
        _expiriesIncarnation = from;
        _expiriesSequence = sequence;
        _expiries = expiries;
    }

    public void Acknowledge(TimeSpan now, NodeReport report, LogIndex epoch)
    {
        LastAcknowledged = now;
        AcknowledgedBoot = report.BootId;
        AcknowledgedEpoch = epoch;
        Waiting = null;
    }

    /// <summary>The peer has answered a keep-alive with this send time in this generation, with a vote or because it
    /// follows.</summary>
    public void NoteFollowed(TimeSpan at)
    {
        if (!(FollowedUs >= at))
            FollowedUs = at;
    }

    /// <summary>Its reports were dropped at a change of the generation.</summary>
    public bool IsForgotten { get; private set; }

    /// <summary>Forgets what the peer reported and acknowledged, because another generation begins.</summary>
    public void Forget(TimeSpan now)
    {
        IsForgotten = true;
        Report = null;
        HeardAt = null;
        BehindSince = null;
        Waiting = null;
        AcknowledgedUs = null;
        FollowedUs = null;
        RefusedUsInRound = null;
        _expiries = [];
        RestartCount(now);
    }

    /// <summary>Counts the peer's silence from now.</summary>
    public void RestartCount(TimeSpan now) => LastAcknowledged = ListensSince = now;

    /// <summary>Its lag counts from its next report on.</summary>
    public void ExcuseLag() => BehindSince = null;

    private void WatchLag(TimeSpan now, NodeReport report, LogIndex ownVersion)
    {
        var hasMoved = Report is null || Report.Incarnation != report.Incarnation || report.Applied > Report.Applied;
        if (hasMoved)
            BehindSince = null;
        if (report.Applied < ownVersion)
            BehindSince ??= now;
        else
            BehindSince = null;
    }
}
