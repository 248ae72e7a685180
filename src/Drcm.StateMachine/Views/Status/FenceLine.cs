using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.Decisions.Requests;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status;

/// <summary>How the answering node fences another node.</summary>
/// <param name="Agent">Name or path of the fence agent.</param>
/// <param name="Means">What the agent does, and how long it may take: for people.</param>
/// <param name="Problem">Why the fencing will fail, or will not release everything; empty if nothing is wrong.</param>
public sealed record FenceLine(string Node, string Agent, string Means, string Problem, string Remedy)
{
    /// <summary>Failed attempts since the last success, by the leader or by a node of a pair; null if none are
    /// known.</summary>
    public FailedFenceLine? Failed { get; init; }

    /// <summary>Sorted by node.</summary>
    public static ImmutableArray<FenceLine> Of(
        ClusterDefinition definition,
        ImmutableArray<FenceMeans> means,
        ImmutableSortedDictionary<NodeId, FenceTries> tries,
        DateTimeOffset at
    ) =>
        [
            .. means
                .OrderBy(m => m.Node)
                .Select(m => Of(definition, m, tries.GetValueOrDefault(m.Node, FenceTries.None), at)),
        ];

    /// <summary>Failed attempts that the leader has reported in the log, for a node that does not lead.</summary>
    /// <param name="events">Events in the order of the log, with their times as far as they are known.</param>
    public static ImmutableSortedDictionary<NodeId, FenceTries> Reported(
        ClusterState state,
        IEnumerable<(DateTimeOffset At, ClusterEvent Event)> events,
        DateTimeOffset now
    )
    {
        var waiting = state
            .Nodes.Values.Where(n => FenceNodes.NeedsFencing(state, n))
            .Select(n => n.Id)
            .ToImmutableSortedSet();
        var tries = new SortedDictionary<NodeId, FenceTries>();
        if (waiting.IsEmpty)
            return ImmutableSortedDictionary<NodeId, FenceTries>.Empty;
        foreach (var (at, happened) in events)
        {
            if (happened is NodeDown down)
                tries.Remove(down.Node);
            if (happened is not NodeFencingFailed failed || !waiting.Contains(failed.Node))
                continue;
            var first = tries.TryGetValue(failed.Node, out var known) ? known.SinceFirst : now - at;
            tries[failed.Node] = new FenceTries(false, failed.Attempts, now - at)
            {
                SinceFirst = first,
                Why = failed.Detail,
            };
        }
        return tries.ToImmutableSortedDictionary();
    }

    private static FenceLine Of(ClusterDefinition definition, FenceMeans means, FenceTries tries, DateTimeOffset at)
    {
        var finding = means
            .Findings(definition)
            .FirstOrDefault(f => f.Severity == Severity.Error || means.Agent.Problem is not null);
        return new FenceLine(
            means.Node.Value,
            means.Fence.Agent,
            means.Words,
            finding?.What ?? "",
            finding?.Remedy ?? ""
        )
        {
            Failed = tries.Failed > 0 ? new FailedFenceLine(tries.Failed, at - tries.SinceFirst, tries.Why) : null,
        };
    }
}

/// <param name="Attempts">Number of failures in a row.</param>
/// <param name="Since">When the first of them ended.</param>
/// <param name="Why">Why the last one failed, in the agent's words.</param>
public sealed record FailedFenceLine(int Attempts, DateTimeOffset Since, string Why);
