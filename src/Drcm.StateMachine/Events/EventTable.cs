using System.Collections.Frozen;

namespace Drcm.StateMachine.Events;

/// <summary>Every event, one row each: its stored name, its fields in stored order, what it is about, and the feature
/// level of the first release that knows it. Rows are added at the end; a name is never changed, removed or reused.
/// Fields are added at an event's end, after <see cref="StoredFields.HasMore"/>.</summary>
internal static class EventTable
{
    private static readonly List<EventType> Rows = [];

    public static readonly EventType ClusterConfigured = Add<ClusterConfigured>(
        "cluster.configured",
        (ref f, e) =>
            f.Definition(e?.Definition) is var text && f.HasMore(e?.File.Length > 0)
                ? new(text, f.File(e?.File))
                {
                    On = f.HasMore(e?.On.Length > 0) ? f.Name(e?.On) : "",
                    Upgraded = f.HasValue(e?.Upgraded is not null)
                        ? f.Part(e?.Upgraded, DatabaseFields.Upgraded)
                        : null,
                }
                : new(text),
        (_, _) => new()
    );

    public static readonly EventType NodeJoined = Add<NodeJoined>(
        "node.joined",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType NodeStarted = Add<NodeStarted>(
        "node.started",
        (ref f, e) =>
            new(
                f.Node(e?.Node),
                f.Run(e?.Incarnation),
                f.Name(e?.BootId),
                f.HasMore(e?.Identity.Length > 0) ? f.Name(e?.Identity) : ""
            )
            {
                Delay = f.HasMore(e?.Delay > TimeSpan.Zero) ? f.Span(e?.Delay) : default,
            },
        (e, _) => new(e.Node, Detail: $"incarnation {e.Incarnation}, boot {e.BootId}")
    );

    public static readonly EventType NodeUp = Add<NodeUp>(
        "node.up",
        (ref f, e) => new(f.Node(e?.Node), f.Run(e?.Incarnation)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType SuspicionClosed = Add<SuspicionClosed>(
        "suspicion.closed",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType NodeDown = Add<NodeDown>(
        "node.down",
        (ref f, e) =>
            new(f.Node(e?.Node), f.Index(e?.Round), f.Nodes(e?.ExpiredBy))
            {
                Delay = f.HasMore(e?.Delay > TimeSpan.Zero) ? f.Span(e?.Delay) : default,
            },
        (e, _) => new(e.Node, Detail: $"expired by {string.Join(", ", e.ExpiredBy)} in round {e.Round}")
    );

    public static readonly EventType NodeStandby = Add<NodeStandby>(
        "node.standby",
        (ref f, e) => new(f.Node(e?.Node), f.Member(e?.Kind)) { Until = LastTime(ref f, e?.Until) },
        (e, _) => new(e.Node, Detail: e.Kind.Word())
    );

    public static readonly EventType NodeActivated = Add<NodeActivated>(
        "node.activated",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType NodeLeft = Add<NodeLeft>(
        "node.left",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType SlotAssigned = Add<SlotAssigned>(
        "slot.assigned",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node)),
        (e, index) => new(e.Node, e.Slot, index.Value)
    );

    public static readonly EventType SlotRevoked = Add<SlotRevoked>(
        "slot.revoked",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token)),
        (e, _) => new(null, e.Slot, e.Token.Value)
    );

    public static readonly EventType ResourceStarted = Add<ResourceStarted>(
        "resource.started",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token), f.Run(e?.Incarnation)),
        (e, _) => new(null, e.Slot, e.Token.Value)
    );

    public static readonly EventType ResourceStopped = Add<ResourceStopped>(
        "resource.stopped",
        (ref f, e) =>
            new(f.Slot(e?.Slot), f.Index(e?.Token), f.Run(e?.Incarnation))
            {
                RunsLeftFrom = f.HasValue(e?.RunsLeftFrom is not null) ? f.Time(e?.RunsLeftFrom) : null,
                Delay = f.HasMore(e?.Delay > TimeSpan.Zero) ? f.Span(e?.Delay) : default,
            },
        (e, _) => new(null, e.Slot, e.Token.Value)
    );

