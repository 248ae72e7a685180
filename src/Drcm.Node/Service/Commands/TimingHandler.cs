using Drcm.Consensus;
using Drcm.Consensus.Transport;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Commands;

/// <summary>Records the pauses that this node measures, and answers <c>drcm timing</c> with those of all
/// nodes.</summary>
internal sealed class TimingHandler(NodeId self, NodeLoop loop, IPeerRequests peers, PauseHistory history)
{
    /// <summary>A multiple of the interval of the daemon's other checks, so that it wakes up once for all.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        peers.Serve(PeerKind.Pauses, async (_, stop) => await OwnAnswerAsync(stop));
        while (true)
        {
            await CommonPause.EndAsync(Interval, cancellationToken);
            await RecordAsync(cancellationToken);
        }
    }

    /// <returns>Null: this node knows no configuration of the cluster yet.</returns>
    public async Task<TimingAdvice?> AdviseAsync(DateTimeOffset? since, CancellationToken cancellationToken)
    {
        var seen = await loop.AskAsync((core, now) => core.SnapshotAt(now)).WaitAsync(cancellationToken);
        if (seen.State.Definition is not { } definition)
            return null;
        var answers = await Task.WhenAll(
            definition
                .Nodes.Where(n => n is { IsActive: true, IsWitness: false })
                .Select(async n => (Node: n.Id.Value, Bytes: await FetchAsync(n.Id, cancellationToken)))
        );
        var today = TimeProvider.System.GetUtcNow();
        var advice = TimingAdvice.Of(
            seen.State,
            answers
                .SelectMany(a => a.Bytes is [_, .. var lines] ? PauseHistory.Decode(lines, a.Node) : [])
                .Where(p => !(p.At < since) && (today - p.At).Duration().TotalDays <= Pause.DaysKept),
            new RoundTrip(seen.Links.Max(link => link.Least) ?? TimeSpan.Zero),
            [.. answers.Where(a => a.Bytes is []).Select(a => a.Node)],
            isLonger: answers.All(a => a.Bytes is [1, ..])
        );
        var disks =
            from node in definition.Nodes
            let flushes = seen.RecentReportOf(node.Id)?.Flushes
            where flushes is not null
            select SpoolDisk.Of(node.Id, flushes.Value);
        return advice with { Disks = [.. disks] };
    }

    private async Task RecordAsync(CancellationToken cancellationToken)
    {
        if (await loop.AskAsync((core, _) => core.TakePause()).WaitAsync(cancellationToken) is { } pause)
            history.Add(pause);
    }

    /// <summary>One byte that says whether this node has the longer lease, then the lines of its history.</summary>
    private async Task<byte[]> OwnAnswerAsync(CancellationToken cancellationToken)
    {
        await RecordAsync(cancellationToken);
        var seen = await loop.AskAsync((core, now) => core.SnapshotAt(now)).WaitAsync(cancellationToken);
        return [Convert.ToByte(seen.Lease > seen.State.Definition?.Timing.Lease), .. history.Encode()];
    }

    /// <returns>Empty: the node does not answer, or may not know the question.</returns>
    private async Task<byte[]> FetchAsync(NodeId node, CancellationToken cancellationToken)
    {
        if (node == self)
            return await OwnAnswerAsync(cancellationToken);
        if (loop.State.Level < FeatureLevel.Fifth)
            return [];
        try
        {
            var answer = await peers.AskAsync(node.Value, PeerKind.Pauses, default, cancellationToken);
            return answer.ToArray();
        }
        catch (PeerUnreachableException)
        {
            return [];
        }
    }
}
