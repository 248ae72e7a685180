using System.Collections.Concurrent;
using Drcm.Consensus;
using Drcm.Node.Host.Clock;
using Drcm.Node.Replicas.Directories.Receiving;
using Drcm.Node.Replicas.Directories.Sending;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Replicas.Directories;

/// <summary>What <see cref="Replicator"/> needs of the node loop and of the other nodes.</summary>
/// <param name="Report">Sends the result of a push to the leader, for the log; false: it did not arrive.</param>
/// <param name="Publish">Receives this node's copies, for its keep-alives.</param>
internal sealed record ReplicatorLinks(
    Func<Task<ClusterState>> ReadState,
    Func<ReportPush, CancellationToken, Task<bool>> Report,
    Action<ImmutableArray<CopyReport>> Publish,
    PushReceiver Receiver,
    Pusher Pusher,
    ListScripts Scripts,
    DataSafety Safety
);

/// <summary>Replicates directories with rsync: the rows of <c>[CM_REPLICATION]</c>, and the lists of the
/// <c>sync_*.sh</c> scripts. Their owner pushes them to the other nodes on a schedule, after a change, around a planned
/// move, and when an operator or a script asks. Each push ends with the lease, to the millisecond, and with the
/// ownership (docs/internals/directories.md). Thread-safe.</summary>
internal sealed partial class Replicator : IReplicatedDirectories, IDisposable
{
    /// <summary>Interval of the checks for pushes that are due. The end of the lease and the stop of the resource end a
    /// push without waiting for a check.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Interval of the checks while there is nothing to replicate.</summary>
    private static readonly TimeSpan IdlePollInterval = TimeSpan.FromSeconds(2);

    /// <summary>Interval of the checks while a change waits for its delay.</summary>
    private static readonly TimeSpan QuickPollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>A row with a delay tells its receivers so often that they are still current. That runs no rsync.
    /// </summary>
    private static readonly TimeSpan StampInterval = TimeSpan.FromSeconds(10);

    private readonly NodeId _self;
    private readonly CopyHistory _history;
    private readonly PushGates _gates;
    private readonly ReplacedCopies _replaced;
    private readonly ILogger _logger;
    private readonly ConcurrentDictionary<string, bool> _editedRows = new(StringComparer.Ordinal);
    private readonly List<Task> _started = [];
    private readonly TimeProvider _time;
    private readonly ITimer _leaseTimer;
    private readonly PushMeter _meter;
    private (string Row, string Copy)[]? _copied;
    private ImmutableArray<CopyReport> _published = [];
    private Task _flush = Task.CompletedTask;
    private ClusterState? _looked;
    private volatile bool _hasRows;

    public Replicator(NodeId self, CopyHistory copies, PushGates gates, TimeProvider time, ILogger<Replicator> logger)
    {
        (_self, _history, _gates, _time, _logger) = (self, copies, gates, time, logger);
        _meter = new PushMeter(Results);
        _replaced = new ReplacedCopies(self, copies.Records, time);
        _leaseTimer = time.CreateTimer(
            _ => EndPushesWithLease(),
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );
    }

    public PushResults Results { get; } = new();

    /// <summary>Set before any other use. The node loop is created together with this object.</summary>
    public ReplicatorLinks Links { private get; set; } = null!;

    private bool HasLists => !Links.Scripts.IsEmpty || _history.Records.Known.Any();

    /// <summary>Sets the configuration in force; on the loop's thread, so it uses no disk.</summary>
    /// <remarks>While cm.cfg does not replicate a file, people may write or delete it on any node. So a row that copies
    /// other files, or to other nodes, begins a new line.</remarks>
    public void Follow(ClusterDefinition definition)
    {
        (string Row, string Copy)[] now =
        [
            .. from row in definition.Replications
            from node in PushRule.Holders(definition, row.Follows)
            select (row.Name, $"{node} {row.Follows} {CopyPlace.Of(row)}"),
        ];
        foreach (var (row, _) in (_copied ?? now).Except(now).Concat(now.Except(_copied ?? now)))
            _editedRows[row] = true;
        _copied = now;
        _hasRows = !definition.Replications.IsEmpty;
    }

