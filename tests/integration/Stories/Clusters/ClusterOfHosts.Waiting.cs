using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Stories.Clusters;

/// <content>Waits for states of the cluster, and reports the present one in a failure.</content>
internal sealed partial class ClusterOfHosts
{
    private const int LinesShown = 30;

    /// <summary>Waits until the status of this daemon fulfils the condition.</summary>
    public Task<ClusterStatus> UntilAsync(
        HostDaemon by,
        string what,
        Func<ClusterStatus, bool> condition,
        CancellationToken cancellationToken
    ) => WaitAsync([by], what, condition, cancellationToken);

    /// <summary>Waits until the status of every running daemon fulfils the condition.</summary>
    public Task<ClusterStatus> UntilAllAsync(
        string what,
        Func<ClusterStatus, bool> condition,
        CancellationToken cancellationToken
    ) => WaitAsync([.. Daemons.Where(d => d.IsRunning)], what, condition, cancellationToken);

    /// <summary>Waits until every daemon reports that everything runs at home.</summary>
    public Task<ClusterStatus> UntilAtHomeAsync(CancellationToken cancellationToken) =>
        WaitAsync([.. Daemons], "everything runs at home", IsAtHome, cancellationToken);

    /// <summary>Waits for the result of an observer.</summary>
    public Task<T> WithinTimeoutAsync<T>(
        string what,
        Func<CancellationToken, Task<T>> wait,
        CancellationToken cancellationToken
    ) => Wait.ForAsync(what, wait, cancellationToken, () => TellAsync("", cancellationToken));

    /// <summary>Waits for something that the story looks at by itself.</summary>
    public Task UntilAsync(
        string what,
        Func<CancellationToken, Task<bool>> holds,
        CancellationToken cancellationToken
    ) => Wait.UntilAsync(what, holds, cancellationToken, () => TellAsync("", cancellationToken));

    /// <inheritdoc cref="UntilAsync(string, Func{CancellationToken, Task{bool}}, CancellationToken)"/>
    public Task UntilAsync(string what, Func<bool> holds, CancellationToken cancellationToken) =>
        UntilAsync(what, _ => Task.FromResult(holds()), cancellationToken);

    /// <summary>Waits until the resources on a host fulfil the condition. It looks at the host itself, and does not ask
    /// the daemon.</summary>
    public async Task<HostView> UntilSeenAsync(
        HostDaemon on,
        string what,
        Func<HostView, bool> condition,
        CancellationToken cancellationToken
    )
    {
        HostView? view = null;
        await UntilAsync(
            what,
            async limit => condition(view = await HostView.OfAsync(on.Host, limit)),
            cancellationToken
        );
        return view!;
    }

    /// <summary>Waits until a daemon has applied such an event.</summary>
    public Task UntilEventAsync(
        HostDaemon of,
        string what,
        Func<EventLine, bool> isIt,
        CancellationToken cancellationToken
    ) => UntilAsync(what, async limit => (await EventsAsync(of, limit)).Any(isIt), cancellationToken);

    private async Task<ClusterStatus> WaitAsync(
        HostDaemon[] daemons,
        string what,
        Func<ClusterStatus, bool> condition,
        CancellationToken cancellationToken
    )
    {
        ClusterStatus? status = null;
        await UntilAsync(
            what,
            async limit =>
            {
                foreach (var daemon in daemons)
                {
                    status = await TryStatusAsync(daemon, limit);
                    if (status is null || !condition(status))
                        return false;
                }
                return status is not null;
            },
            cancellationToken
        );
        return status!;
    }

    /// <summary>Text for the message of a failure: what runs on each host, the status that each daemon reports, and the
    /// last lines of its log.</summary>
    public async Task<string> TellAsync(string headline, CancellationToken cancellationToken)
    {
        var text = new StringBuilder(headline).Append('\n');
        foreach (var daemon in Daemons)
        {
            text.Append($"== {daemon.Name}: host {(daemon.Host.IsOn ? "on" : "off")}, daemon {daemon.Standing}\n");
            if (daemon.Host.IsOn)
                text.Append($"seen on it: {await HostView.OfAsync(daemon.Host, cancellationToken)}\n");
            if (await TryStatusAsync(daemon, cancellationToken) is { } status)
                Describe(text, status);
            foreach (
                var line in daemon.LastLines(LinesShown).Concat(daemon.IsRunning ? [] : daemon.LastPrinted(LinesShown))
            )
                text.Append($"    {line}\n");
        }
        return text.ToString();
    }

    private static void Describe(StringBuilder text, ClusterStatus status)
    {
        var cluster = status.Cluster;
        text.Append(
            $"leader {cluster.Leader}, quorum {cluster.HasQuorum}, lease {cluster.LeaseRemainingMs} ms, "
                + $"applied {cluster.Applied}\n"
        );
        if (cluster.Pair is { } pair)
            text.Append($"  {pair}\n");
        foreach (var node in status.Nodes)
            text.Append($"  {node.Name} {node.Status} {node.Standby} heard {node.HeardMs} ms: {node.Reason}\n");
        foreach (var slot in status.Slots)
            text.Append($"  {slot.Slot} {slot.Phase} on {slot.Owner}: {slot.Reason} {slot.LastFailure}\n");
        foreach (var database in status.Databases)
        {
            text.Append(
                $"  {database.Database} on {database.Primary}, needs {database.Needed}, "
                    + $"in force {database.IsListInForce}: {database.WhyNoPrimary} {database.WhyNoSuccessor}\n"
            );
            foreach (var copy in database.Copies)
                text.Append($"    {copy}\n");
        }
    }
}
