using Drcm.Consensus.Membership;
using Drcm.Node.History.Metrics;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;
using Drcm.Node.Loop;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Scraping;

/// <summary>Asks the node loop once for each scrape; every instrument reads the same answer.</summary>
internal sealed class FigureCollector(NodeIdentity identity, NodeLoop loop, ClusterLog log, LeaseMargin leaseMargin, Func<ProtectionFacts> protection) : IFigures
{
    /// <summary>A loop that does not answer for this long hangs, or its host does. The previous answer is then used, and
    /// <see cref="NodeFigures.AnswerTime"/> shows that.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>One collection reads all instruments within this time.</summary>
    private static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(2);

    private volatile NodeFigures? _newest;
    private long _takenAt = long.MinValue;

    public NodeFigures? Newest
    {
        get
        {
            if (MonotonicClock.Now.Ticks - Interlocked.Read(ref _takenAt) <= FreshFor.Ticks) return _newest;
#pragma warning disable VSTHRD002 // A scrape has asked before; an exporter that pushes has a thread of its own, which may wait, and for a bounded time.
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
            var (seen, links, low) = await loop.AskAsync((core, now) => (core.SnapshotAt(now), core.Links(now), leaseMargin.Read(now)))
                .WaitAsync(Patience, cancellationToken);
            _newest = Of(seen, links, low, MonotonicClock.Now - asked);
            Refreshed?.Invoke(_newest);
        }
        catch (TimeoutException)
        {
            _newest = _newest is { } old ? old with { AnswerTime = MonotonicClock.Now - asked } : null;
        }
        Interlocked.Exchange(ref _takenAt, MonotonicClock.Now.Ticks);
    }

    private NodeFigures Of(NodeSnapshot seen, ImmutableArray<LinkFigures> links, TimeSpan leaseMargin, TimeSpan answerTime)
    {
        var definition = seen.State.Definition ?? identity.Definition;
        var voters = StatusReport.VotersOf(seen, definition);
        return new NodeFigures(
            seen, definition, links, leaseMargin, log.Leadership, log.Figures,
            StatusReport.HasQuorum(identity, seen, definition, log.Leadership),
            StatusReport.ConnectedOf(identity, seen, definition, voters),
            (voters.Count / 2) + 1,
            protection().Lines(definition, identity.Id),
            answerTime)
        {
            LongestCollection = loop.Pauses.Longest,
        };
    }
}
