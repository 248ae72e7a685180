namespace Drcm.StateMachine.Views.Status;

/// <summary>A measured round trip between two nodes, and the timing that it needs. drcm only advises, because leases
/// rest on D.</summary>
public sealed record RoundTrip(TimeSpan Time)
{
    /// <summary>D should be this many round trips.</summary>
    private const int InDeadAfter = 20;

    /// <summary>The advice has a margin, so that it still fits when the round trip varies.</summary>
    private const int AdvisedInDeadAfter = 24;

    /// <summary>The log's limit for a handshake, as a part of the time for an election (<c>ElectionTimes</c>).
    /// </summary>
    private const double HandshakePart = 0.35;

    private const string Renew = "run /usr/lib/drcm/renew on each node";

    public bool Fits(TimingDefinition timing) =>
        Time * InDeadAfter <= timing.DeadAfter && Time * InDeadAfter <= timing.ElectionTimeout * 2;

    /// <summary>Whether the log cannot connect at all. Its handshake takes two round trips.</summary>
    public bool IsTooLong(TimingDefinition timing) => Time * 2 >= timing.LeaderlessMax * HandshakePart;

    /// <param name="timing">That of the configuration. If it fits, a daemon still elects by an earlier one, as
    /// it does below feature level 5.</param>
    public string Remedy(TimingDefinition timing)
    {
        var needed = Time * AdvisedInDeadAfter;
        List<string> keys = [];
        if (timing.DeadAfter < needed)
            keys.Add($"dead_node_count = {(long)Math.Ceiling(needed / timing.KeepAliveInterval)}");
        var isDerived = timing.ElectionTimeout == TimingRules.DefaultElectionTimeout(timing.DeadAfter);
        if (!isDerived && timing.ElectionTimeout < needed / 2)
            keys.Add($"election_timeout_ms = {(long)Math.Ceiling(needed.TotalMilliseconds / 2)}");
        return Fits(timing) || keys.Count == 0 ? Renew : $"set {string.Join(" and ", keys)}";
    }
}
