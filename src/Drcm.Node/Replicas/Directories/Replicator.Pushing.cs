using System.Collections.Concurrent;
using System.Security.Cryptography;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;
using Drcm.Node.Replicas.Directories.Sending;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Replicas.Directories;

/// <content>Runs one push in its turn and under the lease, and reports its result.</content>
internal sealed partial class Replicator
{
    /// <summary>ssh adds 17 characters to the path of its socket, which the kernel limits to 108.</summary>
    private const int SocketCharsMax = 90;

    private readonly ConcurrentDictionary<(CopyName, NodeId), PushSchedule> _schedules = new();
    private readonly ConcurrentDictionary<PushLease, bool> _runningPushes = new();
    private long _leaseEndTicks;

    private TimeSpan LeaseLeft => new TimeSpan(Interlocked.Read(ref _leaseEndTicks)) - MonotonicClock.Now;

    /// <summary>Sets the time at which the lease, and so each push, ends; null: the lease is gone. Called on the loop's
    /// thread.</summary>
    public void LeaseMoved(TimeSpan? leaseEnd)
    {
        Interlocked.Exchange(ref _leaseEndTicks, leaseEnd?.Ticks ?? 0);
        if (!_runningPushes.IsEmpty)
            EndPushesWithLease();
    }

    private string? WhyNotPush(ClusterState state, ReplicatedFiles files) =>
        PushRule.WhyNotPush(files.OwnerIn(state), _self, LeaseLeft);

    private PushSchedule ScheduleOf(CopyName name, NodeId to) => _schedules.GetOrAdd((name, to), _ => new());

    /// <summary>A scheduled push of a row. Its runs of rsync share one connection, which a delay keeps open.</summary>
    private PushOrder OrderOf(ClusterState state, ReplicatedFiles files, NodeId to)
    {
        var (row, slot, epoch) = (files.Row!, files.Slot, PushRule.EpochOf(state, files.Name, to));
        var job = RsyncJob.Of(row, state.Definition!.Nodes.First(node => node.Id == to));
        var key = SHA256.HashData(Encoding.UTF8.GetBytes($"{row.Name} {job.Ssh} {job.User} {job.Address} {epoch}"));
        var socket = Path.Combine(_gates.Folder, $"ssh-{Convert.ToHexStringLower(key, 0, 8)}");
        if (
            socket.Length <= SocketCharsMax
            && socket.All(c => char.IsAsciiLetterOrDigit(c) || c is '/' or '-' or '.' or '_')
        )
        {
            var seconds = row.Delay > TimeSpan.Zero ? 60 : 2;
            job = job with
            {
                Ssh = $"{job.Ssh} -o ControlMaster=auto -o ControlPath={socket} -o ControlPersist={seconds}",
            };
        }
        return new(CopyPlace.Of(row), row.Follows, slot.Token, to, epoch, job, row.Timeout)
        {
            Row = row,
            IsAwaited = to == slot.Id.Home && !Topology.Of(state.Definition).Slots[slot.Id].Unit.StaysAway,
        };
    }

