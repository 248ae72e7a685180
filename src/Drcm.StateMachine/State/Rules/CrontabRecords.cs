using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>What the log remembers of the runs of one crontab's slot.</summary>
/// <param name="ReleasedAt">Time since which no node has run the crontab although one should, until its next owner
/// installs it. It is the wall clock of the node that proposed the entry, or of the former owner: for people only,
/// never compared with a lease. Default if the crontab has not lost an owner yet.</param>
/// <param name="MissedAt">Newest token whose missed runs were reported.</param>
/// <param name="InterruptedAt">Newest token whose interrupted runs were reported.</param>
public sealed record CrontabRecord(DateTimeOffset ReleasedAt, LogIndex MissedAt, LogIndex InterruptedAt)
{
    /// <summary>Newest token whose catch-up was reported.</summary>
    public LogIndex CaughtUpAt { get; init; }
}

/// <summary>Records crontab runs that were missed, or in progress when their node lost the crontab. Each is reported
/// once for each token.</summary>
internal static class CrontabRecords
{
    /// <summary>Called when a slot changes. Notes when a crontab lost its owner, and removes the record of a slot that
    /// is gone.</summary>
    /// <param name="state">State that already contains the change of the owner's node.</param>
    public static ClusterState Note(ClusterState state, SlotState? before, SlotState after, bool isGone)
    {
        if (after.Id.Resource.Kind != ResourceKind.Cron)
            return state;
        if (isGone)
            return state with { Crontabs = state.Crontabs.Remove(after.Id) };
        if (before?.Owner is not { } owner || after.Owner is not null)
            return state;
        var record = Of(state, after.Id) with { ReleasedAt = Earlier(after.Since, LeaseOver(state, owner)) };
        return state with { Crontabs = state.Crontabs.SetItem(after.Id, record) };
    }

    /// <summary>The former owner knows better than the leader's clock since when no job has run.</summary>
    public static ClusterState Stopped(ClusterState state, ResourceStopped e) =>
        e.RunsLeftFrom is { } from && state.Crontabs.TryGetValue(e.Slot, out var record)
            ? state with
            {
                Crontabs = state.Crontabs.SetItem(e.Slot, record with { ReleasedAt = from }),
            }
            : state;

    /// <summary>Restarts the time without an owner when an operator's stop ends: runs that were due during the stop do
    /// not count as missed.</summary>
    /// <param name="before">State in which the stop was still in force.</param>
    public static ClusterState WantedAgain(ClusterState before, ClusterState state, DateTimeOffset at)
    {
        foreach (var (slot, record) in state.Crontabs)
        {
            if (record.ReleasedAt != default && Stops.By(before, slot) is not null && Stops.By(state, slot) is null)
                state = state with { Crontabs = state.Crontabs.SetItem(slot, record with { ReleasedAt = at }) };
        }
        return state;
    }

    public static CrontabRecord Of(ClusterState state, SlotId slot) =>
        state.Crontabs.GetValueOrDefault(slot) ?? new CrontabRecord(default, LogIndex.None, LogIndex.None);

    public static Outcome Missed(ClusterState state, CronMissed e)
    {
        if (ResourceReports.WhyStale(state, e.Slot, e.Token, e.Incarnation, out _) is { } why)
            return why;
        var record = Of(state, e.Slot);
        if (record.MissedAt == e.Token)
            return $"the missed runs of {e.Slot} are told already";
        return state with { Crontabs = state.Crontabs.SetItem(e.Slot, record with { MissedAt = e.Token }) };
    }

    /// <summary>Reported by a node that no longer owns the crontab.</summary>
    public static Outcome Interrupted(ClusterState state, CronInterrupted e) =>
        Told(state, e.Slot, e.Token, Of(state, e.Slot).InterruptedAt, record =>
            record with
            {
                InterruptedAt = e.Token,
            }
        );

    /// <summary>Reported when the last of the runs has ended; another node may own the crontab by then.</summary>
    public static Outcome CaughtUp(ClusterState state, CronCaughtUp e) =>
        Told(state, e.Slot, e.Token, Of(state, e.Slot).CaughtUpAt, record => record with { CaughtUpAt = e.Token });

    private static Outcome Told(
        ClusterState state,
        SlotId id,
        LogIndex token,
        LogIndex last,
        Func<CrontabRecord, CrontabRecord> tell
    )
    {
        if (!state.Slots.TryGetValue(id, out var slot))
            return $"{id} is not a slot of this cluster";
        if (id.Resource.Kind != ResourceKind.Cron)
            return $"{id} is no crontab";
        return token > slot.Token || token <= last
            ? $"token {token} of {id} is not newer than the last one told, {last}"
            : state with
            {
                Crontabs = state.Crontabs.SetItem(id, tell(Of(state, id))),
            };
    }

    /// <summary>Never throws, not even for the missing time of a provisional decision.</summary>
    private static DateTimeOffset Earlier(DateTimeOffset time, TimeSpan span) =>
        time.UtcTicks > span.Ticks ? time - span : default;

    /// <summary>Shortest time between the end of a dead owner's lease and the commit of its death (docs/timing.md). No
    /// job began in that time. Zero if the owner is not down.</summary>
    private static TimeSpan LeaseOver(ClusterState state, NodeId owner) =>
        state.Nodes.GetValueOrDefault(owner)?.Status == NodeStatus.Down && state.Definition is { } definition
            ? definition.Timing.StopBudget
            : TimeSpan.Zero;
}
