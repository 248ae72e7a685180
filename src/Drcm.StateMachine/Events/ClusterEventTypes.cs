using static Drcm.StateMachine.Events.EventType;

namespace Drcm.StateMachine.Events;

/// <summary>The rows of <see cref="EventTable"/> about the whole cluster.</summary>
internal static class ClusterEventTypes
{
    public static readonly EventType ClusterConfigured = Of<ClusterConfigured>(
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

    public static readonly EventType MaintenanceEntered = Of<MaintenanceEntered>(
        "maintenance.entered",
        (ref f, e) => new() { Until = LastTime(ref f, e?.Until) },
        (_, _) => new()
    );

    public static readonly EventType MaintenanceLeft = Of<MaintenanceLeft>(
        "maintenance.left",
        (ref _, _) => new(),
        (_, _) => new()
    );

    public static readonly EventType QuorumSoloEntered = Of<QuorumSoloEntered>(
        "quorum.solo_entered",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType QuorumSoloLeft = Of<QuorumSoloLeft>(
        "quorum.solo_left",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType AlertSent = Of<AlertSent>(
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

    public static readonly EventType VoterAdded = Of<VoterAdded>(
        "voter.added",
        (ref f, e) => new(f.Node(e?.Node), f.Index(e?.After), f.Nodes(e?.ReportedBy)),
        (e, _) => new(e.Node, Detail: $"after the voters of index {e.After}")
    );

    public static readonly EventType VoterRemoved = Of<VoterRemoved>(
        "voter.removed",
        (ref f, e) => new(f.Node(e?.Node), f.Index(e?.After), f.Nodes(e?.ReportedBy)),
        (e, _) => new(e.Node, Detail: $"after the voters of index {e.After}")
    );

    public static readonly EventType TimingSettled = Of<TimingSettled>(
        "timing.settled",
        (ref f, e) => new(f.Index(e?.After), f.Nodes(e?.ReportedBy)),
        (e, _) => new(Detail: $"after the times of index {e.After}")
    );

    public static readonly EventType KeyRotationAdvanced = Of<KeyRotationAdvanced>(
        "key.rotation_advanced",
        (ref f, e) => new(f.Member(e?.Step), f.Name(e?.Fingerprint), f.Nodes(e?.ConfirmedBy)),
        (e, _) => new(Detail: $"new key SHA256:{e.Fingerprint}")
    );

    public static readonly EventType QuorumSoloArmed = Of<QuorumSoloArmed>(
        "quorum.solo_armed",
        (ref f, e) =>
            new(f.Index(e?.After), f.Nodes(e?.ReportedBy))
            {
                GatewaysDiffer = f.HasMore(e?.GatewaysDiffer == true) && f.Flag(e?.GatewaysDiffer),
            },
        (e, _) => new(Detail: $"after the voters of index {e.After}")
    );

    public static readonly EventType QuorumConflict = Of<QuorumConflict>(
        "quorum.conflict",
        (ref f, e) => new(f.Node(e?.Node), f.Long(e?.Number), f.Run(e?.By)),
        (e, _) => new(e.Node, Detail: $"generation {e.Number} begun by run {e.By}")
    );

    public static readonly EventType QuorumSoloConfirmed = Of<QuorumSoloConfirmed>(
        "quorum.solo_confirmed",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.By)),
        (e, _) => new(e.Node, Detail: e.By)
    );

    public static readonly EventType QuorumSoloDisarmed = Of<QuorumSoloDisarmed>(
        "quorum.solo_disarmed",
        (ref _, _) => new(),
        (_, _) => new()
    );

    public static readonly EventType AlertRaised = Of<AlertRaised>(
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

    public static readonly EventType AlertFailed = Of<AlertFailed>(
        "alert.failed",
        (ref f, e) =>
            new(f.Name(e?.Row), f.Index(e?.UpTo), f.Node(e?.By), f.Text(e?.Detail), f.Flag(e?.IsFinal))
            {
                IsDisabled = f.HasMore(e?.IsDisabled == true) && f.Flag(e?.IsDisabled),
            },
        (e, _) => new(Detail: e.Detail)
    );

    public static readonly EventType AlertSilenced = Of<AlertSilenced>(
        "alert.silenced",
        (ref f, e) => new(f.Name(e?.Subject), f.Time(e?.Until), f.Text(e?.By)),
        (e, _) => new(Detail: $"{e.Subject} until {e.Until.ToUniversalTime():u}")
    );

    public static readonly EventType FeaturesEnabled = Of<FeaturesEnabled>(
        "features.enabled",
        (ref f, e) => new(f.Level(e?.Level)),
        (e, _) => new(Detail: $"level {e.Level}"),
        FeatureLevel.Second
    );

    public static readonly EventType ClusterRecovered = Of<ClusterRecovered>(
        "cluster.recovered",
        (ref f, e) => new(f.Node(e?.Node), f.Nodes(e?.Lost), f.Text(e?.By)),
        (e, _) => new(e.Node, Detail: $"without {string.Join(", ", e.Lost)}; {e.By}"),
        FeatureLevel.Second
    );

    public static readonly EventType PartMaintenanceEntered = Of<PartMaintenanceEntered>(
        "maintenance.part_entered",
        (ref f, e) => new(f.Name(e?.Name)) { Until = LastTime(ref f, e?.Until) },
        (e, _) => EventAbout.Part(e.Name),
        FeatureLevel.Third
    );

    public static readonly EventType PartMaintenanceLeft = Of<PartMaintenanceLeft>(
        "maintenance.part_left",
        (ref f, e) => new(f.Name(e?.Name)),
        (e, _) => EventAbout.Part(e.Name),
        FeatureLevel.Third
    );

    public static readonly EventType ClusterStopRequested = Of<ClusterStopRequested>(
        "cluster.stop_requested",
        (ref _, _) => new(),
        (_, _) => new(),
        FeatureLevel.Fourth
    );

    public static readonly EventType ClusterStartRequested = Of<ClusterStartRequested>(
        "cluster.start_requested",
        (ref _, _) => new(),
        (_, _) => new(),
        FeatureLevel.Fourth
    );
}
