using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Node.Replicas.Databases;

/// <summary>Keeps one <see cref="LocalReplica"/> for each database that this node runs. Passes each new cluster state
/// to the replicas, and publishes their reports after each change. Thread-safe.</summary>
/// <remarks>A replica here is this node's server in any role, including the primary. A row is a database's line in
/// cm.cfg. An incarnation is one run of the daemon.</remarks>
internal sealed class LocalReplicas(NodeId self, Incarnation incarnation) : IAsyncDisposable
{
    /// <summary>How long a shutdown waits for the servers. The daemon's systemd unit has 100 s to stop.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(60);

    private readonly Lock _lock = new();
    private readonly Lock _publishLock = new();
    private readonly SortedDictionary<ResourceId, LocalReplica> _replicas = [];
    private readonly List<Task> _pendingStops = [];
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ClusterState _state = ClusterState.Empty;
    private LogIndex _removedAt = LogIndex.None;
    private bool _isDiscarded;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Faults when a bug ends a replica's control loop; never completes otherwise.</summary>
    public Task Failed => _failed.Task;

    /// <summary>The servers of each kind of database. Filled before the first <see cref="Follow"/>.</summary>
    public Dictionary<ResourceKind, IDatabaseServers> Servers { get; } = [];

    /// <summary>Stops primaries that are cut off; null: they run on. Disposed of with this object.</summary>
    public IPrimaryWatch? Watch { get; init; }

    /// <summary>Receives the reports of all replicas, and their lasting problems.</summary>
    public Action<ImmutableArray<ReplicaReport>, ImmutableArray<UnfitReport>>? Changed { get; set; }

    /// <inheritdoc cref="SwitchoverHooks.PushFiles"/>
    public Func<ResourceId, CancellationToken, Task<string?>> PushFiles { get; set; } =
        (_, _) => Task.FromResult<string?>(null);

    /// <summary>Called after each poll that has renewed the report about a database, changed or not.</summary>
    public Action<ResourceId>? Polled { get; set; }

    /// <summary>Receives the process id of each running server. The receiver has to call <see cref="LookAgain"/> when
    /// that process exits.</summary>
    public Action<ResourceId, int>? Running { get; set; }

    /// <summary>Receives what an administrator should know.</summary>
    public Action<string> Notice { get; set; } = _ => { };

    /// <summary>Passes the state after a new log entry to the replicas, and adds or removes replicas as configured.
    /// Returns at once.</summary>
    public void Follow(ClusterState state)
    {
        lock (_lock)
        {
            if (_isDiscarded || state.Version < _removedAt)
                return;
            // Ignore states from before the log has recorded this run of the daemon: their promotions are no longer
            // valid (rule O9 of docs/internals/ownership.md).
            var predatesThisDaemon = state.Nodes.TryGetValue(self, out var node)
                ? node.Incarnation != incarnation
                : !_state.Nodes.ContainsKey(self);
            if (predatesThisDaemon)
                return;
            foreach (var (id, replica) in _replicas)
                replica.IsStopWanted = Stops.EndsServers(state, id);
            if (!IsSameForReplicas(state))
            {
                _state = state;
                AddAndRemoveReplicas(state.Definition!);
                foreach (var (id, replica) in _replicas)
                    replica.Follow(state.Databases.GetValueOrDefault(id.Nickname), Maintenance.Covers(state, id, self));
            }
            foreach (var (id, replica) in _replicas)
                replica.Hooks.Follow(SwitchoverFacts.Of(state, id, self));
        }
    }

    private bool IsSameForReplicas(ClusterState state) =>
        ReferenceEquals(state.Definition, _state.Definition)
        && ReferenceEquals(state.Databases, _state.Databases)
        && state.InMaintenance == _state.InMaintenance
        && ReferenceEquals(state.Maintained, _state.Maintained);

    /// <summary>Starts over with a log of another history, in which the same index may mean something else.</summary>
    public void BeginAnew(ClusterState state)
    {
        lock (_lock)
        {
            _state = ClusterState.Empty;
            foreach (var replica in _replicas.Values)
                replica.BeginAnew();
        }
        Follow(state);
    }

    /// <summary>Stops all servers that drcm has started, because the cluster was recovered without this host: none may
    /// serve clients here. The data stay. Returns at once.</summary>
    public void Discard(IEnumerable<DatabaseDefinition> rows)
    {
        lock (_lock)
        {
            _isDiscarded = true;
            foreach (var row in rows)
            {
                _replicas.Remove(row.Id, out var replica);
                _pendingStops.Add(Task.Run(() => EndAsync(row, replica)));
            }
        }
    }

    /// <summary>Stops all servers, because this node was removed from the cluster at that index and receives no more
    /// entries. The data stay, and the node may be added again. Returns at once.</summary>
    public void Leave(LogIndex removedAt, IEnumerable<DatabaseDefinition> rows)
    {
        lock (_lock)
        {
            // An earlier daemon may have left servers running.
            if (_state.Definition is null && _removedAt == LogIndex.None)
                _pendingStops.AddRange(rows.Select(row => Task.Run(() => EndAsync(row, null))));
            _pendingStops.AddRange(_replicas.Values.Select(replica => replica.StopAsync()));
            _replicas.Clear();
            (_state, _removedAt) = (ClusterState.Empty, removedAt);
        }
    }

