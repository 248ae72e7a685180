using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Node.Replicas.Databases;

/// <summary>This node's copies of replicated databases. Each does what the log orders, and is reported after each
/// change. Thread-safe.</summary>
internal sealed class LocalReplicas(NodeId self, Incarnation incarnation) : IAsyncDisposable
{
    /// <summary>The unit of the daemon has 100 s to stop.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(60);

    private readonly Lock _lock = new();
    private readonly Lock _telling = new();
    private readonly SortedDictionary<ResourceId, LocalReplica> _copies = [];
    private readonly List<Task> _ending = [];
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ClusterState _state = ClusterState.Empty;
    private LogIndex _removedAt = LogIndex.None;
    private bool _isDiscarded;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Never completes, but is faulted by a mistake in the program.</summary>
    public Task Failed => _failed.Task;

    /// <summary>The servers of each kind of database. Filled before the first <see cref="Follow"/>.</summary>
    public Dictionary<ResourceKind, IDatabaseServers> Servers { get; } = [];

    /// <summary>Is disposed of with the copies. Null: a primary runs on without a lease.</summary>
    public IPrimaryWatch? Watch { get; init; }

    /// <summary>Receives all copies, and why some cannot do what the log orders.</summary>
    public Action<ImmutableArray<ReplicaReport>, ImmutableArray<UnfitReport>>? Changed { get; set; }

    /// <summary>Receives the main process of each running server, whose end has to be told to
    /// <see cref="LookAgain"/>.</summary>
    public Action<ResourceId, int>? Running { get; set; }

    /// <summary>Receives what an administrator should know.</summary>
    public Action<string> Notice { get; set; } = _ => { };

    /// <summary>The node has applied another entry of the log. Returns at once.</summary>
    public void Follow(ClusterState state)
    {
        lock (_lock)
        {
            if (_isDiscarded || state.Version < _removedAt)
                return;
            // Entries before the node's own introduction are history (O9): their promotions are over.
            if (
                state.Nodes.TryGetValue(self, out var node)
                    ? node.Incarnation != incarnation
                    : !_state.Nodes.ContainsKey(self)
            )
                return;
            foreach (var (id, copy) in _copies)
                copy.IsStopWanted = Stops.EndsServers(state, id);
            if (!IsSameForCopies(state))
            {
                _state = state;
                Configure(state.Definition!);
                foreach (var (id, copy) in _copies)
                    copy.Follow(state.Databases.GetValueOrDefault(id.Nickname), Maintenance.Covers(state, id, self));
            }
            foreach (var (id, copy) in _copies)
                copy.Moves.Follow(SwitchoverFacts.Of(state, id, self));
        }
    }

    private bool IsSameForCopies(ClusterState state) =>
        ReferenceEquals(state.Definition, _state.Definition)
        && ReferenceEquals(state.Databases, _state.Databases)
        && state.InMaintenance == _state.InMaintenance
        && ReferenceEquals(state.Maintained, _state.Maintained);

    /// <summary>The log has another history, in which the same index may mean something else.</summary>
    public void BeginAnew(ClusterState state)
    {
        lock (_lock)
        {
            _state = ClusterState.Empty;
            foreach (var copy in _copies.Values)
                copy.BeginAnew();
        }
        Follow(state);
    }

    /// <summary>The cluster was recovered without this host: no server of drcm may serve clients here. The data stay.
    /// Returns at once.</summary>
    public void Discard(IEnumerable<DatabaseDefinition> rows)
    {
        lock (_lock)
        {
            _isDiscarded = true;
            foreach (var row in rows)
            {
                _copies.Remove(row.Id, out var copy);
                _ending.Add(Task.Run(() => EndAsync(row, copy)));
            }
        }
    }

    /// <summary>The cluster does not have this node at that index, and gives it no more entries: its servers stop.
    /// The data stay, and the node may be added again. Returns at once.</summary>
    public void Leave(LogIndex removedAt, IEnumerable<DatabaseDefinition> rows)
    {
        lock (_lock)
        {
            // An earlier daemon may have left servers running.
            if (_state.Definition is null && _removedAt == LogIndex.None)
                _ending.AddRange(rows.Select(row => Task.Run(() => EndAsync(row, null))));
            _ending.AddRange(_copies.Values.Select(copy => copy.StopAsync()));
            _copies.Clear();
            (_state, _removedAt) = (ClusterState.Empty, removedAt);
        }
    }

