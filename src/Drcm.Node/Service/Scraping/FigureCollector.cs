using Drcm.Consensus.Membership;
using Drcm.Node.History.Metrics;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;
using Drcm.Node.Loop;
using Drcm.Node.Service.Control;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Scraping;

/// <summary>Asks the node loop once for each scrape; every instrument reads the same answer.</summary>
internal sealed class FigureCollector(
    NodeIdentity identity,
    NodeLoop loop,
    ClusterLog log,
    LeaseMargin leaseMargin,
    Func<NodeSnapshot, ClusterStatus> statusOf
) : IFigures
{
    /// <summary>A loop that does not answer for this long hangs, or its host does. The previous answer is then used,
    /// and <see cref="NodeFigures.AnswerTime"/> shows that.</summary>
    public static readonly TimeSpan Timeout = Patience.For(TimeSpan.FromSeconds(2));

    /// <summary>One collection reads all instruments within this time.</summary>
    private static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(2);

    private readonly ViewCurrency _currency = new();
    private volatile NodeFigures? _newest;
    private long _takenAt = long.MinValue;
    private long _answeredAt;

    public NodeFigures? Newest
    {
        get
        {
            if (MonotonicClock.Now.Ticks - Interlocked.Read(ref _takenAt) <= FreshFor.Ticks)
                return _newest;
            // A scrape has asked before; an exporter that pushes has a thread of its own, which may wait, and for a
            // bounded time.
#pragma warning disable VSTHRD002
            Task.Run(() => RefreshAsync(CancellationToken.None)).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
            return _newest;
        }
    }

    public Action<NodeFigures>? Refreshed { get; set; }

    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var asked = MonotonicClock.Now;
        try
        {
            var (seen, links, low) = await loop.AskAsync(
                    (core, now) => (core.SnapshotAt(now), core.Links(now), leaseMargin.Read(now))
                )
                .WaitAsync(Timeout, cancellationToken);
            var answerTime = MonotonicClock.Now - asked;
            var status = await LeaderStatus.AddToAsync(statusOf(seen), log.Requests, cancellationToken);
            _newest = Of(seen, status, links, low, answerTime);
            Interlocked.Exchange(ref _answeredAt, MonotonicClock.Now.Ticks);
            Refreshed?.Invoke(_newest);
        }
        catch (TimeoutException)
        {
            _newest = _newest is { } old ? Aged(old) with { AnswerTime = MonotonicClock.Now - asked } : null;
        }
        Interlocked.Exchange(ref _takenAt, MonotonicClock.Now.Ticks);
    }

    /// <summary>After D without a turn of the loop, the other nodes may have continued without this one.</summary>
    private NodeFigures Aged(NodeFigures old) =>
        MonotonicClock.Now.Ticks - Interlocked.Read(ref _answeredAt) > old.Definition.Timing.DeadAfter.Ticks
            ? old with
            {
                HasQuorum = false,
                IsCurrent = false,
                Status = null,
            }
            : old;

    private NodeFigures Of(
        NodeSnapshot seen,
        ClusterStatus status,
        ImmutableArray<LinkFigures> links,
        TimeSpan leaseMargin,
        TimeSpan answerTime
    )
    {
        var definition = seen.State.Definition ?? identity.Definition;
        var voters = StatusReport.VotersOf(seen, definition);
        var (connected, needed) = (StatusReport.ConnectedOf(identity, seen, definition, voters), voters.Count / 2 + 1);
        var reachesMajority = connected >= needed || seen.LeaseRemaining > TimeSpan.Zero;
        return new NodeFigures(
            seen,
            definition,
            links,
            leaseMargin,
            log.Leadership,
            log.Figures,
            status.Cluster.HasQuorum,
            connected,
            needed,
            status.Protection,
            answerTime
        )
        {
            Status = status,
            Replicas = ReplicaStatus.AllReadings(status, seen).ToLookup(reading => reading.Gauge),
            IsCurrent =
                !status.IsRemoved
                && _currency.IsCurrent(
                    MonotonicClock.Now,
                    status.Cluster.HasQuorum,
                    reachesMajority,
                    definition.Timing.ElectionTimeout
                ),
            LongestCollection = loop.Pauses.Longest,
        };
    }
}
