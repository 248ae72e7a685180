using System.Collections.Concurrent;
using Drcm.Consensus;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;
using Drcm.Node.Resources.Actions;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Replicates the directories of <c>[CM_REPLICATION]</c> with rsync. Each row follows a resource, whose owner
/// pushes the directory to the other nodes: on a schedule, before a planned move, and when an operator asks. Only one
/// push of a row runs at a time. Each push ends with the lease, to the millisecond, and with the ownership.
/// Thread-safe.</summary>
/// <remarks>This gives a node recent files after a failover, without a shared disk. A row is a line of that section of
/// cm.cfg; a list is a set of directories that a cron script pushes. The lease is the node's time-limited permission to
/// act as an owner. The fencing token identifies one ownership.</remarks>
internal sealed partial class Replicator : IReplicatedDirectories, IDisposable
{
    /// <summary>Interval of the checks for pushes that are due. The end of the lease and the stop of the resource end a
    /// push without waiting for a check.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Interval of the checks while there is nothing to replicate.</summary>
    private static readonly TimeSpan IdlePollInterval = TimeSpan.FromSeconds(2);

    private readonly NodeId _self;
    private readonly CopyHistory _history;
    private readonly PushGates _gates;
    private readonly ILogger _logger;
    private readonly ConcurrentDictionary<string, PushSchedule> _schedules = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<PushLease, bool> _runningPushes = new();
    private readonly TimeProvider _time;
    private readonly ITimer _leaseTimer;
    private readonly PushMeter _meter;
    private readonly ChangedRows _changedRows;
    private readonly ChangedLists _changedLists;
    private long _leaseEndTicks;
    private volatile ImmutableSortedSet<ResourceId> _replicatedResources = ImmutableSortedSet<ResourceId>.Empty;
    private Func<Task<ClusterState>> _readState = () => Task.FromResult(ClusterState.Empty);
    private Func<ReportPush, CancellationToken, Task<bool>> _reportToLeader = (_, _) => Task.FromResult(false);
    private Pusher? _pusher;
    private PushReceiver? _receiver;
    private ListScripts? _scripts;

    public Replicator(NodeId self, CopyHistory copies, PushGates gates, TimeProvider time, ILogger<Replicator> logger)
    {
        (_self, _history, _gates, _time, _logger) = (self, copies, gates, time, logger);
        _meter = new PushMeter(Results);
        (_changedRows, _changedLists) = (new ChangedRows(copies), new ChangedLists(copies));
        _leaseTimer = time.CreateTimer(
            _ => EndPushesWithLease(),
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );
    }

    public PushResults Results { get; } = new();

    private TimeSpan LeaseLeft => new TimeSpan(Interlocked.Read(ref _leaseEndTicks)) - MonotonicClock.Now;

    /// <summary>Adds the parts that need the node loop, which is created together with this object.</summary>
    /// <param name="readState">Returns the current cluster state.</param>
    /// <param name="reportToLeader">Sends the result of a push to the leader, for the log; false: it did not
    /// arrive.</param>
    public void Connect(
        Func<Task<ClusterState>> readState,
        Func<ReportPush, CancellationToken, Task<bool>> reportToLeader,
        PushReceiver receiver,
        Pusher pusher,
        ListScripts scripts
    ) =>
        (_readState, _reportToLeader, _receiver, _pusher, _scripts) = (
            readState,
            reportToLeader,
            receiver,
            pusher,
            scripts
        );

    /// <summary>Sets the configuration in force; on the loop's thread.</summary>
    public void Follow(LogIndex index, ClusterDefinition definition)
    {
        _changedRows.Follow(index, definition);
        _replicatedResources = [.. definition.Replications.Select(r => r.Follows)];
    }

    /// <summary>Sets the time at which the lease, and so each push, ends; null: the lease is gone. Called on the loop's
    /// thread.</summary>
    public void LeaseMoved(TimeSpan? leaseEnd)
    {
        Interlocked.Exchange(ref _leaseEndTicks, leaseEnd?.Ticks ?? 0);
        if (!_runningPushes.IsEmpty)
            EndPushesWithLease();
    }

    /// <summary>Starts scheduled pushes until the daemon ends, which also ends running pushes.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var startedPushes = new List<Task>();
        try
        {
            while (true)
            {
                await CommonPause.EndAsync(IsIdle() ? IdlePollInterval : PollInterval, cancellationToken);
                _changedRows.EndRuns();
                if (IsIdle())
                    continue;
                var state = await _readState().WaitAsync(cancellationToken);
                // Awaited, so that an unexpected exception ends the daemon visibly instead of silently stopping all
                // pushes.
                var ended = startedPushes.FindAll(t => t.IsCompleted);
                startedPushes.RemoveAll(ended.Contains);
                await Task.WhenAll(ended);
                foreach (var row in state.Definition?.Replications ?? [])
                    StartOrEndPushes(state, row, startedPushes, cancellationToken);
                await CheckListsAsync(state, cancellationToken);
                await CatchUpListsAsync(state, startedPushes, cancellationToken);
            }
        }
        finally
        {
            await Task.WhenAll(startedPushes);
        }

