namespace Drcm.Node.Peers.Solo;

/// <summary>The addresses that one sample asks.</summary>
/// <param name="Arbitrators"><c>arbitration_ip</c>; empty: this host's default gateway. One answer is enough.</param>
/// <param name="Peer">Every <c>keep_alive_ip</c> of the other node; one answer is enough.</param>
/// <param name="SentAt">Monotonic time from which the sample counts, taken before anything is sent.</param>
/// <param name="Timeout">A tenth of D. Later answers do not count.</param>
internal sealed record SampleQuestion(
    ImmutableArray<IPAddress> Arbitrators,
    ImmutableArray<IPAddress> Peer,
    TimeSpan SentAt,
    TimeSpan Timeout
)
{
    /// <summary>All addresses of the cluster, including the floating ones. A gateway among them is no arbitrator
    /// (T1).</summary>
    public ImmutableArray<IPAddress> Cluster { get; init; } = [];

    /// <summary>Floating addresses that the other node holds according to the log. If one of them answers, that node
    /// still has it.</summary>
    public ImmutableArray<IPAddress> Held { get; init; } = [];

    /// <summary>Floating addresses that this host does not have, each asked on its own network. If one of them answers,
    /// the other node has it (T8).</summary>
    public ImmutableArray<IPAddress> Floating { get; init; } = [];

    /// <summary>Most <see cref="Floating"/> addresses: all questions have to leave within a part of the timeout.
    /// </summary>
    public const int FloatingMax = 16;
}
