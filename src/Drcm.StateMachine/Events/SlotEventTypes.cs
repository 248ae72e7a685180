using static Drcm.StateMachine.Events.EventType;

namespace Drcm.StateMachine.Events;

/// <summary>The rows of <see cref="EventTable"/> about slots and their resources.</summary>
internal static class SlotEventTypes
{
    public static readonly EventType SlotAssigned = Of<SlotAssigned>(
        "slot.assigned",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node)),
        (e, index) => new(e.Node, e.Slot, index.Value)
    );

    public static readonly EventType SlotRevoked = Of<SlotRevoked>(
        "slot.revoked",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token)),
        (e, _) => new(null, e.Slot, e.Token.Value)
    );

    public static readonly EventType ResourceStarted = Of<ResourceStarted>(
        "resource.started",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token), f.Run(e?.Incarnation)),
        (e, _) => new(null, e.Slot, e.Token.Value)
    );

    public static readonly EventType ResourceStopped = Of<ResourceStopped>(
        "resource.stopped",
        (ref f, e) =>
            new(f.Slot(e?.Slot), f.Index(e?.Token), f.Run(e?.Incarnation))
            {
                RunsLeftFrom = f.HasValue(e?.RunsLeftFrom is not null) ? f.Time(e?.RunsLeftFrom) : null,
                Delay = f.HasMore(e?.Delay > TimeSpan.Zero) ? f.Span(e?.Delay) : default,
            },
        (e, _) =>
            new(null, e.Slot, e.Token.Value)
            {
                Detail = e.Delay > TimeSpan.Zero ? $"{(long)e.Delay.TotalMilliseconds} ms ago" : null,
            }
    );

    public static readonly EventType ResourceFailed = Of<ResourceFailed>(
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

    public static readonly EventType ResourceUnknown = Of<ResourceUnknown>(
        "resource.unknown",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token), f.Run(e?.Incarnation), f.Text(e?.Detail)),
        (e, _) => new(null, e.Slot, e.Token.Value, e.Detail)
    );

    public static readonly EventType FailuresCleared = Of<FailuresCleared>(
        "failures.cleared",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node)),
        (e, _) => new(e.Node, e.Slot)
    );

    public static readonly EventType MoveRequested = Of<MoveRequested>(
        "move.requested",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Target)) { Until = LastTime(ref f, e?.Until) },
        (e, _) => new(e.Target, e.Slot)
    );

    public static readonly EventType MoveExpired = Of<MoveExpired>(
        "move.expired",
        (ref f, e) => new(f.Slot(e?.Slot)),
        (e, _) => new(null, e.Slot)
    );

    public static readonly EventType CronMissed = Of<CronMissed>(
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

    public static readonly EventType CronInterrupted = Of<CronInterrupted>(
        "cron.interrupted",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token), f.Node(e?.Node), f.Number(e?.Count), f.Text(e?.Detail)),
        (e, _) => new(e.Node, e.Slot, e.Token.Value, e.Detail)
    );

    public static readonly EventType CronCaughtUp = Of<CronCaughtUp>(
        "cron.caught_up",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token), f.Node(e?.Node), f.Number(e?.Count), f.Text(e?.Detail)),
        (e, _) => new(e.Node, e.Slot, e.Token.Value, e.Detail)
    );

    public static readonly EventType SlotReleased = Of<SlotReleased>(
        "slot.released",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token)),
        (e, _) => new(null, e.Slot, e.Token.Value)
    );

    public static readonly EventType SlotCutOff = Of<SlotCutOff>(
        "slot.cut_off",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token), f.Text(e?.By)),
        (e, _) => new(null, e.Slot, e.Token.Value, e.By),
        FeatureLevel.Second
    );

    public static readonly EventType SlotOccupied = Of<SlotOccupied>(
        "slot.occupied",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node), f.Text(e?.Detail)),
        (e, index) => new(e.Node, e.Slot, index.Value, e.Detail),
        FeatureLevel.Second
    );

    public static readonly EventType StopRequested = Of<StopRequested>(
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

    public static readonly EventType StartRequested = Of<StartRequested>(
        "start.requested",
        (ref f, e) => new(f.Slot(e?.Slot)),
        (e, _) => new(null, e.Slot),
        FeatureLevel.Second
    );

    public static readonly EventType RestartRequested = Of<RestartRequested>(
        "restart.requested",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node)),
        (e, _) => new(e.Node, e.Slot),
        FeatureLevel.Second
    );

    public static readonly EventType ForeignFound = Of<ForeignFound>(
        "foreign.found",
        (ref f, e) =>
            new(f.Slot(e?.Slot), f.Node(e?.Node), f.Text(e?.Detail))
            {
                Triggers = f.HasMore(e?.Triggers.Length > 0) ? f.Text(e?.Triggers) : "",
            },
        (e, _) => new(e.Node, e.Slot, Detail: e.Detail),
        FeatureLevel.Second
    );

    public static readonly EventType ForeignGone = Of<ForeignGone>(
        "foreign.gone",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node)),
        (e, _) => new(e.Node, e.Slot),
        FeatureLevel.Second
    );

    public static readonly EventType AddressDisturbed = Of<AddressDisturbed>(
        "address.disturbed",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node), f.Member(e?.Trouble), f.Text(e?.Detail)),
        (e, _) => new(e.Node, e.Slot, Detail: e.Detail),
        FeatureLevel.Second
    );

    public static readonly EventType AddressSettled = Of<AddressSettled>(
        "address.settled",
        (ref f, e) => new(f.Slot(e?.Slot), f.Node(e?.Node)),
        (e, _) => new(e.Node, e.Slot),
        FeatureLevel.Second
    );

    public static readonly EventType RestartQueued = Of<RestartQueued>(
        "restart.queued",
        (ref f, e) => new(f.Slot(e?.Slot)),
        (e, _) => new(null, e.Slot),
        FeatureLevel.Third
    );

    public static readonly EventType RestartDropped = Of<RestartDropped>(
        "restart.dropped",
        (ref f, e) => new(f.Slot(e?.Slot)),
        (e, _) => new(null, e.Slot),
        FeatureLevel.Third
    );

    public static readonly EventType ResourceRepaired = Of<ResourceRepaired>(
        "resource.repaired",
        (ref f, e) => new(f.Slot(e?.Slot), f.Index(e?.Token), f.Run(e?.Incarnation)),
        (e, _) => new(null, e.Slot, e.Token.Value),
        FeatureLevel.Third
    );

    /// <summary>Its detail has the milliseconds, from which the audit history takes the outage.</summary>
    public static readonly EventType ResourceRestarted = Of<ResourceRestarted>(
        "resource.restarted",
        (ref f, e) =>
            new(f.Slot(e?.Slot), f.Index(e?.Token), f.Run(e?.Incarnation), f.Number(e?.Number), f.Span(e?.Lasted)),
        (e, _) => new(null, e.Slot, e.Token.Value, $"{(long)e.Lasted.TotalMilliseconds} ms"),
        FeatureLevel.Sixth
    );
}
