using Drcm.Consensus;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Native;
using Drcm.Node.Peers.Datagrams;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Loop;

/// <content>Carries out the effects that the core requests.</content>
internal sealed partial class NodeLoop : INodeEffects
{
    bool INodeEffects.ReleasesAtOnce => DaemonPriority.IsGranted && _parts.FloatingAddresses.Coverage.IsWhole();

    void INodeEffects.Send(NodeId to, Message message)
    {
        var frame = _parts.Keys.Codec.Encode(message);
        _parts.Udp.Send(to, frame);
        var (now, pace) = (_parts.Clock.Now, _core.PaceWith(to));
        if (_core.Peer == to && _secondPath.WhyRouter(now, to, pace) is { } byRouter)
            _parts.Router.Send(_parts.Udp.EndPointsOf(to), [(byte)byRouter, .. frame]);
        if (_secondPath.WhyFrame(now, to, pace) is { } byFrame)
            _parts.Frames.Send(to.Value, (byte[])[(byte)byFrame, .. frame]);
    }

    /// <summary>Writes the promise file in the background: on a busy disk, a flush may outlast the lease.</summary>
    void INodeEffects.StorePromises(long writeId, PromiseTable table)
    {
        // The promises of this node belong to the generation that it leaves.
        if (_takingOver is not null)
            return;
        _storing = StoreAsync(
            _storing,
            () => WhyNotStored(table),
            whyNot => Post(now => PromisesWritten(now, writeId, whyNot))
        );
    }

    private string? WhyNotStored(PromiseTable table)
    {
        try
        {
            _parts.Promises.Write(table);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (Volatile.Read(ref _promiseTrouble) is null)
                LogPromiseFailed(_parts.Promises.FilePath, e.Message);
            return $"its promises cannot be written: {e.Message}";
        }
    }

    private void PromisesWritten(TimeSpan now, long writeId, string? whyNot)
    {
        _promiseTrouble = whyNot;
        if (whyNot is null)
            _core.PromiseStored(now, writeId);
        else
            _core.PromiseFailed(now, writeId);
    }

    /// <summary>Writes to the disk after an earlier write has ended.</summary>
    /// <param name="write">Does not throw.</param>
    private static async Task StoreAsync<T>(Task before, Func<T> write, Action<T> tell)
    {
        // Continues like an action: in the thread's context if it has one, and in the daemon on the thread pool.
        await before.ConfigureAwait(
            ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.ContinueOnCapturedContext
        );
        tell(write());
    }

    void INodeEffects.Propose(long id, LogIndex expectedVersion, ImmutableArray<ReasonedEvent> events, string actor)
    {
        var batch = new EventBatch(_parts.Clock.Wall, actor, events);
        EndIfItFails(AppendAsync(id, expectedVersion, EventCodec.Encode(batch)));
    }

    void INodeEffects.ChangeMembers(LogStep step) => EndIfItFails(ChangeMembersAsync(step, _core.State.Definition));

    void INodeEffects.Fence(FenceStep step) => EndIfItFails(FenceAsync(step));

    void INodeEffects.ConfigurationInForce(LogIndex index, ClusterState state, string file)
    {
        if (_parts.Addresses.Follow(state))
            _parts.OwnPaths.Follow(_parts.Addresses.Places);
        _parts.FloatingAddresses.Follow(state.Definition!);
        _parts.Guard.Follow(state.Definition!, state.Level);
        _parts.Replicator.Follow(state.Definition!);
        _parts.Fencing.Follow(state.Definition!);
        _parts.Actions.Follow(state.Definition!);
        _parts.Mounts.Follow(index, state.Definition!);
        _parts.Links.Follow(state.Definition!);
        _parts.Checks.Follow(state.Definition!);
        WorkerThreads.Follow(state.Definition!, _parts.Options.Self);
        _keeping = StoreAsync(
            _keeping,
            () => _parts.Configuration.Keep(index, state.DefinitionText, file),
            digest => Post(now => _core.OwnFile(now, digest))
        );
    }

    void INodeEffects.LeaseMoved(TimeSpan? leaseEnd)
    {
        _parts.LeaseMargin.Moved(_parts.Clock.Now, leaseEnd);
        _parts.Lease.Write(leaseEnd);
        _parts.FloatingAddresses.LeaseMoved(leaseEnd, _core.StopBudget);
        _parts.Replicator.LeaseMoved(leaseEnd);
        _parts.Databases.Watch?.LeaseMoved(leaseEnd);
    }

    void INodeEffects.Discarded(ClusterDefinition definition) =>
        _parts.Databases.Discard(definition.Resources.OfType<DatabaseDefinition>());

    void INodeEffects.GiveOrder(GuardOrder order) => _parts.Guard.Give(order);

