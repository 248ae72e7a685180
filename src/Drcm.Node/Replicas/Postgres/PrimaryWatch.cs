using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Leases.Guarding;

namespace Drcm.Node.Replicas.Postgres;

/// <summary>Stops a primary whose node has no lease and whose replicas confirm no commits, because another node may
/// have taken over. This is the daemon's part of <see cref="PrimaryDeadline"/>: it lists the primaries for the guard,
/// and probes them while the node has no lease. It also watches those that an earlier daemon has listed, because a
/// daemon without a quorum gets no order from the log. Thread-safe.</summary>
/// <remarks>A lease is a node's time-limited permission from the majority to run exclusive resources. A primary is
/// backed while its node has a lease, or its replicas confirm a test commit (the probe). The guard is a separate
/// process that stops the primary if the daemon dies or hangs. The table is a file that both share, with one place for
/// each primary.</remarks>
internal sealed class PrimaryWatch : IPrimaryWatch
{
    /// <summary>The longest pause between two checks of the lease, which a voter's refusal can end at any time (rule O8
    /// of docs/internals/ownership.md).</summary>
    private static readonly TimeSpan PollIntervalMax = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly PrimaryTable _table;
    private readonly Action<string> _notice;
    private readonly CancellationTokenSource _disposal = new();

    /// <summary>The watching task for each place of the table; completed: the place is free.</summary>
    private readonly Task[] _watches = [.. Enumerable.Repeat(Task.CompletedTask, PrimaryTable.Places)];
    private bool _isDisposed;

    /// <param name="table">Is disposed of with the watch.</param>
    /// <param name="notice">Receives what an administrator should know.</param>
    public PrimaryWatch(PrimaryTable table, Action<string> notice)
    {
        (_table, _notice) = (table, notice);
        foreach (var place in Places.Where(place => table.ServerAt(place) != 0))
            StartWatching(place);
    }

    private static IEnumerable<int> Places => Enumerable.Range(0, PrimaryTable.Places);

    public void LeaseMoved(TimeSpan? end)
    {
        lock (_lock)
        {
            if (_isDisposed)
                return;
            _table.LeasedUntil = PrimaryDeadline.LeasedUntil(_table.LeasedUntil, end, MonotonicClock.Now);
        }
    }

    /// <summary>Lists a server's main process in the table and watches it, or frees its place if it needs no backing. A
    /// primary needs none in maintenance or without synchronous replicas, because no node takes over by itself
    /// then.</summary>
    public void See(int server, bool needsBacking)
    {
        lock (_lock)
        {
            if (_isDisposed)
                return;
            // A bug ends the daemon.
            if (_watches.FirstOrDefault(watch => watch.IsFaulted) is { } failed)
                throw failed.Exception!;
            var listedPlace = Places.FirstOrDefault(place => _table.ServerAt(place) == server, -1);
            if (listedPlace >= 0 && !needsBacking)
                _table.Free(listedPlace);
            if (listedPlace >= 0 || !needsBacking || ProcessStat.Of(server) is not { } process)
                return;
            // Without a free place, the next poll tries again.
            if (Array.FindIndex(_watches, watch => watch.IsCompleted) is not (>= 0 and var freePlace))
                return;
            _table.List(freePlace, process, MonotonicClock.Now);
            StartWatching(freePlace);
        }
    }

    /// <summary>Ends the watch. The primaries stay listed, for the guard and the next daemon.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
        }
        await _disposal.CancelAsync();
        await Task.WhenAll(_watches);
        _table.Dispose();
        _disposal.Dispose();
    }

    private void StartWatching(int place) => _watches[place] = Task.Run(() => WatchAsync(place, _disposal.Token));

    /// <summary>Watches one primary until it ends or leaves the table. Never waits for the server or its
    /// disk.</summary>
    private async Task WatchAsync(int place, CancellationToken end)
    {
        var (server, deadline) = (_table.ServerAt(place), PrimaryDeadline.OfDaemon());
        var probe = new CommitProbe(server);
        var probeResult = Task.FromResult(false);
        while (!end.IsCancellationRequested && _table.IsRunning(place))
        {
            var now = MonotonicClock.Now;
            var leaseLeft = _table.LeasedUntil - now;
            if (probeResult.IsCompleted)
            {
                if (await probeResult)
                    _table.Confirm(place, now);
                // Test commits are needed only while the node has no lease.
                probeResult =
                    leaseLeft > TimeSpan.Zero
                        ? CloseProbeAsync(probe)
                        : Task.Run(() => probe.IsConfirmedAsync(end), CancellationToken.None);
            }
            if (deadline.IsDue(now, _table.BackedUntil(place)) && _table.Stop(place))
            {
                _notice(
                    $"the primary of PostgreSQL (process {server}) is stopped: this node has no lease, and too few "
                        + "replicas confirm its commits, so another node may have taken over. "
                        + "It returns by itself when "
                        + "this node reaches the cluster again"
                );
                await UntilEndedAsync(place, end);
            }
            await PauseAsync(leaseLeft, end);
        }
        if (!end.IsCancellationRequested)
            _table.Free(place);
        _ = probeResult.ContinueWith(_ => CloseProbeAsync(probe), TaskScheduler.Default);
    }

    private async Task UntilEndedAsync(int place, CancellationToken end)
    {
        while (!end.IsCancellationRequested && _table.IsRunning(place))
            await PauseAsync(TimeSpan.Zero, end);
    }

    /// <summary>Closes the probe's session, which takes one of the few connections that PostgreSQL reserves for
    /// superusers.</summary>
    private static async Task<bool> CloseProbeAsync(CommitProbe probe)
    {
        await probe.DisposeAsync();
        return false;
    }

    private static async Task PauseAsync(TimeSpan leaseLeft, CancellationToken end)
    {
        var ticks = Math.Clamp(leaseLeft.Ticks, PrimaryDeadline.ProbeInterval.Ticks, PollIntervalMax.Ticks);
        await Task.Delay(new TimeSpan(ticks), TimeProvider.System, end)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