    /// <summary>Starts scheduled pushes until the daemon ends, which also ends running pushes.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            for (var isUrgent = false; ; )
            {
                await (
                    isUrgent
                        ? Task.Delay(QuickPollInterval, TimeProvider.System, cancellationToken)
                        : CommonPause.EndAsync(IsIdle() ? IdlePollInterval : PollInterval, cancellationToken)
                );
                EndEditedLines();
                isUrgent = !IsIdle() && await LookAsync(cancellationToken);
            }
        }
        finally
        {
            await Task.WhenAll(_started);
            Links.Pusher.Retain((_, _) => false);
        }

        bool IsIdle() => !_hasRows && !HasLists && _started.Count == 0;
    }

    public void Dispose()
    {
        _leaseTimer.Dispose();
        _meter.Dispose();
        _shutdown.Dispose();
    }

    /// <returns>True: a change waits for its delay.</returns>
    private async Task<bool> LookAsync(CancellationToken cancellationToken)
    {
        var state = await Links.ReadState().WaitAsync(cancellationToken);
        // Awaited, so that an unexpected exception ends the daemon visibly instead of silently stopping all pushes.
        var ended = _started.FindAll(task => task.IsCompleted);
        _started.RemoveAll(ended.Contains);
        await Task.WhenAll(ended);
        // A crontab of cm.cfg is installed only after an event.
        if (!ReferenceEquals(state, _looked) && (_looked = state).Definition is not null)
            _ = Links.Scripts.LearnAsync(ListTimeout);
        var (all, isUrgent) = (FilesOf(state).ToList(), false);
        var owned = all.Where(files => files.OwnerIn(state).Node == _self)
            .ToDictionary(CopyName.Of, files => files.OwnerIn(state).Token);
        EndPushes(push => owned.GetValueOrDefault(push.Name) != push.Token);
        Links.Pusher.Retain((name, token) => owned.GetValueOrDefault(name) == token);
        foreach (var files in all)
        {
            var name = CopyName.Of(files);
            if (owned.TryGetValue(name, out var token) && !TryRecordOwnership(name, token))
                continue;
            if (files.Row is { } row)
                isUrgent |= StartPushes(state, files, row, cancellationToken);
            else
                await CheckListAsync(state, files, cancellationToken);
        }
        PublishStamps(all);
        return isUrgent;
    }

    /// <returns>True: a change waits for its delay.</returns>
    private bool StartPushes(
        ClusterState state,
        ReplicatedFiles files,
        ReplicationDefinition row,
        CancellationToken cancellationToken
    )
    {
        var (place, now, isUrgent) = (CopyPlace.Of(row), MonotonicClock.Now, false);
        var hasDelay = row.Delay > TimeSpan.Zero;
        var leaving = hasDelay ? WhileServing(files) : null;
        var mayPush =
            (files.Slot.Phase == SlotPhase.Started || leaving is not null) && WhyNotPush(state, files) is null;
        var targets =
            !mayPush ? []
            : leaving is null ? PushRule.Targets(state, files, _self)
            : TargetsOf(state, leaving);
        // No push looks at the directory now, and an administrator may empty it.
        if (targets.IsEmpty && !(mayPush && hasDelay))
            BestEffort.Do(() => _history.Records.Of(place).Look());
        foreach (var to in targets)
        {
            var (schedule, feed) = (ScheduleOf(place.Name, to), hasDelay ? Links.Pusher.FeedOf(place, to) : null);
            var interval =
                feed?.IsDue(row, now) == true ? row.Delay
                : hasDelay && feed?.Changes.OverflowedAt is null ? StampInterval
                : row.Every;
            isUrgent |= feed?.Changes is { ChangedAt: not null, OverflowedAt: null } && !schedule.HasFailed;
            // During a move, only changed names are sent, because the last push has to wait for this one.
            if (schedule.Busy.CurrentCount == 0 || (leaving is not null && feed?.HasNamesDue(row, now) != true))
                continue;
            if (schedule.IsDue(interval, row.Every, files.Slot.Token, PushRule.EpochOf(state, row.Name, to)))
                _started.Add(PushAsync(state, files, OrderOf(state, files, to), cancellationToken));
            else if (
                feed is { Scan.IsCompleted: true, Scanned: not null, Changes.OverflowedAt: null }
                && feed.NeedsScan(row, now)
            )
                _started.Add(feed.Scan = ScanAsync(OrderOf(state, files, to), feed, cancellationToken));
        }
        return isUrgent;
    }

    /// <summary>The rows, and the lists that the log or this node knows.</summary>
    private IEnumerable<ReplicatedFiles> FilesOf(ClusterState state) =>
        Links
            .Scripts.All.Select(list => ReplicatedFiles.Of(state, ReplicatedFiles.NameOf(list.Key), list.Value.Pair))
            .OfType<ReplicatedFiles>()
            .Concat(ReplicatedFiles.All(state))
            .DistinctBy(files => files.Name);

    private void PublishStamps(List<ReplicatedFiles> all)
    {
        ImmutableArray<CopyReport> reports =
        [
            .. all.Select(files => BestEffort.Read(() => _history.Records.ReportOf(files), null)).OfType<CopyReport>(),
        ];
        if (!reports.SequenceEqual(_published))
            Links.Publish(_published = reports);
        if (_flush.IsCompleted && _history.Records.Known.Where(copy => copy.NeedsFlush).ToList() is [_, ..] due)
            _flush = Task.Run(() => due.ForEach(copy => BestEffort.Do(copy.Flush)));
    }

    /// <summary>After a failure, the next call tries again.</summary>
    private void EndEditedLines()
    {
        foreach (var entry in _editedRows)
        {
            if (BestEffort.Do(() => _history.Records.All(new(entry.Key, IsList: false)).ToList().ForEach(End)))
                _editedRows.TryRemove(entry);
        }

        static void End(LocalCopy copy) => copy.ChangeLine(_ => null);
    }

    private bool TryRecordOwnership(CopyName name, LogIndex token) =>
        BestEffort.Do(() => _history.Writing(name, token), why => LogNotNoted(name.Name, why));
}