    void INodeEffects.Applied(LogIndex index, Term term, EventBatch batch, ImmutableArray<AppliedEvent> events)
    {
        _parts.Databases.Follow(_core.State);
        _parts.Actions.Connections?.Follow(_core.State, events);
        _parts.History.Add(index, term, batch, events, _core.State);
        MakeUpForMissed(events);
        var isNews = IsCaughtUp(events);
        // The other node of a pair may have announced this node's addresses while the two were split.
        if (isNews && events.Any(applied => applied.Event.Event is QuorumSoloLeft))
            _parts.FloatingAddresses.AnnounceAll();
        var now = _parts.Clock.Now;
        _parts.Meter.Applied(now, _core.State, events, isNews, node => _core.HeardAgo(now, node));
        foreach (var applied in events)
        {
            if (applied is { IsEffective: true, Event.Event: ClusterConfigured configured })
                Keep(index, batch.At, batch.Actor, configured);
            var name = EventNames.Of(applied.Event.Event);
            var reason = applied.Event.Reason;
            // Earlier releases stored some settings with their secrets.
            if (applied.Event.Event is ClusterConfigured)
                reason = Secrets.Shown(reason);
            if (applied.WhyNot is { } whyNot)
                LogIgnored(index.Value, name, whyNot);
            else if (isNews && applied.Event.Event is QuorumConflict)
                LogConflict(index.Value, applied.Event.Reason);
            else if (isNews)
                LogEvent(index.Value, name, reason);
            else
                LogReplayed(index.Value, name, reason);
        }
    }

    private void Keep(LogIndex index, DateTimeOffset? at, string actor, ClusterConfigured configured) =>
        _keeping = StoreAsync(
            _keeping,
            () =>
            {
                _parts.Versions.Keep(index, at, actor, configured);
                return true;
            },
            _ => { }
        );

    void INodeEffects.Restored(LogIndex from, ClusterState state)
    {
        _parts.Databases.BeginAnew(state);
        _parts.Actions.Connections?.Follow(state, []);
        _parts.History.Restored(state);
        _parts.Meter.Restored(state);
        _parts.Compaction.Restored();
        // Otherwise this node could not undo the next change.
        if (state.Definition is not null)
            Keep(state.ConfiguredAt, null, "", new ClusterConfigured(state.DefinitionText, state.ConfigurationFile));
        // The snapshot may contain the start of this daemon. Then all later events are new.
        if (
            state.Nodes.TryGetValue(_parts.Options.Self, out var self)
            && self.Incarnation == _parts.Options.Incarnation
        )
            _isCaughtUp = true;
        LogRestored(from.Value, state.Version.Value);
    }

    /// <summary>Whether the replay has reached the start of this daemon. Earlier entries are history: they were logged
    /// when they happened.</summary>
    private bool IsCaughtUp(ImmutableArray<AppliedEvent> events)
    {
        if (
            !_isCaughtUp
            && events.Any(e =>
                e.Event.Event is NodeStarted started
                && started.Node == _parts.Options.Self
                && started.Incarnation == _parts.Options.Incarnation
            )
        )
            _isCaughtUp = true;
        return _isCaughtUp;
    }

    void INodeEffects.Answer(long commandId, CommandOutcome outcome, LogIndex index, string text, RefusalCode? refusal)
    {
        if (!_commands.Remove(commandId, out var asked))
            return;
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        asked.TrySetResult(new CommandAnswer(outcome, index.Value, [.. lines]) { Refusal = refusal?.Word() });
    }

    void INodeEffects.Leave() => _left.TrySetResult();

    void IReconcilerEffects.SaveRunTable(RunTable table)
    {
        SaveRunTable(table);
        _parts.Guard.Write(table);
        _parts.FloatingAddresses.Follow(table);
    }

    /// <summary>Runs an action. Refuses a start if the run table cannot be written or the guard cannot carry out
    /// <c>self_fence</c>, because nothing would enforce the release. Stops and checks still run.</summary>
    void IReconcilerEffects.Run(ActionRequest request)
    {
        var whyNot = request.Kind != ActionKind.Start ? null : _tableTrouble ?? _parts.Guard.WhyNot(request.Resource);
        if (whyNot is not null)
            _own.Enqueue(now =>
                _core.ActionDone(now, new ActionResult(request.Id, ActionOutcome.Failed, whyNot) { HasBegun = false })
            );
        else
            EndIfItFails(ActAsync(request));
    }

    void IReconcilerEffects.Prepare(ResourceDefinition resource) => _parts.Actions.Prepare(resource);

    void IReconcilerEffects.Kill(long actionId) => _parts.Actions.Kill(actionId);

    void IReconcilerEffects.Note(string text) => LogNote(text);

