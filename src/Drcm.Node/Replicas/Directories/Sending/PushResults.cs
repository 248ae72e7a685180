using System.Collections.Concurrent;
using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Directories.Sending;

/// <summary>Results of this node's pushes: the newest to each node, counters for the metrics, and which results the log
/// does not have yet. Thread-safe.</summary>
/// <remarks>A push is an rsync run that replicates a directory. Pushes repeat on a schedule, so <c>Replicator</c>
/// reports only changes to the cluster log. The token changes with each new ownership of the directory.</remarks>
internal sealed class PushResults
{
    private readonly ConcurrentDictionary<(string Name, NodeId To), PushResult> _newest = new();
    private readonly ConcurrentDictionary<
        (string Name, NodeId To),
        (LogIndex Token, LogIndex Epoch, bool IsComplete, string Text)
    > _reported = new();
    private readonly ConcurrentDictionary<(string Name, PushOutcome Outcome), long> _counts = new();
    private readonly ConcurrentDictionary<(string Name, NodeId To), TimeSpan> _completeAt = new();

    /// <summary>Receives the name of a directory whose push is complete after one that was not.</summary>
    public Action<string>? Recovered { get; set; }

    public PushResult? Newest(string name, NodeId to) => _newest.GetValueOrDefault((name, to));

    /// <summary>Monotonic time of the newest complete push; null: none since the daemon's start.</summary>
    public TimeSpan? CompleteAt(string name, NodeId to) => _completeAt.TryGetValue((name, to), out var at) ? at : null;

    public IEnumerable<(string Name, PushOutcome Outcome, long Count)> Counts() =>
        _counts.Select(c => (c.Key.Name, c.Key.Outcome, c.Value));

    public IEnumerable<(string Name, NodeId To, TimeSpan At)> Complete() =>
        _completeAt.Select(c => (c.Key.Name, c.Key.To, c.Value));

    /// <summary>Forgets that a result was reported, because the log did not record it. The next result is then reported
    /// again.</summary>
    public void ForgetReported(string name, NodeId to) => _reported.TryRemove((name, to), out _);

    /// <summary>Records the result of a push.</summary>
    /// <param name="epoch">Changes each time the receiving node comes up.</param>
    /// <returns>Whether the push is reported to the log: the first complete one under a token, after a failure, or
    /// since the other node came up; a failure with a new reason; a new warning; and the last one of a handover. A
    /// cancelled push (<c>Ended</c>) is never reported.</returns>
    public bool Add(string name, NodeId to, PushResult result, LogIndex epoch, bool isLast)
    {
        var key = (name, to);
        var hadFailed = Newest(name, to) is { Outcome: not PushOutcome.Complete };
        _newest[key] = result;
        _counts.AddOrUpdate((name, result.Outcome), 1, (_, count) => count + 1);
        if (result.Outcome == PushOutcome.Ended)
            return false;
        var isComplete = result.Outcome == PushOutcome.Complete;
        if (isComplete)
            _completeAt[key] = result.EndedAt;
        if (isComplete && hadFailed)
            Recovered?.Invoke(name);
        var (known, news) = (
            _reported.GetValueOrDefault(key),
            (result.Token, epoch, isComplete, Text: isComplete ? result.Warning : result.Detail)
        );
        // A push that sends nothing cannot repeat a warning.
        if (!isLast && (known == news || (isComplete && known with { Text = "" } == news)))
            return false;
        _reported[key] = news;
        return true;
    }
}
