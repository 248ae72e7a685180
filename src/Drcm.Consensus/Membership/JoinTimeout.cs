namespace Drcm.Consensus.Membership;

/// <summary>Tracks whether a leader is making this node a member. Until the node is a member, or the leader has given
/// up, the node has to keep its log: a member without a log cannot vote, and two such members would stop a cluster of
/// four.</summary>
internal sealed class JoinTimeout(TimeProvider clock)
{
    /// <summary>Longer than a leader continues a join without progress, and longer than one of its attempts.</summary>
    public static readonly TimeSpan Max = TimeSpan.FromSeconds(15);

    private readonly Lock _sync = new();
    private object? _log;
    private long _lastIndex;
    private long _progressed = clock.GetTimestamp();
    private long? _asked;

    /// <summary>Whether a leader has asked recently, so that it may still be adding this node.</summary>
    public bool IsAsked
    {
        get
        {
            lock (_sync)
            {
                return _asked is { } at && clock.GetElapsedTime(at) <= Max;
            }
        }
    }

    /// <summary>A leader asks this node to join.</summary>
    public void Ask()
    {
        lock (_sync)
        {
            _asked = clock.GetTimestamp();
        }
    }

    /// <summary>The node is a member, so the attempt to join is over.</summary>
    public void Join()
    {
        lock (_sync)
        {
            _asked = null;
        }
    }

    /// <summary>True if the log has not grown for longer than <c>Max</c>.</summary>
    /// <param name="log">The present log. If it is another one than in the last call, the time starts again.</param>
    public bool IsForsaken(object log, long lastIndex)
    {
        lock (_sync)
        {
            if (!ReferenceEquals(log, _log) || lastIndex > _lastIndex)
            {
                (_log, _lastIndex, _progressed) = (log, lastIndex, clock.GetTimestamp());
            }

            return clock.GetElapsedTime(_progressed) > Max;
        }
    }
}
