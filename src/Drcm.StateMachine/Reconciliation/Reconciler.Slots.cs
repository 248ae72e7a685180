using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Reconciliation;

/// <content>Records and reports about single slots, and steps that would change nothing.</content>
public partial class Reconciler
{
    /// <summary>Record of a slot under the newest token seen. A newer token begins a new record.</summary>
    private sealed class SlotRecord(SlotId slot, LogIndex token)
    {
        public SlotId Slot { get; set; } = slot;

        public LogIndex Token { get; } = token;

        /// <summary>Nothing runs under this token, and never will (O10).</summary>
        public bool IsFinished { get; set; }

        /// <inheritdoc cref="ActionResult.Awaited"/>
        public ImmutableArray<ResourceId> Awaited { get; set; } = [];

        public int Failures { get; set; }

        public OutsideRestart? Restart { get; set; }

        /// <inheritdoc cref="SlotReport.OutSince"/>
        public DateTimeOffset? OutSince { get; set; }

        public string Detail { get; set; } = "";

        /// <summary>The newest failure was an address conflict.</summary>
        public bool IsConflict { get; set; }
    }

    /// <summary>The slots that the log gives this node, sorted.</summary>
    internal SlotState[] Own(ClusterState state) => _ownSlots.In(state);

    /// <inheritdoc cref="NodeReport.Inherited"/>
    internal int? InheritedAt(ClusterState state) =>
        IsIntroduced(state) ? null : _adopted.Count + Awake.Count(r => r.Phase == LocalPhase.Running);

    private SlotRecord Record(SlotState slot)
    {
        var records = RecordsOf(slot.Id.Resource);
        for (var i = 0; i < records.Count; i++)
        {
            if (records[i].Slot != slot.Id)
                continue;
            return records[i].Token == slot.Token ? records[i] : records[i] = NewRecord(slot);
        }
        records.Add(NewRecord(slot));
        return records[^1];
    }

    private SlotRecord NewRecord(SlotState slot)
    {
        var record = new SlotRecord(slot.Id, slot.Token);
        // A daemon that reads its log again passes older tokens first.
        if (_releasedEarly.TryGetValue(slot.Id.Resource, out var released) && released.Token == slot.Token)
        {
            record.IsFinished = true;
            record.OutSince = released.Loss.At;
            record.Detail = Words.Clip(released.Loss.Why);
        }
        return record;
    }

    /// <summary>The records of a resource: one for each of its slots that this node has had.</summary>
    private List<SlotRecord> RecordsOf(ResourceId id) =>
        _records.TryGetValue(id, out var records) ? records : _records[id] = [];

    private protected virtual bool IsFinished(SlotState slot) => Record(slot).IsFinished;

    /// <summary>Finishes each revoked slot whose resource is stopped, or continues to run for another slot.</summary>
    private void FinishRevoked(ReconcilerInput input, Dictionary<ResourceId, SlotState> wanted)
    {
        if (!IsIntroduced(input.State))
            return;
        foreach (var slot in Own(input.State))
        {
            if (slot.Phase is not (SlotPhase.Revoked or SlotPhase.Unknown or SlotPhase.Releasing))
                continue;
            if (IsOccupied(slot, input))
                continue;
            if (!IsGone(slot.Id.Resource) && !wanted.ContainsKey(slot.Id.Resource))
                continue;
            var record = Record(slot);
            // A resource that had failed gets no stop, but the others of its group make a last push under its token.
            if (
                !record.IsFinished
                && input.State.Definition?.Replications.Any(r => r.Follows == slot.Id.Resource) == true
            )
                record.Awaited = [.. ReplicatedFiles.MembersOf(input.State, [slot]).Select(member => member.Resource)];
            record.IsFinished = true;
        }
    }

    private protected virtual bool IsGone(ResourceId id) =>
        !_resources.TryGetValue(id, out var resource) || !resource.MayBeHere;