    public static readonly EventType ResourceFailed = Add<ResourceFailed>(
        "resource.failed",
        (ref f, e) =>
            new(
                f.Slot(e?.Slot),
                f.Index(e?.Token),
                f.Run(e?.Incarnation),
                f.Number(e?.FailureNumber),
                f.Text(e?.Detail)
            )
            {
                IsConflict = f.HasMore(e?.IsConflict == true) && f.Flag(e?.IsConflict),
            },
        (e, _) => new(null, e.Slot, e.Token.Value, e.Detail)
    );

    public static readonly EventType ResourceUnknown = Add<ResourceUnknown>(
        "resource.unknown",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token), f.Run(e?.Incarnation), f.Text(e?.Detail)),
        (e, _) => new(null, e.Slot, e.Token.Value, e.Detail)
    );

    public static readonly EventType FailuresCleared = Add<FailuresCleared>(
        "failures.cleared",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node)),
        (e, _) => new(e.Node, e.Slot)
    );

    public static readonly EventType MoveRequested = Add<MoveRequested>(
        "move.requested",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Target)) { Until = LastTime(ref f, e?.Until) },
        (e, _) => new(e.Target, e.Slot)
    );

    public static readonly EventType MoveExpired = Add<MoveExpired>(
        "move.expired",
        (ref f, e) => new(f.Slot(e?.Slot)),
        (e, _) => new(null, e.Slot)
    );

    public static readonly EventType MaintenanceEntered = Add<MaintenanceEntered>(
        "maintenance.entered",
        (ref f, e) => new() { Until = LastTime(ref f, e?.Until) },
        (_, _) => new()
    );

    public static readonly EventType MaintenanceLeft = Add<MaintenanceLeft>(
        "maintenance.left",
        (ref _, _) => new(),
        (_, _) => new()
    );

    public static readonly EventType NodeFenced = Add<NodeFenced>(
        "node.fenced",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.By)),
        (e, _) => new(e.Node, Detail: e.By)
    );

    public static readonly EventType QuorumSoloEntered = Add<QuorumSoloEntered>(
        "quorum.solo_entered",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType QuorumSoloLeft = Add<QuorumSoloLeft>(
        "quorum.solo_left",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType AlertSent = Add<AlertSent>(
        "alert.sent",
        (ref f, e) =>
        {
            var summary = f.Text(e?.Summary);
            return f.HasMore(e?.Row.Length > 0)
                ? f.Part(e, (ref f, e) => new(summary, f.Name(e?.Row), f.Index(e?.UpTo), f.Node(e?.By)))
                : new(summary);
        },
        (e, _) => new(Detail: e.Summary)
    );

    public static readonly EventType VoterAdded = Add<VoterAdded>(
        "voter.added",
        (ref f, e) => new(f.Node(e?.Node), f.Index(e?.After), f.Nodes(e?.ReportedBy)),
        (e, _) => new(e.Node, Detail: $"after the voters of index {e.After}")
    );

    public static readonly EventType VoterRemoved = Add<VoterRemoved>(
        "voter.removed",
        (ref f, e) => new(f.Node(e?.Node), f.Index(e?.After), f.Nodes(e?.ReportedBy)),
        (e, _) => new(e.Node, Detail: $"after the voters of index {e.After}")
    );

    public static readonly EventType TimingSettled = Add<TimingSettled>(
        "timing.settled",
        (ref f, e) => new(f.Index(e?.After), f.Nodes(e?.ReportedBy)),
        (e, _) => new(Detail: $"after the times of index {e.After}")
    );

    public static readonly EventType KeyRotationAdvanced = Add<KeyRotationAdvanced>(
        "key.rotation_advanced",
        (ref f, e) => new(f.Member(e?.Step), f.Name(e?.Fingerprint), f.Nodes(e?.ConfirmedBy)),
        (e, _) => new(Detail: $"new key SHA256:{e.Fingerprint}")
    );

    public static readonly EventType CronMissed = Add<CronMissed>(
        "cron.missed",
        (ref f, e) =>
            new(
                f.Slot(e?.Slot),
                f.Index(e?.Token),
                f.Run(e?.Incarnation),
                f.Time(e?.From),
                f.Time(e?.Until),
                f.Number(e?.Count),
                f.Text(e?.Detail)
            ),
        (e, _) => new(null, e.Slot, e.Token.Value, $"{e.From:u} to {e.Until:u}, {e.Detail}")
    );

    public static readonly EventType CronInterrupted = Add<CronInterrupted>(
        "cron.interrupted",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token), f.Node(e?.Node), f.Number(e?.Count), f.Text(e?.Detail)),
        (e, _) => new(e.Node, e.Slot, e.Token.Value, e.Detail)
    );

    public static readonly EventType CronCaughtUp = Add<CronCaughtUp>(
        "cron.caught_up",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token), f.Node(e?.Node), f.Number(e?.Count), f.Text(e?.Detail)),
        (e, _) => new(e.Node, e.Slot, e.Token.Value, e.Detail)
    );

    public static readonly EventType SlotReleased = Add<SlotReleased>(
        "slot.released",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token)),
        (e, _) => new(null, e.Slot, e.Token.Value)
    );

    public static readonly EventType QuorumSoloArmed = Add<QuorumSoloArmed>(
        "quorum.solo_armed",
        (ref f, e) =>
            new(f.Index(e?.After), f.Nodes(e?.ReportedBy))
            {
                GatewaysDiffer = f.HasMore(e?.GatewaysDiffer == true) && f.Flag(e?.GatewaysDiffer),
            },
        (e, _) => new(Detail: $"after the voters of index {e.After}")
    );

    public static readonly EventType QuorumConflict = Add<QuorumConflict>(
        "quorum.conflict",
        (ref f, e) => new(f.Node(e?.Node), f.Long(e?.Number), f.Run(e?.By)),
        (e, _) => new(e.Node, Detail: $"generation {e.Number} begun by run {e.By}")
    );

    public static readonly EventType QuorumSoloConfirmed = Add<QuorumSoloConfirmed>(
        "quorum.solo_confirmed",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.By)),
        (e, _) => new(e.Node, Detail: e.By)
    );

    public static readonly EventType QuorumSoloDisarmed = Add<QuorumSoloDisarmed>(
        "quorum.solo_disarmed",
        (ref _, _) => new(),
        (_, _) => new()
    );

    public static readonly EventType SyncFinished = Add<SyncFinished>(
        "sync.finished",
        (ref f, e) =>
            new(f.Name(e?.Name), f.Slot(e?.Slot), f.Index(e?.Token), f.Node(e?.From), f.Node(e?.To), f.Text(e?.Detail)),
        (e, _) => new(e.To, e.Slot, e.Token.Value, e.Detail)
    );

    public static readonly EventType SyncFailed = Add<SyncFailed>(
        "sync.failed",
        (ref f, e) =>
            new(f.Name(e?.Name), f.Slot(e?.Slot), f.Index(e?.Token), f.Node(e?.From), f.Node(e?.To), f.Text(e?.Detail)),
        (e, _) => new(e.To, e.Slot, e.Token.Value, e.Detail)
    );

    public static readonly EventType AlertRaised = Add<AlertRaised>(
        "alert.raised",
        (ref f, e) =>
            new(
                f.Name(e?.Key),
                f.Member(e?.Step),
                f.Number(e?.Number),
                f.Member(e?.Severity),
                f.Time(e?.Since),
                f.Text(e?.What),
                f.Text(e?.Why),
                f.Labels(e?.Rows),
                f.Node(e?.By),
                f.Run(e?.Incarnation)
            ),
        (e, _) => EventAbout.Incident(e.Key, e.Why)
    );

    public static readonly EventType AlertFailed = Add<AlertFailed>(
        "alert.failed",
        (ref f, e) =>
            new(f.Name(e?.Row), f.Index(e?.UpTo), f.Node(e?.By), f.Text(e?.Detail), f.Flag(e?.IsFinal))
            {
                IsDisabled = f.HasMore(e?.IsDisabled == true) && f.Flag(e?.IsDisabled),
            },
        (e, _) => new(Detail: e.Detail)
    );

    public static readonly EventType AlertSilenced = Add<AlertSilenced>(
        "alert.silenced",
        (ref f, e) => new(f.Name(e?.Subject), f.Time(e?.Until), f.Text(e?.By)),
        (e, _) => new(Detail: $"{e.Subject} until {e.Until.ToUniversalTime():u}")
    );

    public static readonly EventType FeaturesEnabled = Add<FeaturesEnabled>(
        "features.enabled",
        (ref f, e) => new(f.Level(e?.Level)),
        (e, _) => new(Detail: $"level {e.Level}"),
        FeatureLevel.Second
    );

    public static readonly EventType SlotCutOff = Add<SlotCutOff>(
        "slot.cut_off",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token), f.Text(e?.By)),
        (e, _) => new(null, e.Slot, e.Token.Value, e.By),
        FeatureLevel.Second
    );

    public static readonly EventType NodeFencingFailed = Add<NodeFencingFailed>(
        "node.fencing_failed",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.By), f.Number(e?.Attempts), f.Text(e?.Detail)),
        (e, _) => new(e.Node, Detail: e.Detail),
        FeatureLevel.Second
    );

    public static readonly EventType SlotOccupied = Add<SlotOccupied>(
        "slot.occupied",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node), f.Text(e?.Detail)),
        (e, index) => new(e.Node, e.Slot, index.Value, e.Detail),
        FeatureLevel.Second
    );

    public static readonly EventType ClusterRecovered = Add<ClusterRecovered>(
        "cluster.recovered",
        (ref f, e) => new(f.Node(e?.Node), f.Nodes(e?.Lost), f.Text(e?.By)),
        (e, _) => new(e.Node, Detail: $"without {string.Join(", ", e.Lost)}; {e.By}"),
        FeatureLevel.Second
    );

    public static readonly EventType NodeOriginalHeard = Add<NodeOriginalHeard>(
        "node.original_heard",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node),
        FeatureLevel.Second
    );

    public static readonly EventType StopRequested = Add<StopRequested>(
        "stop.requested",
        (ref f, e) =>
            new(f.Slot(e?.Slot))
            {
                Until = f.HasValue(e?.Until is not null) ? f.Time(e?.Until) : null,
                Job = JobMark.Field(ref f, e?.Job),
                IsOfCluster = f.HasMore(e?.IsOfCluster == true) && f.Flag(e?.IsOfCluster == true),
            },
        (e, _) => new(null, e.Slot),
        FeatureLevel.Second
    );

    public static readonly EventType StartRequested = Add<StartRequested>(
        "start.requested",
        (ref f, e) => new(f.Slot(e?.Slot)),
        (e, _) => new(null, e.Slot),
        FeatureLevel.Second
    );

    public static readonly EventType RestartRequested = Add<RestartRequested>(
        "restart.requested",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node)),
        (e, _) => new(e.Node, e.Slot),
        FeatureLevel.Second
    );

    public static readonly EventType ForeignFound = Add<ForeignFound>(
        "foreign.found",
        (ref f, e) =>
            new(f.Slot(e?.Slot), f.Node(e?.Node), f.Text(e?.Detail))
            {
                Triggers = f.HasMore(e?.Triggers.Length > 0) ? f.Text(e?.Triggers) : "",
            },
        (e, _) => new(e.Node, e.Slot, Detail: e.Detail),
        FeatureLevel.Second
    );

    public static readonly EventType ForeignGone = Add<ForeignGone>(
        "foreign.gone",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node)),
        (e, _) => new(e.Node, e.Slot),
        FeatureLevel.Second
    );

    public static readonly EventType LinkLost = Add<LinkLost>(
        "link.lost",
        (ref f, e) => new(f.Node(e?.Node), f.Name(e?.Link), f.Member(e?.Fault)),
        (e, _) => new(e.Node, Detail: e.Link),
        FeatureLevel.Second
    );

    public static readonly EventType LinkRestored = Add<LinkRestored>(
        "link.restored",
        (ref f, e) => new(f.Node(e?.Node), f.Name(e?.Link)),
        (e, _) => new(e.Node, Detail: e.Link),
        FeatureLevel.Second
    );

    public static readonly EventType AddressDisturbed = Add<AddressDisturbed>(
        "address.disturbed",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node), f.Member(e?.Trouble), f.Text(e?.Detail)),
        (e, _) => new(e.Node, e.Slot, Detail: e.Detail),
        FeatureLevel.Second
    );

    public static readonly EventType AddressSettled = Add<AddressSettled>(
        "address.settled",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node)),
        (e, _) => new(e.Node, e.Slot),
        FeatureLevel.Second
    );

    public static readonly EventType PartMaintenanceEntered = Add<PartMaintenanceEntered>(
        "maintenance.part_entered",
        (ref f, e) => new(f.Name(e?.Name)) { Until = LastTime(ref f, e?.Until) },
        (e, _) => EventAbout.Part(e.Name),
        FeatureLevel.Third
    );

    public static readonly EventType PartMaintenanceLeft = Add<PartMaintenanceLeft>(
        "maintenance.part_left",
        (ref f, e) => new(f.Name(e?.Name)),
        (e, _) => EventAbout.Part(e.Name),
        FeatureLevel.Third
    );

    public static readonly EventType NodeUnfit = Add<NodeUnfit>(
        "node.unfit",
        (ref f, e) =>
            new(f.Node(e?.Node), f.Name(e?.What), f.Text(e?.Why))
            {
                FailsToStart = f.HasMore(e?.FailsToStart == true) && f.Flag(e?.FailsToStart),
            },
        (e, _) => new(e.Node, Detail: e.What),
        FeatureLevel.Third
    );

    public static readonly EventType NodeFit = Add<NodeFit>(
        "node.fit",
        (ref f, e) => new(f.Node(e?.Node), f.Name(e?.What)),
        (e, _) => new(e.Node, Detail: e.What),
        FeatureLevel.Third
    );

    public static readonly EventType RestartQueued = Add<RestartQueued>(
        "restart.queued",
        (ref f, e) => new(f.Slot(e?.Slot)),
        (e, _) => new(null, e.Slot),
        FeatureLevel.Third
    );

    public static readonly EventType RestartDropped = Add<RestartDropped>(
        "restart.dropped",
        (ref f, e) => new(f.Slot(e?.Slot)),
        (e, _) => new(null, e.Slot),
        FeatureLevel.Third
    );

    public static readonly EventType DatabaseTakeoverBegun = Add<DatabaseTakeoverBegun>(
        "database.takeover_begun",
        (ref f, e) =>
            new(f.Name(e?.Database), f.Index(e?.After))
            {
                Delay = f.HasMore(e?.Delay > TimeSpan.Zero) ? f.Span(e?.Delay) : default,
            },
        (e, _) => EventAbout.Of(e.Database),
        FeatureLevel.Third
    );

    public static readonly EventType DatabasePromoted = Add<DatabasePromoted>(
        "database.promoted",
        (ref f, e) =>
            new(
                f.Name(e?.Database),
                f.Index(e?.After),
                f.Node(e?.Node),
                f.Name(e?.Copy),
                f.Part(e?.From ?? default, DatabaseFields.End),
                f.Part(e?.List, DatabaseFields.List)
            ),
        (e, index) => EventAbout.Of(e.Database, e.Node) with { Token = index.Value },
        FeatureLevel.Third
    );

    public static readonly EventType DatabaseListChanged = Add<DatabaseListChanged>(
        "database.list_changed",
        (ref f, e) => new(f.Name(e?.Database), f.Index(e?.After), f.Part(e?.List, DatabaseFields.List)),
        (e, _) => EventAbout.Of(e.Database) with { Detail = $"{e.List}" },
        FeatureLevel.Third
    );

    public static readonly EventType DatabaseSecured = Add<DatabaseSecured>(
        "database.secured",
        (ref f, e) => new(f.Name(e?.Database), f.Index(e?.After)),
        (e, _) => EventAbout.Of(e.Database),
        FeatureLevel.Third
    );

    public static readonly EventType DatabaseMoveOrdered = Add<DatabaseMoveOrdered>(
        "database.move_ordered",
        (ref f, e) => new(f.Name(e?.Database), f.Index(e?.After), f.Node(e?.Node), f.Name(e?.Copy)),
        (e, _) => EventAbout.Of(e.Database, e.Node),
        FeatureLevel.Third
    );

    public static readonly EventType DatabaseMoveCancelled = Add<DatabaseMoveCancelled>(
        "database.move_cancelled",
        (ref f, e) => new(f.Name(e?.Database), f.Index(e?.After)),
        (e, _) => EventAbout.Of(e.Database),
        FeatureLevel.Third
    );

    public static readonly EventType DiskGuarded = Add<DiskGuarded>(
        "disk.guarded",
        (ref f, e) => new(f.Name(e?.Disk), f.Slot(e?.Slot), f.Index(e?.Token)),
        (e, _) => new(null, e.Slot, e.Token.Value, e.Disk),
        FeatureLevel.Third
    );

    public static readonly EventType DiskOutdated = Add<DiskOutdated>(
        "disk.outdated",
        (ref f, e) => new(f.Name(e?.Disk), f.Node(e?.Node), f.Slot(e?.Slot), f.Index(e?.Token)),
        (e, _) => new(e.Node, e.Slot, e.Token.Value, e.Disk),
        FeatureLevel.Third
    );

    public static readonly EventType DiskCurrent = Add<DiskCurrent>(
        "disk.current",
        (ref f, e) => new(f.Name(e?.Disk), f.Node(e?.Node), f.Index(e?.After)),
        (e, _) => new(e.Node, Detail: e.Disk),
        FeatureLevel.Third
    );

    public static readonly EventType DatabaseLossAccepted = Add<DatabaseLossAccepted>(
        "database.loss_accepted",
        (ref f, e) => new(f.Name(e?.Database), f.Index(e?.After), f.Node(e?.Node), f.Name(e?.Copy)),
        (e, _) => EventAbout.Of(e.Database, e.Node),
        FeatureLevel.Third
    );

    public static readonly EventType ResourceRepaired = Add<ResourceRepaired>(
        "resource.repaired",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token), f.Run(e?.Incarnation)),
        (e, _) => new(null, e.Slot, e.Token.Value),
        FeatureLevel.Third
    );

    public static readonly EventType DatabaseWithdrawn = Add<DatabaseWithdrawn>(
        "database.withdrawn",
        (ref f, e) => new(f.Name(e?.Database), f.Index(e?.After)),
        (e, _) => EventAbout.Of(e.Database),
        FeatureLevel.Fourth
    );

    public static readonly EventType DatabaseDataDeleted = Add<DatabaseDataDeleted>(
        "database.data_deleted",
        (ref f, e) => new(f.Name(e?.Database), f.Node(e?.Node), f.Text(e?.Folder)),
        (e, _) => EventAbout.Of(e.Database, e.Node) with { Detail = e.Folder },
        FeatureLevel.Fourth
    );

    public static readonly EventType DatabaseCopySetAside = Add<DatabaseCopySetAside>(
        "database.copy_set_aside",
        (ref f, e) => new(f.Name(e?.Database), f.Node(e?.Node)),
        (e, _) => EventAbout.Of(e.Database, e.Node),
        FeatureLevel.Fourth
    );

    public static readonly EventType DatabaseStopped = Add<DatabaseStopped>(
        "database.stopped",
        (ref f, e) => new(f.Name(e?.Database)),
        (e, _) => EventAbout.Of(e.Database),
        FeatureLevel.Fourth
    );

    public static readonly EventType DatabaseStarted = Add<DatabaseStarted>(
        "database.started",
        (ref f, e) => new(f.Name(e?.Database)),
        (e, _) => EventAbout.Of(e.Database),
        FeatureLevel.Fourth
    );

    public static readonly EventType DiskUnguarded = Add<DiskUnguarded>(
        "disk.unguarded",
        (ref f, e) => new(f.Name(e?.Disk), f.Slot(e?.Slot), f.Index(e?.Token)),
        (e, _) => new(null, e.Slot, e.Token.Value, e.Disk),
        FeatureLevel.Fourth
    );

    public static readonly EventType DatabaseRestored = Add<DatabaseRestored>(
        "database.restored",
        (ref f, e) =>
            new(
                f.Name(e?.Database),
                f.Index(e?.After),
                f.Node(e?.Node),
                f.Name(e?.Copy),
                f.Part(e?.End ?? default, DatabaseFields.End),
                f.Number(e?.Former)
            ),
        (e, _) => EventAbout.Of(e.Database, e.Node),
        FeatureLevel.Fourth
    );

    public static readonly EventType ClusterStopRequested = Add<ClusterStopRequested>(
        "cluster.stop_requested",
        (ref _, _) => new(),
        (_, _) => new(),
        FeatureLevel.Fourth
    );

    public static readonly EventType ClusterStartRequested = Add<ClusterStartRequested>(
        "cluster.start_requested",
        (ref _, _) => new(),
        (_, _) => new(),
        FeatureLevel.Fourth
    );

    public static readonly EventType JoinInvited = Add<JoinInvited>(
        "join.invited",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node),
        FeatureLevel.Fourth
    );

    public static readonly EventType JoinAdmitted = Add<JoinAdmitted>(
        "join.admitted",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.From)),
        (e, _) => new(e.Node, Detail: e.From),
        FeatureLevel.Fourth
    );

    public static readonly EventType JoinRefused = Add<JoinRefused>(
        "join.refused",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.From)),
        (e, _) => new(e.Node, Detail: e.From),
        FeatureLevel.Fourth
    );

    public static readonly EventType NodeRemained = Add<NodeRemained>(
        "node.remained",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node),
        FeatureLevel.Fourth
    );

    public static readonly EventType DataSetAside = Add<DataSetAside>(
        "data.set_aside",
        (ref f, e) => new(f.Node(e?.Node), f.Part(e?.Data, SetAsideData.Fields)),
        (e, _) => EventAbout.Data(e.Data.Subject, e.Node, e.Data.Path),
        FeatureLevel.Fifth
    );

    public static readonly EventType DataRemoved = Add<DataRemoved>(
        "data.removed",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.Path)),
        (e, _) => new(e.Node, Detail: e.Path),
        FeatureLevel.Fifth
    );

    public static readonly EventType DataReplaced = Add<DataReplaced>(
        "data.replaced",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.Subject), f.Text(e?.Path), f.Member(e?.Ground)),
        (e, _) => EventAbout.Data(e.Subject, e.Node, $"{Words.Of(e.Ground)}: {e.Path}"),
        FeatureLevel.Fifth
    );

    private static readonly FrozenDictionary<string, EventType> ByName = Rows.ToFrozenDictionary(
        t => t.Name,
        StringComparer.Ordinal
    );

    /// <summary>All events, in the order in which they were introduced.</summary>
    public static ImmutableArray<EventType> All { get; } = [.. Rows];

    /// <summary>The event with this stored name; null: there is none.</summary>
    public static EventType? Of(string name) => ByName.GetValueOrDefault(name);

    /// <summary>A time that a later level has added at the end of an event.</summary>
    private static DateTimeOffset? LastTime(ref StoredFields f, DateTimeOffset? time) =>
        f.HasMore(time is not null) ? f.Time(time) : null;

    private static EventType<T> Add<T>(
        string name,
        FieldsOf<T> fields,
        SubjectOf<T> about,
        int level = FeatureLevel.First
    )
        where T : ClusterEvent
    {
        var row = new EventType<T>(name, fields, about) { Level = level };
        Rows.Add(row);
        return row;
    }
}

/// <summary>The stored names of events (docs/events.md).</summary>
public static class EventNames
{
    /// <summary>All names, in the order in which the events were introduced.</summary>
    public static ImmutableArray<string> All { get; } = [.. EventTable.All.Select(t => t.Name)];

    public static string Of(ClusterEvent happened) => happened.Type.Name;
}
