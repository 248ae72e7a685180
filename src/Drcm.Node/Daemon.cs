using Drcm.Consensus;
using Drcm.Consensus.Membership;
using Drcm.Node.History.Audit;
using Drcm.Node.Host;
using Drcm.Node.Host.Memory;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Addresses;
using Drcm.Node.Resources.Checks;
using Drcm.Node.Resources.Mounts;
using Drcm.Node.Service.Alerts;
using Drcm.Node.Service.Control;
using Drcm.Node.Service.Http;
using Drcm.Node.Service.Rotation;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Drcm.Node;

/// <summary>Starts the parts of a node in order, watches them, and ends them in order. If any part ends, the daemon
/// ends.</summary>
internal sealed partial class Daemon(DaemonParts parts, IHostApplicationLifetime lifetime, ILogger<Daemon> logger)
    : IHostedService,
        IAsyncDisposable
{
    /// <summary>Longest handover; after this, the process ends without completing it. A caller that waits for the
    /// process must not wait indefinitely.</summary>
    private static readonly TimeSpan HandoverMax = TimeSpan.FromSeconds(90);

    /// <summary>Timeout for handing over the leadership at the end. Short, because that step is optional.</summary>
    private static readonly TimeSpan ResignMax = TimeSpan.FromSeconds(1);

    /// <summary>Without a quorum, the audit history starts after this time, so that people can read what is
    /// there.</summary>
    private static readonly TimeSpan AuditDelayMax = TimeSpan.FromSeconds(10);

    /// <summary>Without a quorum, HTTP starts after this time, because metrics and health are needed most
    /// then.</summary>
    private static readonly TimeSpan HttpDelayMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan AlertDelayMax = TimeSpan.FromSeconds(10);

    /// <summary>Interval of the checks whether the ports and addresses in use are those of the cluster. Long enough for
    /// all nodes to read a change in the log.</summary>
    private static readonly TimeSpan PlacesInterval = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _stopping = new();
    private readonly List<Task> _pumps = [];
    private readonly Lock _ending = new();
    private Task? _ended;
    private volatile bool _isToldToEnd;
    private readonly TaskCompletionSource _mustRestart = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _upToDate = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Non-zero when a part failed.</summary>
    public int ExitCode { get; private set; }

    /// <summary>Set if the log contains something that this release does not support; otherwise null.</summary>
    public StartupException? Refusal { get; private set; }

    /// <summary>The daemon ends because <c>drcm node remove</c> has taken its node out of the cluster.</summary>
    public bool IsDismissed => parts.Dismissed.IsCompleted;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        parts.Peers.Received = parts.Loop.DeliverFrame;
        parts.Loop.Start();
        parts.Watch.Start();
        parts.Links.Start();
        parts.Checks.Start();
        await StartLogAsync(cancellationToken);
        _pumps.Add(WatchAsync("the log", FollowLogAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("the first reading of the log", TellUpToDateAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("leadership", FollowLeadershipAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("the node loop", parts.Loop.Ended));
        _pumps.Add(WatchAsync("cm.cfg", parts.OwnFile.RunAsync(ReadOwnFile, _stopping.Token)));
        _pumps.Add(WatchAsync("the databases", parts.Databases.Failed.WaitAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("the election times", parts.Elections.RunAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("the history of pauses", parts.Timing.RunAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("the lists of connections", parts.Connections.RunAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("the key rotation", parts.Rotator.RunAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("the replication", parts.Replicator.RunAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("the data that are set aside", parts.SetAside.RunAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("the table of mounts", parts.Mounts.RunAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("the replicated disks", parts.FollowDisks(_stopping.Token)));
        _pumps.Add(WatchAsync("the readiness of this host", parts.Readiness.RunAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("the audit history", StartLaterAsync(parts.Audit.Start, AuditDelayMax, _stopping.Token)));
        _pumps.Add(WatchAsync("alerts", RunAlertsAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("HTTP", StartLaterAsync(parts.Http.Start, HttpDelayMax, _stopping.Token)));
        _pumps.Add(WatchAsync("the places of the nodes", FollowPlacesAsync(_stopping.Token)));
        _pumps.Add(WatchAsync("spare memory", SpareMemory.ReturnAsync(_stopping.Token)));
        await parts.Control.StartAsync(cancellationToken);
        LogStarted(parts.Identity.Id.Value, parts.Identity.ConfigFile);
        _ = RestartWhenNeededAsync();
        _ = EndIfDismissedAsync();
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        _isToldToEnd = true;
        return EndAsync(cancellationToken);
    }

    public ValueTask DisposeAsync()
    {
        _stopping.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Ends the parts once, even if it is called several times.</summary>
    private Task EndAsync(CancellationToken cancellationToken)
    {
        lock (_ending)
            return _ended ??= EndPartsAsync(cancellationToken);
    }

    /// <summary>Hands over the resources, then the leadership. Then ends the loop, and closes sockets and
    /// files.</summary>
    private async Task EndPartsAsync(CancellationToken cancellationToken)
    {
        // A container ends with its daemon.
        var isOfHost =
            ExitCode == 0 && (Container.IsInside || await HostShutdown.Of(parts.Identity.Id).HasBegunAsync());
        if (ExitCode == 0)
        {
            parts.Replicator.BeginShutdown();
            parts.Loop.Shutdown(isOfHost);
            await Task.WhenAny(parts.Loop.Left, parts.Loop.Ended, Task.Delay(HandoverMax, cancellationToken));
            if (!parts.Loop.Left.IsCompleted)
                LogHandoverCut(HandoverMax.TotalSeconds);
            parts.FloatingAddresses.RemoveGate();
            await ResignAsync();
            await parts.Databases.UntilRestartedAsync();
        }
        await parts.Control.StopAsync(cancellationToken);
        await _stopping.CancelAsync();
        await parts.Http.DisposeAsync();
        parts.Loop.Dispose();
        if (parts.Loop.Left.IsCompleted)
            parts.Guard.Acknowledge();
        parts.FloatingAddresses.Dispose();
        parts.Udp.Dispose();
        await Task.WhenAll(_pumps);
        parts.Mounts.Dispose();
        parts.Links.Dispose();
        parts.Checks.Dispose();
        // A removed node keeps its replica until it reads of the next primary, and may be dismissed before that.
        if (isOfHost || IsDismissed)
            await parts.Databases.ShutDownAsync();
        await parts.Databases.DisposeAsync();
        parts.Exits.Dispose();
        parts.Audit.Dispose();
        if (parts.Loop.LostHistory is { } lost)
            parts.Audit.SetAsideAs(lost);
        parts.Replicator.Dispose();
        await parts.Log.DisposeAsync();
        // Disposed before the guard gets its order to end, because the supervisor would replace the guard.
        parts.Watch.Dispose();
        if (ExitCode == 0)
            parts.Guard.Leave();
        LogStopped();
    }

    private async Task ResignAsync()
    {
        using var timeout = new CancellationTokenSource(ResignMax);
        try
        {
            await parts.Log.ResignAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            LogNotResigned();
        }
    }

    /// <summary>Restarts the daemon when this node has joined a newer history, the ports and addresses of the
    /// cluster have changed, or its log cannot be used any more. There is no handover, as after a crash. The service
    /// manager notices neither the end nor the start.</summary>
    private async Task RestartWhenNeededAsync()
    {
        await Task.WhenAny(parts.Loop.Superseded, _mustRestart.Task);
        ExitCode = 1;
        await EndAsync(CancellationToken.None);
        if (_isToldToEnd)
            return;
        parts.Guard.Acknowledge();
        if (_foundDamage is { } damage)
            LogDamageNote.Leave(damage);
        LogNotAnew(SameProcess.BeginAnew());
        lifetime.StopApplication();
    }

    private async Task EndIfDismissedAsync()
    {
        await parts.Dismissed;
        LogDismissed();
        lifetime.StopApplication();
    }

    private void ReadOwnFile(string digest)
    {
        parts.Loop.ReadOwnFile(digest);
        parts.Readiness.LookAgain();
    }

    private async Task FollowLogAsync(CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var entry in parts.Log.ReadCommittedAsync(0, cancellationToken))
                parts.Loop.Commit(entry);
        }
        catch (Exception e) when (e is UnknownEventException or CorruptEventException or StateSnapshotException)
        {
            if ((e as UnknownEventException ?? e.InnerException as UnknownEventException)?.Level is { } level)
                parts.Loop.MarkFeatures(level);
            Refusal = new StartupException(e);
            throw Refusal;
        }
    }

    /// <summary>Reports to the loop that the log has been read. Only then can a node know that the configuration does
    /// not contain it.</summary>
    private async Task TellUpToDateAsync(CancellationToken cancellationToken)
    {
        await parts.Loop.CatchUpAsync(parts.Log, cancellationToken);
        parts.Loop.UpToDate();
        _upToDate.TrySetResult();
        await FollowFormerSpoolAsync(cancellationToken);
        await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
    }

    /// <summary>Restarts with a greater incarnation if a former spool had one. That is asked once, so two daemons
    /// with one name do not overtake each other again and again (O12).</summary>
    private async Task FollowFormerSpoolAsync(CancellationToken cancellationToken)
    {
        var found = await parts.Loop.AskAsync((core, _) => core.RunOfAnotherSpool).WaitAsync(cancellationToken);
        if (found is not { } former)
            return;
        if (!BestEffort.Do(() => IncarnationFile.ContinueAfter(parts.Identity.Local.SpoolDir, former)))
            return;
        LogFormerSpool(former.Value);
        _mustRestart.TrySetResult();
    }

    /// <summary>Starts a part that would take processor time from a starting daemon. The part starts when the log has
    /// been read, or after a while without a leader.</summary>
    private async Task StartLaterAsync(Action start, TimeSpan delayMax, CancellationToken cancellationToken)
    {
        await Task.WhenAny(_upToDate.Task, Task.Delay(delayMax, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        start();
        await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
    }

    /// <summary>Runs the alert dispatcher. It starts after the daemon has read the log, because older entries are
    /// history. Without a quorum, it starts after a delay.</summary>
    private async Task RunAlertsAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAny(_upToDate.Task, Task.Delay(AlertDelayMax, cancellationToken));
        await parts.Alerts.RunAsync(cancellationToken);
    }

    /// <summary>Restarts the daemon when the cluster's ports or addresses have changed, because only a restart applies
    /// them. Without a leader, it also checks those of cm.cfg: the other nodes may already use them.</summary>
    private async Task FollowPlacesAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await CommonPause.EndAsync(PlacesInterval, cancellationToken);
            var (used, inForce) = (parts.Addresses.Places, parts.Loop.State.Definition);
            var isAway = inForce is not null && !NodePlaces.AreSame(used, inForce);
            if (
                !isAway
                && (parts.Log.Leadership.Leader is not null || NodePlaces.AreSame(used, parts.Identity.Definition))
            )
                continue;
            if (
                NodePlaces.AreSame(
                    used,
                    await ChosenPlaces.FindAsync(
                        parts.Identity,
                        AppliedConfiguration.Read(parts.Identity.Local.SpoolDir)
                    )
                )
            )
                continue;
            LogMoves();
            _mustRestart.TrySetResult();
            await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        }
    }

    /// <summary>Passes each change of the leadership to the loop. The log names this node as leader only when every
    /// earlier entry can be read here. If the projection still lags behind, the leader's first proposal names an old
    /// version and is refused; the leader then decides again.</summary>
    private async Task FollowLeadershipAsync(CancellationToken cancellationToken)
    {
        await foreach (var leadership in parts.Log.WatchLeadershipAsync(cancellationToken))
        {
            LogLeadership(leadership.Term, leadership.Leader ?? "nobody");
            parts.Loop.ChangeLeadership(leadership);
        }
    }

    /// <summary>Boundary of each part: if a part ends unexpectedly, the daemon ends with a status that makes the
    /// service manager restart it.</summary>
    private async Task WatchAsync(string part, Task task)
    {
        try
        {
            await task;
            if (!_stopping.IsCancellationRequested)
                LogEnded(part, "there was no error, and nothing stops the daemon");
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            return;
        }
        catch (LogDamagedException e) when (e.IsLasting)
        {
            RestartWithoutLog(e);
            return;
        }
        catch (LogDamagedException e) when (parts.Log.Trouble is not null)
        {
            LogAwaitsDisk(part, e.Message);
            await RestartWhenDiskWorksAsync();
            return;
        }
        catch (Exception e) when (e is LogDamagedException or StartupException)
        {
            LogEnded(part, e.Message);
        }
#pragma warning disable CA1031 // Process boundary: log and exit.
        catch (Exception e)
#pragma warning restore CA1031
        {
            LogFailed(part, e);
        }
        if (_stopping.IsCancellationRequested)
            return;
        ExitCode = 1;
        lifetime.StopApplication();
    }
}

/// <summary>All parts of the daemon.</summary>
internal sealed record DaemonParts(
    NodeIdentity Identity,
    ClusterLog Log,
    IPeerChannel Peers,
    UdpLink Udp,
    NodeLoop Loop,
    ControlServer Control,
    ElectionTiming Elections,
    Service.Commands.TimingHandler Timing,
    KeyRotator Rotator,
    GuardLink Guard,
    GuardSupervisor Watch,
    Resources.Addresses.FloatingAddresses FloatingAddresses,
    Resources.Connections.ConnectionKeeper Connections,
    AuditWriter Audit,
    HttpServer Http,
    Replicas.Directories.Replicator Replicator,
    AlertDispatcher Alerts,
    PeerAddresses Addresses,
    MountMonitor Mounts,
    LinkMonitor Links,
    CheckMonitor Checks,
    ReadinessMonitor Readiness,
    LocalReplicas Databases,
    Func<CancellationToken, Task> FollowDisks,
    ExitMonitor<ResourceId> Exits,
    ResourceLogs Logs,
    OwnFileMonitor OwnFile,
    Task Dismissed,
    Service.SetAside.SetAsideKeeper SetAside
);
