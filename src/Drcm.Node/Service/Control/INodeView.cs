using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Control;

/// <summary>What a node shows on its control socket, over HTTP and in a report.
/// Called from any thread, also many at once.</summary>
internal interface INodeView
{
    /// <summary>What this node knows by itself.</summary>
    Task<ClusterStatus> StatusAsync(CancellationToken cancellationToken);

    /// <summary>The status for people and monitoring: with what the leader knows of the nodes that this one does not
    /// hear.</summary>
    Task<ClusterStatus> SharedStatusAsync(CancellationToken cancellationToken) => StatusAsync(cancellationToken);

    /// <summary>The state of the cluster, without secrets.</summary>
    Task<StateFile> StateAsync(CancellationToken cancellationToken);

    /// <summary>A report of the audit history, in pieces.</summary>
    /// <param name="words">The options of <c>drcm audit</c>.</param>
    /// <exception cref="History.LogTool.UsageException">The options are wrong, or name something that is not in the
    /// history.</exception>
    /// <exception cref="IOException">The history cannot be read now.</exception>
    IAsyncEnumerable<string> ReportAsync(ImmutableArray<string> words, CancellationToken cancellationToken);

    /// <summary>Committed events above <paramref name="afterIndex"/>, in log order. With <paramref name="follow"/>,
    /// continues with new events until
    /// cancelled; otherwise ends at the newest one.</summary>
    IAsyncEnumerable<EventLine> EventsAsync(long afterIndex, bool follow, CancellationToken cancellationToken);

    /// <summary>The newest events that are committed now and that a filter accepts.</summary>
    /// <returns>The events, and the index of the newest entry that was checked.</returns>
    async Task<(IReadOnlyCollection<EventLine> Lines, long UpTo)> NewestEventsAsync(
        long afterIndex,
        int count,
        EventFilter filter,
        CancellationToken cancellationToken
    )
    {
        var newest = new Queue<EventLine>(count);
        await foreach (var line in EventsAsync(afterIndex, follow: false, cancellationToken))
        {
            afterIndex = line.Index;
            if (count == 0 || !filter.Accepts(line))
                continue;
            if (newest.Count == count)
                newest.Dequeue();
            newest.Enqueue(line);
        }
        return (newest, afterIndex);
    }
}