    private void Report(ClusterState state, Dictionary<ResourceId, SlotState> wanted)
    {
        var reports = System.Collections.Immutable.ImmutableArray.CreateBuilder<SlotReport>();
        var left = _unwanted.Where(r => r.Phase is LocalPhase.Stopping or LocalPhase.Unknown).ToArray();
        foreach (var slot in left.Length > 0 ? state.Slots.Values : Own(state))
        {
            if (slot.Owner != _self)
            {
                if (left.FirstOrDefault(r => r.Id == slot.Id.Resource) is { } instance)
                    reports.Add(Left(slot.Id, instance));
                continue;
            }
            var record = Record(slot);
            var resource = _resources.GetValueOrDefault(slot.Id.Resource);
            var phase = PhaseOf(slot, record);
            var detail = phase == RunPhase.Starting && resource?.IsInDoubt == true ? "it has ended" : record.Detail;
            reports.Add(
                new SlotReport(slot.Id, slot.Token, phase, record.Failures, detail)
                {
                    IsConflict = record.IsConflict,
                    OutSince = record.OutSince,
                    Restart = record.Restart,
                    Degraded = phase == RunPhase.Started ? resource?.Degraded : null,
                    WaitsFor = phase == RunPhase.Starting && resource is not null ? Awaited(resource, wanted) : null,
                    Halt = resource is null ? null : HaltOf(resource, phase),
                }
            );
        }
        Reports = reports.ToImmutable();
    }

    /// <summary>The report of an instance that this node still has to stop, while the slot is elsewhere. The leader
    /// moves the slot here only if no other node can run it.</summary>
    private static SlotReport Left(SlotId slot, LocalResource instance) =>
        new(
            slot,
            instance.Token,
            instance.Phase == LocalPhase.Unknown ? RunPhase.Unknown : RunPhase.Stopping,
            0,
            instance.StopFailures > 0 ? instance.StopProblem ?? "" : ""
        );

    private RunPhase PhaseOf(SlotState slot, SlotRecord record)
    {
        if (record.IsFinished)
            return slot.Phase == SlotPhase.Revoked && AreStopping(record.Awaited)
                ? RunPhase.Stopping
                : RunPhase.Stopped;
        if (!_resources.TryGetValue(slot.Id.Resource, out var resource))
            return RunPhase.Starting;
        return resource.Phase switch
        {
            LocalPhase.Running when IsToStop(slot) => RunPhase.Stopping,
            LocalPhase.Running => resource.IsInDoubt ? RunPhase.Starting : RunPhase.Started,
            LocalPhase.Stopping => RunPhase.Stopping,
            // The failed stop belongs to an older token. The start under the new token waits for it.
            LocalPhase.Unknown when resource.Token < record.Token && !IsToStop(slot) => RunPhase.Starting,
            LocalPhase.Unknown => RunPhase.Unknown,
            LocalPhase.Absent or LocalPhase.Starting => IsToStop(slot) ? RunPhase.Stopping : RunPhase.Starting,
        };
    }

    /// <summary>A stop that has failed may take long, so nothing waits for it.</summary>
    private bool AreStopping(ImmutableArray<ResourceId> all) =>
        all.Any(id => _resources.GetValueOrDefault(id) is { MayBeHere: true, UnwantedSince: not null })
        && !all.Any(id => _resources.GetValueOrDefault(id)?.StopFailures > 0);

    private static bool IsToStop(SlotState slot) => slot.Phase is SlotPhase.Revoked or SlotPhase.Releasing;

    /// <summary>How many steps with the same inputs leave nothing to do. One step may create work for the next
    /// one.</summary>
    private const int StepsUntilQuiet = 3;

    /// <summary>Input of the last step; <see cref="_nextStep"/> also belongs to that step.</summary>
    private ReconcilerInput _last;
    private int _sameSteps;

    /// <summary>Nothing has changed since the last step, and no action is due yet. Such steps are left out: an idle
    /// node receives fifty messages a second, and each of them requests a step. A lease that now ends earlier counts as
    /// a change.</summary>
    private bool IsQuiet(ReconcilerInput input)
    {
        var isSame =
            ReferenceEquals(input.State, _last.State)
            && (input.LeaseEnd is null ? _last.LeaseEnd is null : input.LeaseEnd >= _last.LeaseEnd)
            && input.HoldsLease == _last.HoldsLease
            && input.Mounted == _last.Mounted
            && input.MissingLinks == _last.MissingLinks
            && (input.MayStart, input.IsClosing, input.IsRemoved, input.IsGuarded)
                == (_last.MayStart, _last.IsClosing, _last.IsRemoved, _last.IsGuarded);
        if (!isSame)
            _sameSteps = 0;
        if (_sameSteps >= StepsUntilQuiet && input.Now < _nextStep)
            return true;
        _sameSteps++;
        _last = input;
        return false;
    }
}