        bool IsIdle() => _replicatedResources.IsEmpty && _lists.IsEmpty && startedPushes.Count == 0;
    }

    public void Dispose()
    {
        _leaseTimer.Dispose();
        _meter.Dispose();
    }

    /// <summary>Records what this node owns, starts pushes that are due, and ends those that this node may no longer
    /// run.</summary>
    private void StartOrEndPushes(
        ClusterState state,
        ReplicationDefinition row,
        List<Task> startedPushes,
        CancellationToken cancellationToken
    )
    {
        var owner = ActiveSide.OfResource(state, row.Follows);
        if (owner.Node == _self && !TryRecordOwnership(new CopyName(row.Name, IsList: false), owner.Token))
            return;
        foreach (
            var push in _runningPushes.Keys.Where(p =>
                p.Row == row.Name && (owner.Node != _self || owner.Token != p.Token)
            )
        )
            push.End();
        var schedule = _schedules.GetOrAdd(row.Name, _ => new PushSchedule());
        if (!IsStarted(state, row.Follows))
        {
            // No push checks the directory while the resource is not started, and an administrator may empty it then.
            BestEffort.Do(() => _history.Records.NoteMissing(new CopyName(row.Name, IsList: false)));
            return;
        }
        if (PushRule.WhyNotPush(owner, _self, LeaseLeft) is not null)
            return;
        // A push of this row still runs.
        if (schedule.Busy.CurrentCount == 0)
            return;
        var targets = PushRule
            .Targets(state, row.Follows, _self)
            .Where(t => schedule.IsDue(row, t, owner.Token, PushRule.EpochOf(state, row.Name, t)))
            .ToList();
        // A round without targets still notices an empty directory, for the nodes that return.
        if (targets.Count == 0 && !schedule.IsDue(row, _self, owner.Token, LogIndex.None))
            return;
        schedule.Begin(_self, owner.Token, LogIndex.None);
        startedPushes.Add(PushAsync(state, row, owner.Token, targets, PushOptions.Scheduled, cancellationToken));
    }

    private Task<IReadOnlyList<PushResult>> PushToAllAsync(
        ClusterState state,
        ReplicationDefinition row,
        LogIndex token,
        PushOptions options,
        CancellationToken cancellationToken
    ) => PushAsync(state, row, token, PushRule.Targets(state, row.Follows, _self), options, cancellationToken);

    /// <returns>One result for each target.</returns>
    private async Task<IReadOnlyList<PushResult>> PushAsync(
        ClusterState state,
        ReplicationDefinition row,
        LogIndex token,
        IEnumerable<NodeId> targets,
        PushOptions options,
        CancellationToken cancellationToken
    )
    {
        var schedule = _schedules.GetOrAdd(row.Name, _ => new PushSchedule());
        var results = new List<PushResult>();
        BestEffort.Do(() => _history.Records.NoteMissing(new CopyName(row.Name, IsList: false)));
        await UnderLeaseAsync(row.Name, token, "", PushAllAsync, cancellationToken);
        return results;

        async Task PushAllAsync(CancellationToken ended)
        {
            using var timeout = new CancellationTokenSource(options.Limit ?? Timeout.InfiniteTimeSpan, _time);
            using var limited = CancellationTokenSource.CreateLinkedTokenSource(ended, timeout.Token);
            var turn = schedule.Busy.WaitAsync(limited.Token);
            await turn.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            // An earlier push may use up all the time. Each target then still gets its failure into the log.
            if (!timeout.IsCancellationRequested)
                await turn;
            try
            {
                _changedRows.EndRuns();
                foreach (var target in targets)
                {
                    var to = state.Definition!.Nodes.First(n => n.Id == target);
                    var epoch = PushRule.EpochOf(state, row.Name, target);
                    if (!options.IsDryRun)
                        schedule.Begin(target, token, epoch);
                    var claim = PushRule.ClaimOf(state, row.Name, target);
                    var own = claim == CopyClaim.Overruled ? options with { IsOverwriting = true } : options;
                    var result =
                        row.WhyMisrouted(to, state.Definition) is { } why
                            ? Refused(target, token, $"{why}; correct via with drcm config edit")
                        : claim == CopyClaim.Held && !options.IsOverwriting ? Refused(target, token, Held(row, target))
                        : await _pusher!.RunAsync(row, to, token, own, limited.Token);
                    if (result.Outcome == PushOutcome.Ended && timeout.IsCancellationRequested)
                        result = result with { Outcome = PushOutcome.Failed, Detail = OutOfTime(row) };
                    results.Add(result);
                    if (options.IsDryRun)
                        continue;
                    var needsLogEntry = Results.Add(row, result, options, epoch);
                    if (needsLogEntry || result.Outcome != PushOutcome.Refused)
                        LogPushed(row.Name, target.Value, StatusReport.Word(result.Outcome), result.Detail);
                    if (needsLogEntry && result.Warning.Length > 0)
                        LogIncomplete(row.Name, result.Warning);
                    var isReported =
                        !needsLogEntry || await _reportToLeader(Report(state, row, result, options), cancellationToken);
                    if (!isReported)
                        Results.ForgetReported(row.Name, target);
                    if (!isReported || result.Outcome == PushOutcome.Refused)
                        schedule.RetrySoon(target);
                    else
                        schedule.End(target, hasFailed: result.Outcome == PushOutcome.Failed);
                }
            }
            finally
            {
                if (turn.IsCompletedSuccessfully)
                    schedule.Busy.Release();
            }
        }
    }

    /// <summary>Runs a push that is cancelled when the lease, or the ownership under the token, ends.</summary>
    private async Task UnderLeaseAsync(
        string name,
        LogIndex token,
        string to,
        Func<CancellationToken, Task> push,
        CancellationToken cancellationToken
    )
    {
        using var lease = new PushLease(name, token, cancellationToken);
        _runningPushes[lease] = true;
        EndPushesWithLease();
        try
        {
            await push(lease.Ended);
        }
        catch (OperationCanceledException)
        {
            LogPushed(name, to, StatusReport.Word(PushOutcome.Ended), "before it began");
        }
        finally
        {
            _runningPushes.TryRemove(lease, out _);
        }
    }

    private ReportPush Report(ClusterState state, ReplicationDefinition row, PushResult result, PushOptions options)
    {
        var slot = state.Slots.Keys.First(s => s.Resource == row.Follows);
        var detail = options.IsHandover ? $"last push before the handover: {result.Detail}" : result.Detail;
        return new ReportPush(
            row.Name,
            slot,
            result.Token,
            _self,
            result.To,
            result.Outcome == PushOutcome.Complete,
            detail,
            options.IsHandover,
            result.Source
        );
    }

    private PushResult Refused(NodeId to, LogIndex token, string why) =>
        new(to, token, PushOutcome.Refused, why, _time.GetUtcNow()) { EndedAt = MonotonicClock.Now };

    private string Held(ReplicationDefinition row, NodeId to) =>
        $"{to} has changes that {_self} lacks; compare the two copies, then overwrite that one with "
        + new CopyName(row.Name, IsList: false).Overwriting;

    private static string OutOfTime(ReplicationDefinition row) =>
        $"it was not complete after {row.Handover.TotalSeconds:0} s; raise handover in [CM_REPLICATION]";

    private bool TryRecordOwnership(CopyName name, LogIndex token) =>
        BestEffort.Do(() => _history.Writing(name, token), why => LogNotNoted(name.Name, why));

    private void EndPushesWithLease()
    {
        var left = LeaseLeft;
        if (left > TimeSpan.Zero)
        {
            _leaseTimer.Change(left, Timeout.InfiniteTimeSpan);
            return;
        }
        foreach (var push in _runningPushes.Keys)
            push.End();
    }

    private static bool IsStarted(ClusterState state, ResourceId resource) =>
        state.Slots.Values.Any(s => s.Id.Resource == resource && s.Phase == SlotPhase.Started);

    [LoggerMessage(
        2802,
        LogLevel.Warning,
        "sync_{List}.sh failed before the move, so the other node lacks the newest changes: {Why}"
    )]
    private partial void LogNotHandedOver(string list, string why);

    [LoggerMessage(2803, LogLevel.Warning, "push of {Name}: {Warning}")]
    private partial void LogIncomplete(string name, string warning);

    [LoggerMessage(2800, LogLevel.Information, "push of {Name} to {To}: {Outcome}: {Detail}")]
    private partial void LogPushed(string name, string to, string outcome, string detail);

    [LoggerMessage(2801, LogLevel.Error, "this node cannot record that it owns {Name}, so it is not pushed: {Why}")]
    private partial void LogNotNoted(string name, string why);
}
