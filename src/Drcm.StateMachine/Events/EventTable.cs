using System.Collections.Frozen;

namespace Drcm.StateMachine.Events;

/// <summary>Every event, one row each: its stored name, its fields in stored order, what it is about, and the feature
/// level of the first release that knows it. Rows are added at the end; a name is never changed, removed or reused.
/// Fields are added at an event's end, after <see cref="StoredFields.HasMore"/>.</summary>
internal static class EventTable
{
    /// <summary>All events, in the order in which they were introduced.</summary>
    public static readonly ImmutableArray<EventType> All =
    [
        ClusterEventTypes.ClusterConfigured,
        NodeEventTypes.NodeJoined,
        NodeEventTypes.NodeStarted,
        NodeEventTypes.NodeUp,
        NodeEventTypes.SuspicionClosed,
        NodeEventTypes.NodeDown,
        NodeEventTypes.NodeStandby,
        NodeEventTypes.NodeActivated,
        NodeEventTypes.NodeLeft,
        SlotEventTypes.SlotAssigned,
        SlotEventTypes.SlotRevoked,
        SlotEventTypes.ResourceStarted,
        SlotEventTypes.ResourceStopped,
        SlotEventTypes.ResourceFailed,
        SlotEventTypes.ResourceUnknown,
        SlotEventTypes.FailuresCleared,
        SlotEventTypes.MoveRequested,
        SlotEventTypes.MoveExpired,
        ClusterEventTypes.MaintenanceEntered,
        ClusterEventTypes.MaintenanceLeft,
        NodeEventTypes.NodeFenced,
        ClusterEventTypes.QuorumSoloEntered,
        ClusterEventTypes.QuorumSoloLeft,
        ClusterEventTypes.AlertSent,
        ClusterEventTypes.VoterAdded,
        ClusterEventTypes.VoterRemoved,
        ClusterEventTypes.TimingSettled,
        ClusterEventTypes.KeyRotationAdvanced,
        SlotEventTypes.CronMissed,
        SlotEventTypes.CronInterrupted,
        SlotEventTypes.CronCaughtUp,
        SlotEventTypes.SlotReleased,
        ClusterEventTypes.QuorumSoloArmed,
        ClusterEventTypes.QuorumConflict,
        ClusterEventTypes.QuorumSoloConfirmed,
        ClusterEventTypes.QuorumSoloDisarmed,
        ReplicaEventTypes.SyncFinished,
        ReplicaEventTypes.SyncFailed,
        ClusterEventTypes.AlertRaised,
        ClusterEventTypes.AlertFailed,
        ClusterEventTypes.AlertSilenced,
        ClusterEventTypes.FeaturesEnabled,
        SlotEventTypes.SlotCutOff,
        NodeEventTypes.NodeFencingFailed,
        SlotEventTypes.SlotOccupied,
        ClusterEventTypes.ClusterRecovered,
        NodeEventTypes.NodeOriginalHeard,
        SlotEventTypes.StopRequested,
        SlotEventTypes.StartRequested,
        SlotEventTypes.RestartRequested,
        SlotEventTypes.ForeignFound,
        SlotEventTypes.ForeignGone,
        NodeEventTypes.LinkLost,
        NodeEventTypes.LinkRestored,
        SlotEventTypes.AddressDisturbed,
        SlotEventTypes.AddressSettled,
        ClusterEventTypes.PartMaintenanceEntered,
        ClusterEventTypes.PartMaintenanceLeft,
        NodeEventTypes.NodeUnfit,
        NodeEventTypes.NodeFit,
        SlotEventTypes.RestartQueued,
        SlotEventTypes.RestartDropped,
        ReplicaEventTypes.DatabaseTakeoverBegun,
        ReplicaEventTypes.DatabasePromoted,
        ReplicaEventTypes.DatabaseListChanged,
        ReplicaEventTypes.DatabaseSecured,
        ReplicaEventTypes.DatabaseMoveOrdered,
        ReplicaEventTypes.DatabaseMoveCancelled,
        ReplicaEventTypes.DiskGuarded,
        ReplicaEventTypes.DiskOutdated,
        ReplicaEventTypes.DiskCurrent,
        ReplicaEventTypes.DatabaseLossAccepted,
        SlotEventTypes.ResourceRepaired,
        ReplicaEventTypes.DatabaseWithdrawn,
        ReplicaEventTypes.DatabaseDataDeleted,
        ReplicaEventTypes.DatabaseCopySetAside,
        ReplicaEventTypes.DatabaseStopped,
        ReplicaEventTypes.DatabaseStarted,
        ReplicaEventTypes.DiskUnguarded,
        ReplicaEventTypes.DatabaseRestored,
        ClusterEventTypes.ClusterStopRequested,
        ClusterEventTypes.ClusterStartRequested,
        NodeEventTypes.JoinInvited,
        NodeEventTypes.JoinAdmitted,
        NodeEventTypes.JoinRefused,
        NodeEventTypes.NodeRemained,
        ReplicaEventTypes.DataSetAside,
        ReplicaEventTypes.DataRemoved,
        ReplicaEventTypes.DataReplaced,
        ReplicaEventTypes.DatabaseRehearsed,
        ReplicaEventTypes.DatabaseRehearsalFailed,
        SlotEventTypes.ResourceRestarted,
        NodeEventTypes.VoteHandoverChanged,
    ];

    private static readonly FrozenDictionary<string, EventType> ByName = All.ToFrozenDictionary(
        t => t.Name,
        StringComparer.Ordinal
    );

    /// <summary>The event with this stored name; null: there is none.</summary>
    public static EventType? Of(string name) => ByName.GetValueOrDefault(name);
}

/// <summary>The stored names of events (docs/events.md).</summary>
public static class EventNames
{
    /// <summary>All names, in the order in which the events were introduced.</summary>
    public static ImmutableArray<string> All { get; } = [.. EventTable.All.Select(t => t.Name)];

    public static string Of(ClusterEvent happened) => happened.Type.Name;
}
