using System.Collections.Concurrent;
using Drcm.Consensus;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Replicas.Drbd;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Drbd;

/// <summary>Polls the DRBD resources of this node's file systems, periodically and after each event of DRBD. Reports
/// copies that nobody may use, sends the findings of <see cref="DiskWatch"/> to the leader, and resumes frozen writes
/// when that is allowed.</summary>
/// <remarks>A copy is one node's DRBD disk. The cluster log marks it as outdated while it may lack acknowledged writes.
/// The owner is the node that is assigned the file system (the slot); the token is the log index of that assignment.
/// Writes are frozen while DRBD waits for its fence-peer handler. The guard here is the DRBD configuration that makes
/// it call drcm's handler.</remarks>
internal sealed class DiskMonitor(NodeId self, DrbdPrograms programs)
{
    /// <summary>Number of periodic polls between two readings of a resource's fencing options. DRBD has no event for
    /// their change.</summary>
    private const int PollsPerGuardCheck = 10;

    /// <summary>How long a poll waits for the leader's answer to its report.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, DiskWatch> _watches = new(StringComparer.Ordinal);
    private readonly Dictionary<string, DiskReport> _reports = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (bool? IsConfigured, LogIndex? Token)> _guards = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> _reserved = new(StringComparer.Ordinal);

    /// <summary>What <see cref="Changed"/> last received. Default: the first poll is not over, so the node has reported
    /// that it knows nothing.</summary>
    private (ImmutableArray<DiskReport> Reports, ImmutableArray<UnfitReport> Unfit) _published;
    private long _periodicPolls;
    private Task _pendingReport = Task.CompletedTask;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Time between periodic polls. They repeat reports, follow the log, and find what DRBD's events have
    /// missed.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Returns the current cluster state.</summary>
    public Func<ClusterState> State { get; set; } = () => ClusterState.Empty;

    /// <summary>Whether this node is the leader. Only then can one broken link cut the owner off from both its DRBD
    /// peer and the log.</summary>
    public Func<bool> IsLeading { get; set; } = () => false;