    private async Task<PushResult> PushAsync(
        ClusterState state,
        ReplicatedFiles files,
        PushOrder order,
        CancellationToken cancellationToken
    )
    {
        var (name, schedule) = (order.Place.Name, ScheduleOf(order.Place.Name, order.To));
        var isReported = order is { Row: not null, Kind: not (PushKind.DryRun or PushKind.Early) };
        if (order.Kind != PushKind.Scheduled)
            EndPushes(push => push.Name == name && push.IsScan);
        using var lease = Lease(new(name, order.Token, order.To, cancellationToken));
        var isMove = order.Kind is PushKind.Early or PushKind.Last;
        using var timeout = new CancellationTokenSource(isMove ? order.Limit : Timeout.InfiniteTimeSpan, _time);
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(lease.Ended, timeout.Token);
        var turn = schedule.Busy.WaitAsync(limited.Token);
        await turn.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            if (isReported)
                schedule.Begin(order.Token, order.Epoch);
            EndEditedLines();
            var overwrites =
                order.IsOverwriting || PushRule.ClaimOf(state, files.Name, order.To) == CopyClaim.Overruled;
            var result = WhyRefused(state, files, order.To, overwrites) is { } why
                ? new(PushOutcome.Refused, why) { Token = order.Token }
                : await Links.Pusher.RunAsync(order with { IsOverwriting = overwrites }, limited.Token);
            if (result.Outcome == PushOutcome.Ended && timeout.IsCancellationRequested)
                result = result with { Outcome = PushOutcome.Failed, Detail = OutOfTime(files) };
            if (isReported)
                await ReportAsync(state, files, order.To, result, order.Kind == PushKind.Last, cancellationToken);
            return result;
        }
        finally
        {
            if (turn.IsCompletedSuccessfully)
                schedule.Busy.Release();
        }
    }

    private async Task ScanAsync(PushOrder order, Feed feed, CancellationToken cancellationToken)
    {
        using var lease = Lease(new(order.Place.Name, order.Token, order.To, cancellationToken) { IsScan = true });
        await Links.Pusher.ScanAsync(order, feed, lease.Ended);
    }

    private string? WhyRefused(ClusterState state, ReplicatedFiles files, NodeId to, bool overwrites) =>
        files.Row?.WhyMisrouted(state.Definition!.Nodes.First(node => node.Id == to), state.Definition) is { } why
            ? $"{why}; correct via with drcm config edit"
        : PushRule.ClaimOf(state, files.Name, to) == CopyClaim.Held && !overwrites
            ? $"{to} has changes that {_self} lacks; compare the two copies, then overwrite that one with "
                + CopyName.Of(files).Overwriting
        : null;

    /// <summary>Records the result, and tells the log what it does not have yet. During a move, it only hears of the
    /// last push.</summary>
    private async Task ReportAsync(
        ClusterState state,
        ReplicatedFiles files,
        NodeId to,
        PushResult result,
        bool isLast,
        CancellationToken cancellationToken
    )
    {
        if (!isLast && _handovers.GetValueOrDefault(files.Name)?.Token == result.Token)
        {
            ScheduleOf(CopyName.Of(files), to).End(result.Outcome);
            return;
        }
        var isNews = Results.Add(files.Name, to, result, PushRule.EpochOf(state, files.Name, to), isLast);
        if (isNews || (result.Outcome != PushOutcome.Refused && !(files.Row?.Delay > TimeSpan.Zero)))
            LogPushed(files.Name, to.Value, StatusReport.Word(result.Outcome), result.Detail);
        if (isNews && result.Warning.Length > 0)
            LogIncomplete(files.Name, result.Warning);
        var (slot, isComplete) = (files.Slot, result.Outcome == PushOutcome.Complete);
        var detail = isLast ? $"last push before the handover: {result.Detail}" : result.Detail;
        var report = new ReportPush(
            files.Name,
            slot.Id,
            slot.Token,
            _self,
            to,
            isComplete,
            detail,
            isLast,
            result.Source
        );
        var isLogged = !isNews || !IsForLog(state, files) || await TryReportAsync(report, cancellationToken);
        if (!isLogged)
            Results.ForgetReported(files.Name, to);
        ScheduleOf(CopyName.Of(files), to).End(isLogged ? result.Outcome : PushOutcome.Refused);
    }

    /// <summary>A list that only one node pushes says nothing about where the resources can run.</summary>
    private bool IsForLog(ClusterState state, ReplicatedFiles files) =>
        files.Row is not null
        || state.Directories.ContainsKey(files.Name)
        || (state.Level >= FeatureLevel.Sixth && UseOf(files)?.IsShared == true);

    private async Task<bool> TryReportAsync(ReportPush report, CancellationToken cancellationToken)
    {
        try
        {
            return await Links.Report(report, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private static string OutOfTime(ReplicatedFiles files) =>
        $"it was not complete after {files.Handover.TotalSeconds:0} s"
        + (files.Row is null ? "" : "; raise handover in [CM_REPLICATION]");

    /// <summary>Has a push cancelled when the lease, or the ownership under its token, ends.</summary>
    private PushLease Lease(PushLease lease)
    {
        _runningPushes[lease] = true;
        lease.Disposed = () => _runningPushes.TryRemove(lease, out _);
        EndPushesWithLease();
        return lease;
    }

    private void EndPushes(Func<PushLease, bool> which)
    {
        foreach (var push in _runningPushes.Keys.Where(which))
            push.End();
    }

    private void EndPushesWithLease()
    {
        if (LeaseLeft is var left && left > TimeSpan.Zero)
            _leaseTimer.Change(left, Timeout.InfiniteTimeSpan);
        else
            EndPushes(_ => true);
    }

    [LoggerMessage(2803, LogLevel.Warning, "push of {Name}: {Warning}")]
    private partial void LogIncomplete(string name, string warning);

    [LoggerMessage(2800, LogLevel.Information, "push of {Name} to {To}: {Outcome}: {Detail}")]
    private partial void LogPushed(string name, string to, string outcome, string detail);

    [LoggerMessage(2801, LogLevel.Error, "this node cannot record that it owns {Name}, so it is not pushed: {Why}")]
    private partial void LogNotNoted(string name, string why);
}
