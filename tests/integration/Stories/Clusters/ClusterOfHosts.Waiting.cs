using System.Diagnostics;
using Drcm.Cli.Connection;
using Drcm.StateMachine.Cluster;
using Drcm.StateMachine.Control;
using Drcm.StateMachine.Events;

namespace Drcm.Integration.Tests.Stories.Clusters;

/// <content>Waits for states of the cluster, and reports the present one in a failure.</content>
internal sealed partial class ClusterOfHosts
{
    private const int LinesShown = 30;

    /// <summary>Only a failure waits this long. On a busy machine, everything takes a few seconds.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Waits until the status of this daemon fulfils the condition.</summary>
    public Task<ClusterStatus> UntilAsync(
        HostDaemon by, string what, Func<ClusterStatus, bool> condition, CancellationToken cancellationToken) =>
        WaitAsync([by], what, condition, cancellationToken);

    /// <summary>Waits until the status of every running daemon fulfils the condition.</summary>
    public Task<ClusterStatus> UntilAllAsync(string what, Func<ClusterStatus, bool> condition, CancellationToken cancellationToken) =>
        WaitAsync([.. Daemons.Where(d => d.IsRunning)], what, condition, cancellationToken);

    /// <summary>Waits for the result of an observer, but no longer than the time limit.</summary>
    public async Task<T> WithinPatienceAsync<T>(string what, Func<CancellationToken, Task<T>> wait, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Patience);
        try
        {
            return await wait(limit.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException(await ReportAsync(what, cancellationToken), e);
        }
    }

    /// <summary>Waits until the resources on a host fulfil the condition. It looks at the host itself, and does not ask the daemon.</summary>
    public async Task<HostView> UntilSeenAsync(
        HostDaemon on, string what, Func<HostView, bool> condition, CancellationToken cancellationToken)
    {
        return await WithinPatienceAsync(
            what,
            async limit =>
            {
                while (true)
                {
                    var view = await HostView.OfAsync(on.Host, limit);
                    if (condition(view)) return view;
                    await Task.Delay(LookInterval, limit);
                }
            },
            cancellationToken);
    }

    /// <summary>Asks for the status, and ends each wait for failback in it as an operator would: hosts of tests die
    /// much more often than three times an hour.</summary>
    /// <returns>Null: the daemon does not answer.</returns>
    public static async Task<ClusterStatus?> AttendAsync(HostDaemon daemon, CancellationToken cancellationToken)
    {
        var status = await TryStatusAsync(daemon, cancellationToken);
        var waiting = status?.Nodes.FirstOrDefault(
            n => n is { DelaysFailback: true, Status: NodeStatus.Up, Standby: StandbyKind.None });
        if (waiting is null || !status!.Cluster.HasQuorum) return status;
        try
        {
            var request = new ControlRequest(ControlProtocol.Version, ControlProtocol.NodeActivate, Node: waiting.Name);
            _ = await daemon.Control.CommandAsync(request, cancellationToken);
        }
        catch (ControlException)
        {
            // The next look repeats it.
        }
        return status;
    }

    private async Task<ClusterStatus> WaitAsync(
        HostDaemon[] daemons, string what, Func<ClusterStatus, bool> condition, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            ClusterStatus? good = null;
            foreach (var daemon in daemons)
            {
                good = await AttendAsync(daemon, cancellationToken) is { } status && condition(status) ? status : null;
                if (good is null) break;
            }
            if (good is not null) return good;
            if (Stopwatch.GetElapsedTime(started) > Patience) throw new TimeoutException(await ReportAsync(what, cancellationToken));
            await Task.Delay(LookInterval, cancellationToken);
        }
    }

    private Task<string> ReportAsync(string what, CancellationToken cancellationToken) =>
        TellAsync($"not within {Patience.TotalSeconds} s: {what}", cancellationToken);

    /// <summary>Text for the message of a failure: what runs on each host, the status that each daemon reports, and the last lines of its log.</summary>
    public async Task<string> TellAsync(string headline, CancellationToken cancellationToken)
    {
        var text = new StringBuilder(headline).Append('\n');
        foreach (var daemon in Daemons)
        {
            text.Append($"== {daemon.Name}: host {(daemon.Host.IsOn ? "on" : "off")}, daemon {daemon.Standing}\n");
            if (daemon.Host.IsOn) text.Append($"seen on it: {await HostView.OfAsync(daemon.Host, cancellationToken)}\n");
            if (await TryStatusAsync(daemon, cancellationToken) is { } status) Describe(text, status);
            foreach (var line in daemon.LastLines(LinesShown).Concat(daemon.IsRunning ? [] : daemon.LastPrinted(LinesShown))) text.Append($"    {line}\n");
        }
        return text.ToString();
    }

    private static void Describe(StringBuilder text, ClusterStatus status)
    {
        var cluster = status.Cluster;
        text.Append($"leader {cluster.Leader}, quorum {cluster.HasQuorum}, lease {cluster.LeaseRemainingMs} ms, applied {cluster.Applied}\n");
        if (cluster.Pair is { } pair) text.Append($"  {pair}\n");
        foreach (var node in status.Nodes) text.Append($"  {node.Name} {node.Status} {node.Standby} heard {node.HeardMs} ms: {node.Reason}\n");
        foreach (var slot in status.Slots) text.Append($"  {slot.Slot} {slot.Phase} on {slot.Owner}: {slot.Reason} {slot.LastFailure}\n");
        foreach (var database in status.Databases)
        {
            text.Append($"  {database.Database} on {database.Primary}, needs {database.Needed}, in force {database.IsListInForce}: {database.WhyNoPrimary} {database.WhyNoSuccessor}\n");
            foreach (var copy in database.Copies) text.Append($"    {copy}\n");
        }
    }
}
