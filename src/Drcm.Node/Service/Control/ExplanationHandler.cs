using Drcm.Consensus;
using Drcm.Node.History.Observation;
using Drcm.Node.Loop;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Service.Control;

/// <summary>Answers <c>drcm why</c> from this node's projection, the reports that it has received, and the events that
/// it still has.</summary>
internal sealed class ExplanationHandler(NodeLoop loop, IReplicatedLog log, NodeView events)
{
    public async Task<(ImmutableArray<Explanation> Answers, string WhyNot)> AnswerAsync(
        string name,
        DateTimeOffset? at,
        CancellationToken cancellationToken
    )
    {
        if (at is { } then)
            return await PastAsync(name, then, cancellationToken);
        var (seen, isLeading) = await loop.AskAsync((core, now) => (core.SnapshotAt(now), core.IsLeading))
            .WaitAsync(cancellationToken);
        var lines = new List<EventLine>();
        await foreach (var line in events.EventsAsync(0, follow: false, cancellationToken))
            lines.Add(line);
        var status = events.StatusOf(seen);
        var answers = Why.Of(seen.State, WhyFacts.Of(status, seen.View, isLeading), lines, name, out var whyNot);
        return ([.. answers.Select(a => a with { Findings = Health.About(status, a.Subject) })], whyNot);
    }

    /// <summary>The state after the newest entry that is not stamped later than <paramref name="at"/>, rebuilt from the
    /// beginning of this node's log.</summary>
    private async Task<(ImmutableArray<Explanation> Answers, string WhyNot)> PastAsync(
        string name,
        DateTimeOffset at,
        CancellationToken cancellationToken
    )
    {
        if (!EventReader.CanReplay(log))
            return ([], $"{EventReader.WhyNoReplay}; drcm audit --at shows the owners at that time");
        var newest = await loop.AskAsync((core, _) => core.State.Version).WaitAsync(cancellationToken);
        var (state, past) = (ClusterState.Empty, (ClusterState?)null);
        var lines = new List<EventLine>();
        var (begins, linesThen) = (LogIndex.None, 0);
        await foreach (var entry in log.ReadCommittedAsync(0, cancellationToken))
        {
            var index = new LogIndex(entry.Index);
            (state, var applied) = AppliedEntry.Take(state, entry);
            if (applied is null)
                begins = index;
            else
            {
                lines.AddRange(applied.Lines);
                if (applied.Batch.At <= at)
                    (past, linesThen) = (state, lines.Count);
            }
            if (index >= newest)
                break;
        }
        if (past is not null)
            return (Why.Of(past, WhyFacts.Past, lines.Take(linesThen), name, out var whyNot), whyNot);
        return (
            [],
            begins == LogIndex.None
                ? "this node's log begins later than that"
                : $"this node's log begins after entry {begins}, later than that; drcm audit --at shows the "
                    + "owners at that time"
        );
    }
}