    private async Task ChangeMembersAsync(LogStep step, ClusterDefinition? definition)
    {
        string? whyNot;
        _memberChanges++;
        try
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
            timeout.CancelAfter(MemberChangeTimeout);
            whyNot = await ChangeAsync(step, definition, timeout.Token);
        }
        catch (Exception e)
            when (e is OperationCanceledException or ObjectDisposedException or PeerUnreachableException)
        {
            whyNot =
                e is OperationCanceledException ? $"it took more than {MemberChangeTimeout.TotalSeconds} s" : e.Message;
        }
        Post(now =>
        {
            _memberChanges--;
            _core.LogMembersChanged(now, MemberNames());
            _core.MembersChanged(now, whyNot);
        });
    }

    /// <returns>Null: done; otherwise the reason why not.</returns>
    private async ValueTask<string?> ChangeAsync(
        LogStep step,
        ClusterDefinition? definition,
        CancellationToken cancellationToken
    )
    {
        switch (step.Kind)
        {
            case LogStepKind.Add:
                if (definition?.Nodes.FirstOrDefault(n => n.Id == step.Node) is not { } node)
                    return $"{step.Node} has left the configuration";
                return Why(
                    await _parts.Log.AddMemberAsync(
                        new LogMember(step.Node.Value, NodeAddresses.Of(node, definition).Log),
                        cancellationToken
                    )
                );
            case LogStepKind.Remove:
                return Why(await _parts.Log.RemoveMemberAsync(step.Node.Value, cancellationToken));
            case LogStepKind.Resign:
                await _parts.Log.ResignAsync(cancellationToken);
                return null;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    private static string? Why(AppendOutcome outcome) =>
        outcome.Status == AppendStatus.Committed ? null : outcome.Reason;

    private ImmutableSortedSet<NodeId> MemberNames() =>
        [.. (_core.IsLeading ? _parts.Log.Members : _parts.Log.NewestMembers).Select(m => new NodeId(m.Name))];

    private async Task AppendAsync(long id, LogIndex expectedVersion, byte[] payload)
    {
        try
        {
            var outcome = await _parts.Log.AppendAsync(expectedVersion.Value, payload, _stopping.Token);
            if (outcome.Status != AppendStatus.Committed)
                LogNotAppended(outcome.Status, outcome.Reason);
            var fate = outcome.Status switch
            {
                AppendStatus.Committed => ProposalFate.Committed,
                AppendStatus.Stale or AppendStatus.Rejected => ProposalFate.WithoutEffect,
                AppendStatus.Unknown => ProposalFate.Unknown,
            };
            Post(now => _core.ProposalEnded(now, id, fate, new LogIndex(outcome.Index)));
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            Post(now => _core.ProposalEnded(now, id, ProposalFate.Unknown, LogIndex.None));
        }
    }

    private async Task FenceAsync(FenceStep step)
    {
        var outcome = await _parts.Fencing.FenceAsync(step, _stopping.Token);
        Post(now => _core.FenceEnded(now, outcome));
    }

    private async Task ActAsync(ActionRequest request)
    {
        var result = await _parts.Actions.RunAsync(request, _stopping.Token);
        var news =
            request.Resource is CrontabDefinition && request.Kind is ActionKind.Start or ActionKind.Stop
                ? _parts.Crontabs.After(
                    request,
                    result,
                    await AskAsync((core, _) => core.State.Crontabs.GetValueOrDefault(request.Slot))
                )
                : null;
        // As for crontabs: a mount that remains is reported no later than the result of the unmount.
        if (
            request.Resource is FilesystemDefinition { IsExclusive: true }
            && request.Kind is ActionKind.Start or ActionKind.Stop
        )
            _parts.Mounts.Refresh();
        _done.Add(result, news);
    }

    /// <summary>Runs once what the crontabs of this node have missed, where <c>catch_up</c> asks for it. A restarted
    /// daemon reads old events again. <see cref="Resources.Crontabs.CatchUpRecord"/> contains the runs that it has
    /// already started, and the check of the lease refuses an outdated token.</summary>
    private void MakeUpForMissed(ImmutableArray<AppliedEvent> events)
    {
        foreach (var applied in events)
        {
            if (!applied.IsEffective || applied.Event.Event is not CronMissed missed)
                continue;
            if (
                !_core.State.Slots.TryGetValue(missed.Slot, out var slot)
                || slot.Owner != _parts.Options.Self
                || slot.Token != missed.Token
            )
                continue;
            if (
                _core.State.Definition?.Resources.FirstOrDefault(r => r.Id == missed.Slot.Resource) is CrontabDefinition
                {
                    CatchUp: CatchUp.Once
                } crontab
            )
                _ = MakeUpAsync(crontab, missed);
        }
    }

    private async Task MakeUpAsync(CrontabDefinition crontab, CronMissed missed)
    {
        // Leaves the loop's own thread, because the record is a file.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (
            await _parts.CatchUp.RunAsync(crontab, missed.Token, _stopping.Token) is not { } result
            || _stopping.IsCancellationRequested
        )
            return;
        var report = new CrontabReport(
            missed.Slot,
            missed.Token,
            CrontabNews.CaughtUp,
            0,
            0,
            result.Lines,
            result.Detail
        );
        Notice((host, _) => host.CrontabNoticed(report));
    }
}
