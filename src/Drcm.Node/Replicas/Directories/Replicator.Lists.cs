using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Replicas.Directories.Sending;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Replicas.Directories;

/// <content>Runs the script of a list when cron would be too late: for a node that has missed pushes, and for the last
/// push of a handover. A list is the directories that one script of <c>file_system_sync</c> names. It follows all
/// exclusive resources whose home is its primary node and whose backup is its backup node.</content>
internal sealed partial class Replicator
{
    /// <summary>Lists have no timeout of their own.</summary>
    private static readonly TimeSpan ListTimeout = TimeSpan.FromDays(7);

    private ListUse? UseOf(ReplicatedFiles files) => Links.Scripts.All.GetValueOrDefault(CopyName.Of(files).Name);

    /// <summary>Ends the scripts that may no longer push. Runs the script for a node that has missed pushes, or has
    /// had none under this token, because a failback or a move would otherwise wait for cron.</summary>
    private async Task CheckListAsync(ClusterState state, ReplicatedFiles files, CancellationToken cancellationToken)
    {
        var (name, owner, to) = (CopyName.Of(files), files.OwnerIn(state), files.Pair!.Value.Other(_self));
        var key = WhyNotPush(state, files) is null ? PushGates.KeyOf(owner.Token) : null;
        try
        {
            await _gates.CloseAsync(PushGates.Pushing(name), key, cancellationToken);
            if (key is null || files.Slot.Phase != SlotPhase.Started || UseOf(files)?.IsShared != true)
                return;
            var schedule = ScheduleOf(name, to);
            var (epoch, isUp) = (PushRule.EpochOf(state, files.Name, to), state.Nodes[to].Status == NodeStatus.Up);
            // A node that is down gets one report, by which the cluster log learns that the list exists.
            var isMissed = isUp ? HasMissedPushes(state, files, to) : !state.Directories.ContainsKey(files.Name);
            if (
                !isMissed
                || !schedule.IsDue(ListTimeout, ListTimeout, owner.Token, epoch)
                || !schedule.Script.IsCompleted
            )
                return;
            schedule.Begin(owner.Token, epoch);
            if (!isUp)
                await ReportListAsync(state, files, $"{to} is down", cancellationToken);
            else if (!PushGates.IsInUse(_gates.OpenOwn(name, key)))
                _started.Add(schedule.Script = RunScriptAsync(state, files, to, null, cancellationToken));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotNoted(name.Name, e.Message);
        }
    }

    private bool HasMissedPushes(ClusterState state, ReplicatedFiles files, NodeId to) =>
        state.Directories.GetValueOrDefault(files.Name)?.On(to) is { Claim: not CopyClaim.Held } copy
        && (copy.IsBehind || Results.Newest(files.Name, to)?.Token != files.OwnerIn(state).Token);

    /// <param name="lastPushTimeout">Null: this is not the last push of a handover.</param>
    private async Task RunScriptAsync(
        ClusterState state,
        ReplicatedFiles files,
        NodeId to,
        TimeSpan? lastPushTimeout,
        CancellationToken cancellationToken
    )
    {
        var (name, token) = (CopyName.Of(files), files.OwnerIn(state).Token);
        using var lease = Lease(new(name, token, to, cancellationToken));
        var why = await Links.Scripts.RunAsync(
            name.Name,
            files.Slot.Id.Resource,
            token,
            lastPushTimeout ?? ListTimeout,
            lease.Ended
        );
        // A script reports a complete push itself, but it cannot know that it was the last.
        var isLast = lastPushTimeout is not null;
        var needsReport = isLast ? files.Slot.Phase == SlotPhase.Revoked : why is not null;
        if (needsReport && !lease.Ended.IsCancellationRequested)
            await ReportListAsync(state, files, why, cancellationToken, isLast);
    }

    /// <param name="why">Null: the push is complete.</param>
    private Task ReportListAsync(
        ClusterState state,
        ReplicatedFiles files,
        string? why,
        CancellationToken cancellationToken,
        bool isLast = false,
        PushSource source = default
    )
    {
        var outcome = why is null ? PushOutcome.Complete : PushOutcome.Failed;
        var result = new PushResult(outcome, why ?? "its script has ended", source)
        {
            Token = files.OwnerIn(state).Token,
        };
        return ReportAsync(state, files, files.Pair!.Value.Other(_self), result, isLast, cancellationToken);
    }
}
