using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Measures how much later than usual this node's lease is renewed. A voter also measures the silence of the
/// others, because a node whose clock stops, or whose daemon is killed, cannot report its pause. No rule uses the
/// results.</summary>
internal sealed class PauseMeter(LeaseView view)
{
    /// <summary>Anything longer is an outage, which no timing should cover.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(30);

    private readonly Dictionary<NodeId, (TimeSpan At, TimeSpan Deaf, NodeReport Report)> _heard = [];
    private (LogIndex ConfiguredAt, LogIndex VotersAt, TimeSpan Pace) _setting;
    private TimeSpan? _renewedAt;
    private TimeSpan? _voiceAt;
    private TimeSpan _ignoredUntil = TimeSpan.MinValue;
    private Pause? _longest;

    /// <summary>Sum of the times in which this node has heard nobody. They are no pauses of the others.</summary>
    private TimeSpan _deaf;

    /// <summary>The longest pause since the last call; null: nothing was measured.</summary>
    public Pause? Take()
    {
        var longest = _longest;
        _longest = null;
        return longest;
    }

    /// <summary>Call after each change of the projection. No pause spans a change of nodes or pace.</summary>
    public void Follow(TimeSpan now)
    {
        var setting = (view.State.ConfiguredAt, view.State.VotersAt, view.CalmPace);
        if (setting == _setting)
            return;
        (_setting, _ignoredUntil) = (setting, now);
        _heard.Clear();
    }

    /// <summary>Another daemon has started. The wait for its vote was no pause of this node.</summary>
    public void Meet(TimeSpan now) => _ignoredUntil = now;

    /// <param name="sentAt">Send time of the newest keep-alive that a majority has acknowledged.</param>
    public void Renew(TimeSpan now, TimeSpan? sentAt)
    {
        if (sentAt is null || sentAt <= _renewedAt)
            return;
        EndOwn(now);
        _renewedAt = sentAt;
    }

    /// <summary>Call for each message that is no replay.</summary>
    public void Hear(TimeSpan now, Peer peer, Message message)
    {
        if (now - _voiceAt - view.CalmPace is { Ticks: > 0 } deaf)
            _deaf += deaf;
        _voiceAt = now;
        // The time until a node is admitted again is no part of its pause.
        if (message is AnswerMessage { Kind: AnswerKind.RefusedDown })
        {
            EndOwn(now);
            _ignoredUntil = now;
        }
        if (message is KeepAliveMessage alive && view.IsVoter && !peer.IsWitness)
            HearOther(now, peer.Id, alive.Report);
    }

    private void HearOther(TimeSpan now, NodeId node, NodeReport report)
    {
        if (
            _heard.Remove(node, out var last)
            && report.BootId == last.Report.BootId
            && (report.Incarnation == last.Report.Incarnation || report.FormerStoodStillFor > TimeSpan.Zero)
        )
            Note(now, node, now - last.At - (_deaf - last.Deaf));
        if (view.State.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up)
            _heard[node] = (now, _deaf, report);
    }

    private void EndOwn(TimeSpan now)
    {
        if (_renewedAt is { } since && since > _ignoredUntil)
            Note(now, view.Node.Self, now - since);
    }

    private void Note(TimeSpan now, NodeId node, TimeSpan gap)
    {
        var length = (int)Math.Max(0, (gap - view.CalmPace).TotalMilliseconds);
        if (view.IsWitness || length > PauseMax.TotalMilliseconds || length <= _longest?.LengthMs)
            return;
        if (view.WallAtZero is { } zero)
            _longest = new Pause(zero + now, node.Value, length, view.Node.Self.Value);
    }
}

/// <summary>A time in which a node stood still, or its messages were delayed or lost.</summary>
/// <param name="At">Its end.</param>
/// <param name="LengthMs">Its length without the usual time between two keep-alives.</param>
/// <param name="SeenBy">The node itself, whose lease was renewed late, or a voter that did not hear it.</param>
public sealed record Pause(DateTimeOffset At, string Node, int LengthMs, string SeenBy)
{
    /// <summary>How long pauses are kept: more than a month, because of monthly backups.</summary>
    public const int DaysKept = 35;

    /// <summary>The longest pause of each hour, in the order in which the hours first appear.</summary>
    public static IEnumerable<Pause> Hourly(IEnumerable<Pause> pauses) =>
        pauses.GroupBy(p => p.At.UtcTicks / TimeSpan.TicksPerHour).Select(hour => hour.MaxBy(p => p.LengthMs)!);
}
