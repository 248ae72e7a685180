namespace Drcm.Consensus;

/// <summary>The engine's timeouts and intervals, the same on every member.</summary>
/// <param name="Lower">Time without a heartbeat after which the first member becomes a candidate.</param>
/// <param name="Upper">Time without a heartbeat after which the last member becomes a candidate. The span between the
/// two is divided among the members, so that they do not compete. A member grants its vote only after its own
/// timeout.</param>
/// <param name="Heartbeat">Interval between the leader's heartbeats.</param>
/// <param name="Request">Longest wait for a member's answer, unless it reports that its disk is slow. An election waits
/// this long for a frozen member.</param>
/// <param name="Connect">Longest wait for a connection. An election waits this long for a member whose host is
/// gone.</param>
public sealed record ElectionTimes(
    TimeSpan Lower,
    TimeSpan Upper,
    TimeSpan Heartbeat,
    TimeSpan Request,
    TimeSpan Connect
)
{
    /// <summary>Used if the configuration has no <c>election_timeout_ms</c>.</summary>
    public static ElectionTimes Default => Within(TimeSpan.FromMilliseconds(1200));

    /// <summary>TCP's user timeout: 400 ms with the default times.</summary>
    internal TimeSpan Unacknowledged => Lower * 2 / 3;

    /// <summary>With a shorter timeout, short pauses of a healthy machine would cause elections.</summary>
    private static readonly TimeSpan LowerMin = TimeSpan.FromMilliseconds(60);

    /// <summary>TCP resends a lost packet after at least 200 ms (RFC 6298 asks for a second, Linux waits less). A
    /// heartbeat that is late for this reason must not cause an election.</summary>
    private static readonly TimeSpan LostPacket = TimeSpan.FromMilliseconds(240);

    /// <summary>Calculates times with which a new leader is elected within <paramref name="electionTime"/> after the
    /// last heartbeat of the old one, whose process has ended. This allows for two rounds. In the first one, the member
    /// with the earliest timer fails, because the timeouts of the others have not passed. If that member has the
    /// longest log, the second member fails as well, and only the second try of the first member succeeds.</summary>
    public static ElectionTimes Within(TimeSpan electionTime)
    {
        var lower = Max(electionTime * 0.5, Min(electionTime * 0.8, LowerMin));
        // Heartbeats are as rare as the timeout allows, because an idle node wakes up for little else.
        var heartbeat = Max(lower * 0.25, Min(lower * 0.5, lower - LostPacket));
        return new(lower, lower * 1.2, heartbeat, lower * 0.7, lower * 0.4);
    }

    internal IEnumerable<string> Problems()
    {
        if (Lower <= TimeSpan.Zero || Upper <= Lower)
        {
            yield return "election timeouts must be positive and the upper one above the lower one";
        }

        if (Heartbeat <= TimeSpan.Zero || Heartbeat * 2 > Lower)
        {
            yield return "the heartbeat interval must be positive and at most half the lower election timeout";
        }

        if (Request <= TimeSpan.Zero || Request >= Lower)
        {
            yield return "the request timeout must be positive and below the lower election timeout, "
                + "else a silent member blocks every election";
        }

        if (Connect <= TimeSpan.Zero || Connect > Request)
        {
            yield return "the connect timeout must be positive and at most the request timeout";
        }
    }

    private static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;

    private static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;
}