    /// <param name="copy">Null: this daemon has given the server no order, but an earlier one may have.</param>
    private async Task EndAsync(DatabaseDefinition row, LocalReplica? copy)
    {
        if (copy is not null)
            await copy.DisposeAsync();
        await Servers[row.Id.Kind].EndAsync(row);
    }

    /// <summary>The server of the copy has changed: it is looked at now.</summary>
    public void LookAgain(ResourceId database) => Of(database)?.LookAgain();

    /// <returns>Null: this node has no copy.</returns>
    public LocalReplica? Of(ResourceId database)
    {
        lock (_lock)
            return _copies.GetValueOrDefault(database);
    }

    /// <summary>The host shuts down, or has left the cluster: stops all servers in order. One that takes too long goes
    /// on stopping by itself.</summary>
    public async Task ShutDownAsync()
    {
        LocalReplica[] copies;
        lock (_lock)
            copies = [.. _copies.Values];
        using var timeout = new CancellationTokenSource(ShutdownTimeout, Time);
        await Task.WhenAll(copies.Select(c => c.ShutDownAsync(timeout.Token)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>The servers continue to run. The removal of a copy is repeated until it succeeds, so the wait for
    /// it has a limit.</summary>
    public async ValueTask DisposeAsync()
    {
        Task[] ending;
        lock (_lock)
        {
            ending = [.. _ending, .. _copies.Values.Select(c => c.DisposeAsync().AsTask())];
            _copies.Clear();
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

    private void Configure(ClusterDefinition definition)
    {
        // A node that is no longer listed keeps the primary until another one has it.
        var rows = Topology
            .Of(definition)
            .InOrder.Where(s =>
                s.Lists(definition, self)
                || _state.Databases.GetValueOrDefault(s.Id.Resource.Nickname)?.Last.Node == self
            )
            .Select(s => s.Resource)
            .OfType<DatabaseDefinition>()
            .DistinctBy(r => r.Id)
            .ToDictionary(r => r.Id);
        var upgraded = new Dictionary<ResourceId, Task>();
        foreach (var (id, copy) in _copies.ToArray())
        {
            if (rows.TryGetValue(id, out var row) && row.Cluster == copy.Row.Cluster)
                continue;
            _copies.Remove(id);
            _ending.RemoveAll(e => e.IsCompleted);
            // Only an upgrade lets a database continue under another row.
            if (row is not null && _state.Databases.GetValueOrDefault(id.Nickname)?.Loss is not null)
                upgraded[id] = Task.Run(() => copy.DisposeAsync().AsTask());
            else
                _ending.Add(copy.StopAsync());
        }
        foreach (var row in rows.Values.Where(r => !_copies.ContainsKey(r.Id)))
        {
            var moves = new MoveCommands(self, Time, Notice);
            // The first order may be a handover.
            moves.Follow(SwitchoverFacts.Of(_state, row.Id, self));
            var copy = new LocalReplica(
                self,
                row,
                _state.Databases.GetValueOrDefault(row.Id.Nickname),
                Maintenance.Covers(_state, row.Id, self),
                Servers[row.Id.Kind],
                Tell,
                server => Running?.Invoke(row.Id, server),
                moves,
                upgraded.GetValueOrDefault(row.Id),
                Watch,
                Time
            );
            copy.IsStopWanted = Stops.EndsServers(_state, row.Id);
            _copies.Add(row.Id, copy);
            _ = copy.Ended.ContinueWith(
                e => _failed.TrySetException(e.Exception!.InnerExceptions),
                CancellationToken.None,
                TaskContinuationOptions.OnlyOnFaulted,
                TaskScheduler.Default
            );
        }
    }

    /// <summary>The receiver may wait for the thread that calls <see cref="Follow"/>, so it is not called under that
    /// lock.</summary>
    private void Tell()
    {
        lock (_telling)
        {
            LocalReplica[] copies;
            lock (_lock)
                copies = [.. _copies.Values];
            Changed?.Invoke(
                [.. copies.Select(c => c.Report).OfType<ReplicaReport>()],
                [.. copies.SelectMany(c => c.Unfit)]
            );
        }
    }
}