    /// <summary>Sends a report to the leader. If it does not arrive, the next check repeats it.</summary>
    public Func<ReportDisk, CancellationToken, Task> Tell { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>Receives all copies on this node, and those that nobody may use, after each change.</summary>
    public Action<ImmutableArray<DiskReport>, ImmutableArray<UnfitReport>>? Changed { get; set; }

    /// <summary>Reserves the DRBD resource for a command. This node is not given its file system until
    /// <see cref="Release"/>.</summary>
    /// <param name="why">A clause for the status.</param>
    /// <returns>False: another command has reserved the resource.</returns>
    public bool TryReserve(string disk, string why) => _reserved.TryAdd(disk, why);

    public void Release(string disk) => _reserved.TryRemove(disk, out _);

    /// <summary>Whether a file system of this node is on the resource, or has been. <c>OutdatedMark</c> leaves all
    /// other resources alone.</summary>
    public bool Watches(string disk)
    {
        lock (_watches)
            return _watches.ContainsKey(disk);
    }

    /// <summary>Whether this host was primary at the last check, and not only for a command. If the host may not write,
    /// a primary's fence-peer handler keeps retrying. Any other host is refused at once, so that its promotion
    /// fails.</summary>
    public bool WasPrimary(string disk)
    {
        lock (_watches)
            return !_reserved.ContainsKey(disk) && _watches.GetValueOrDefault(disk)?.Seen?.IsPrimary == true;
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await using var events = new DrbdEvents(programs);
        for (var pollTimer = Task.CompletedTask; ; )
        {
            cancellationToken.ThrowIfCancellationRequested();
            var (isPeriodic, nextEvent) = (pollTimer.IsCompleted, events.NextAsync());
            await ReadDisksAsync(isPeriodic, cancellationToken);
            await events.FollowAsync(
                _published.Reports.IsDefault ? [] : [.. _published.Reports.Select(r => r.Disk)],
                mayRetry: isPeriodic
            );
            if (isPeriodic)
                pollTimer = CommonPause.EndAsync(Interval, cancellationToken);
            await Task.WhenAny(pollTimer, nextEvent);
        }
    }

    /// <param name="isPeriodic">True for a periodic poll; false: an event has caused this poll.</param>
    private async Task ReadDisksAsync(bool isPeriodic, CancellationToken cancellationToken)
    {
        if (State().Definition is not { } definition)
            return;
        if (isPeriodic)
            _periodicPolls++;
        var (reports, unfit) = (
            ImmutableArray.CreateBuilder<DiskReport>(),
            ImmutableArray.CreateBuilder<UnfitReport>()
        );
        foreach (var slot in Topology.Of(definition).InOrder)
        {
            if (slot.Resource is not FilesystemDefinition { ReplicatedDisk: { } disk })
                continue;
            if (!slot.Lists(definition, self))
                continue;
            // Read the log before DRBD: only a DRBD state that is newer than an "outdated" mark may clear that mark.
            var state = State();
            var watch = WatchOf(disk);
            var news = watch.See(
                state,
                slot.Id,
                await programs.StateAsync(disk, cancellationToken),
                IsLeading(),
                isPeriodic
            );
            if ((_reserved.GetValueOrDefault(disk) ?? watch.Fault) is { } why)
                unfit.Add(new UnfitReport(DiskSource.NameOf(disk), why));
            if (watch.Seen is not { } drbdState)
            {
                _guards.Remove(disk);
                continue;
            }
            if (watch.MayResumeWrites)
                await programs.ResumeAsync(drbdState, cancellationToken);
            foreach (var report in news)
                await SendReportAsync(report, cancellationToken);
            await CheckGuardAsync(state, slot.Id, disk, isPeriodic, cancellationToken);
            reports.Add(
                ReportOf(disk, drbdState) with
                {
                    IsGuarded = _guards.GetValueOrDefault(disk).IsConfigured == true,
                }
            );
        }
        var all = (Reports: reports.ToImmutable(), Unfit: unfit.ToImmutable());
        if (
            !_published.Unfit.IsDefault
            && all.Reports.SequenceEqual(_published.Reports)
            && all.Unfit.SequenceEqual(_published.Unfit)
        )
            return;
        _published = all;
        Changed?.Invoke(all.Reports, all.Unfit);
    }

    /// <summary>Sends a report to the leader, unless one is pending; a later poll repeats skipped reports. Polling
    /// continues without an answer, so that a node that was cut off returns with its newest state, on which the leader
    /// decides.</summary>
    private async Task SendReportAsync(ReportDisk report, CancellationToken cancellationToken)
    {
        if (!_pendingReport.IsCompleted)
            return;
        // Throws if the former report has failed.
        await _pendingReport;
        _pendingReport = Tell(report, cancellationToken);
        await _pendingReport
            .WaitAsync(AnswerTimeout, Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private DiskReport ReportOf(string disk, DrbdState drbdState)
    {
        var former = _reports.GetValueOrDefault(disk);
        return _reports[disk] = drbdState.ToReport(
            disk,
            former?.OutOfSync == drbdState.OutOfSync ? former.ChangedAt : Time.GetUtcNow()
        );
    }

    private DiskWatch WatchOf(string disk)
    {
        lock (_watches)
            return _watches.TryGetValue(disk, out var watch) ? watch : _watches[disk] = new DiskWatch(self, disk);
    }

    /// <summary>Checks whether the resource is guarded (DRBD asks drcm before it writes without its peer). On the
    /// owner, reports a result that differs from the log. Checks periodically, for each new token, and while the log
    /// lacks the guard of this owner.</summary>
    private async Task CheckGuardAsync(
        ClusterState state,
        SlotId id,
        string disk,
        bool isPeriodic,
        CancellationToken cancellationToken
    )
    {
        var ownedSlot = state.Slots.GetValueOrDefault(id) is { } slot && slot.IsPlacedOn(self) ? slot : null;
        var isGuardInLog = ownedSlot is not null && state.Disks.GetValueOrDefault(disk)?.GuardedFor == ownedSlot.Token;
        var reportsFencing = state.Level >= FeatureLevel.Fourth;
        var lastCheck = _guards.GetValueOrDefault(disk);
        var isStale = reportsFencing && (lastCheck.IsConfigured is null || _periodicPolls % PollsPerGuardCheck == 0);
        var logLacksGuard = ownedSlot is not null && !isGuardInLog;
        var hasNewToken = reportsFencing && lastCheck.Token != ownedSlot?.Token;
        var needsCheck = hasNewToken || (isPeriodic && (isStale || logLacksGuard));
        if (!needsCheck)
            return;
        var isGuarded = await programs.IsGuardedAsync(disk, cancellationToken);
        if (reportsFencing)
            _guards[disk] = (isGuarded, ownedSlot?.Token);
        // Only the owner reports, and only a definite result that contradicts the log.
        var contradictsLog = isGuarded is not null && isGuarded != isGuardInLog;
        if (ownedSlot is null || !contradictsLog)
            return;
        var news = isGuardInLog ? DiskNews.Unguarded : DiskNews.Guarded;
        await SendReportAsync(new ReportDisk(news, disk, self, id, ownedSlot.Token), cancellationToken);
    }
}