    /// <param name="replica">Null: this daemon has given the server no order, but an earlier one may have.</param>
    private async Task EndAsync(DatabaseDefinition row, LocalReplica? replica)
    {
        if (replica is not null)
            await replica.DisposeAsync();
        await Servers[row.Id.Kind].EndAsync(row);
    }

    /// <summary>Polls the database's server now, because its state has changed.</summary>
    public void LookAgain(ResourceId database) => Of(database)?.LookAgain();

    /// <returns>Null: this node does not run the database.</returns>
    public LocalReplica? Of(ResourceId database)
    {
        lock (_lock)
            return _replicas.GetValueOrDefault(database);
    }

    /// <inheritdoc cref="LocalReplica.UntilRestartedAsync"/>
    public Task UntilRestartedAsync()
    {
        lock (_lock)
            return Task.WhenAll([.. _replicas.Values.Select(replica => replica.UntilRestartedAsync())]);
    }

    /// <summary>Shuts all servers down cleanly, when the host shuts down or has left the cluster. A server that exceeds
    /// the timeout goes on stopping by itself.</summary>
    public async Task ShutDownAsync()
    {
        LocalReplica[] replicas;
        lock (_lock)
            replicas = [.. _replicas.Values];
        using var timeout = new CancellationTokenSource(ShutdownTimeout, Time);
        await Task.WhenAll(replicas.Select(replica => replica.ShutDownAsync(timeout.Token)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Ends the control loops; the servers continue to run. The wait has a timeout, because the removal of a
    /// replica is retried until it succeeds.</summary>
    public async ValueTask DisposeAsync()
    {
        Task[] ending;
        lock (_lock)
        {
            ending = [.. _pendingStops, .. _replicas.Values.Select(replica => replica.DisposeAsync().AsTask())];
            _replicas.Clear();
        }
        var ended = Task.WhenAll(ending);
        await ended.WaitAsync(ShutdownTimeout, Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (Watch is { } watch)
            await watch.DisposeAsync();
        if (ended.IsCompleted)
            await ended;
        else
            Notice("drcm ends, although its work on a database is not finished; see whether the server has stopped");
    }

    private void AddAndRemoveReplicas(ClusterDefinition definition)
    {
        // A node that is no longer listed keeps the primary until another one has it.
        var rows = Topology
            .Of(definition)
            .InOrder.Where(slot =>
                slot.Lists(definition, self)
                || _state.Databases.GetValueOrDefault(slot.Id.Resource.Nickname)?.Last.Node == self
            )
            .Select(slot => slot.Resource)
            .OfType<DatabaseDefinition>()
            .DistinctBy(r => r.Id)
            .ToDictionary(r => r.Id);
        var disposalsForUpgrade = new Dictionary<ResourceId, Task>();
        foreach (var (id, replica) in _replicas.ToArray())
        {
            if (rows.TryGetValue(id, out var row) && row.Cluster == replica.Row.Cluster)
                continue;
            _replicas.Remove(id);
            _pendingStops.RemoveAll(e => e.IsCompleted);
            // Only a major upgrade lets a database continue in another PostgreSQL cluster. It begins a new history,
            // which sets Loss. The old replica then only ends its loop: a stop would remove the stored state.
            if (row is not null && _state.Databases.GetValueOrDefault(id.Nickname)?.Loss is not null)
                disposalsForUpgrade[id] = Task.Run(() => replica.DisposeAsync().AsTask());
            else
                _pendingStops.Add(replica.StopAsync());
        }
        foreach (var row in rows.Values.Where(r => !_replicas.ContainsKey(r.Id)))
        {
            var hooks = new SwitchoverHooks(self, Time, Notice) { PushFiles = end => PushFiles(row.Id, end) };
            // The first order may be a switchover.
            hooks.Follow(SwitchoverFacts.Of(_state, row.Id, self));
            var replica = new LocalReplica(
                self,
                row,
                _state.Databases.GetValueOrDefault(row.Id.Nickname),
                Maintenance.Covers(_state, row.Id, self),
                Servers[row.Id.Kind],
                PublishReports,
                server => Running?.Invoke(row.Id, server),
                hooks,
                disposalsForUpgrade.GetValueOrDefault(row.Id),
                Watch,
                Time,
                () => Polled?.Invoke(row.Id)
            );
            replica.IsStopWanted = Stops.EndsServers(_state, row.Id);
            _replicas.Add(row.Id, replica);
            _ = replica.Ended.ContinueWith(
                e => _failed.TrySetException(e.Exception!.InnerExceptions),
                CancellationToken.None,
                TaskContinuationOptions.OnlyOnFaulted,
                TaskScheduler.Default
            );
        }
    }

    /// <summary>Calls <see cref="Changed"/>, outside of the main lock: the receiver may wait for the thread that calls
    /// <see cref="Follow"/>.</summary>
    private void PublishReports()
    {
        lock (_publishLock)
        {
            LocalReplica[] replicas;
            lock (_lock)
                replicas = [.. _replicas.Values];
            Changed?.Invoke(
                [.. replicas.Select(replica => replica.Report).OfType<ReplicaReport>()],
                [.. replicas.SelectMany(replica => replica.Unfit)]
            );
        }
    }
}
