using static Drcm.StateMachine.Events.EventType;

namespace Drcm.StateMachine.Events;

/// <summary>The rows of <see cref="EventTable"/> about databases, disks and directories.</summary>
internal static class ReplicaEventTypes
{
    public static readonly EventType SyncFinished = Of<SyncFinished>(
        "sync.finished",
        (ref f, e) =>
            new(f.Name(e?.Name), f.Slot(e?.Slot), f.Index(e?.Token), f.Node(e?.From), f.Node(e?.To), f.Text(e?.Detail))
            {
                IsLast = f.HasMore(e?.IsLast == true) && f.Flag(e?.IsLast),
            },
        (e, _) => new(e.To, e.Slot, e.Token.Value, e.Detail)
    );

    public static readonly EventType SyncFailed = Of<SyncFailed>(
        "sync.failed",
        (ref f, e) =>
            new(f.Name(e?.Name), f.Slot(e?.Slot), f.Index(e?.Token), f.Node(e?.From), f.Node(e?.To), f.Text(e?.Detail))
            {
                Source = f.HasMore(e?.Source > PushSource.Usable) ? f.Member(e?.Source) : default,
            },
        (e, _) => new(e.To, e.Slot, e.Token.Value, e.Detail)
    );

    public static readonly EventType DatabaseTakeoverBegun = Of<DatabaseTakeoverBegun>(
        "database.takeover_begun",
        (ref f, e) =>
            new(f.Name(e?.Database), f.Index(e?.After))
            {
                Delay = f.HasMore(e?.Delay > TimeSpan.Zero) ? f.Span(e?.Delay) : default,
                Fault = f.HasMore(e?.Fault.Length > 0) ? f.Text(e?.Fault) : "",
            },
        (e, _) => EventAbout.Of(e.Database),
        FeatureLevel.Third
    );

    public static readonly EventType DatabasePromoted = Of<DatabasePromoted>(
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

    public static readonly EventType DatabaseListChanged = Of<DatabaseListChanged>(
        "database.list_changed",
        (ref f, e) => new(f.Name(e?.Database), f.Index(e?.After), f.Part(e?.List, DatabaseFields.List)),
        (e, _) => EventAbout.Of(e.Database) with { Detail = $"{e.List}" },
        FeatureLevel.Third
    );

    public static readonly EventType DatabaseSecured = Of<DatabaseSecured>(
        "database.secured",
        (ref f, e) => new(f.Name(e?.Database), f.Index(e?.After)),
        (e, _) => EventAbout.Of(e.Database),
        FeatureLevel.Third
    );

    public static readonly EventType DatabaseMoveOrdered = Of<DatabaseMoveOrdered>(
        "database.move_ordered",
        (ref f, e) => new(f.Name(e?.Database), f.Index(e?.After), f.Node(e?.Node), f.Name(e?.Copy)),
        (e, _) => EventAbout.Of(e.Database, e.Node),
        FeatureLevel.Third
    );

    public static readonly EventType DatabaseMoveCancelled = Of<DatabaseMoveCancelled>(
        "database.move_cancelled",
        (ref f, e) => new(f.Name(e?.Database), f.Index(e?.After)),
        (e, _) => EventAbout.Of(e.Database),
        FeatureLevel.Third
    );

    public static readonly EventType DiskGuarded = Of<DiskGuarded>(
        "disk.guarded",
        (ref f, e) => new(f.Name(e?.Disk), f.Slot(e?.Slot), f.Index(e?.Token)),
        (e, _) => new(null, e.Slot, e.Token.Value, e.Disk),
        FeatureLevel.Third
    );

    public static readonly EventType DiskOutdated = Of<DiskOutdated>(
        "disk.outdated",
        (ref f, e) => new(f.Name(e?.Disk), f.Node(e?.Node), f.Slot(e?.Slot), f.Index(e?.Token)),
        (e, _) => new(e.Node, e.Slot, e.Token.Value, e.Disk),
        FeatureLevel.Third
    );

    public static readonly EventType DiskCurrent = Of<DiskCurrent>(
        "disk.current",
        (ref f, e) => new(f.Name(e?.Disk), f.Node(e?.Node), f.Index(e?.After)),
        (e, _) => new(e.Node, Detail: e.Disk),
        FeatureLevel.Third
    );

    public static readonly EventType DatabaseLossAccepted = Of<DatabaseLossAccepted>(
        "database.loss_accepted",
        (ref f, e) => new(f.Name(e?.Database), f.Index(e?.After), f.Node(e?.Node), f.Name(e?.Copy)),
        (e, _) => EventAbout.Of(e.Database, e.Node),
        FeatureLevel.Third
    );

    public static readonly EventType DatabaseWithdrawn = Of<DatabaseWithdrawn>(
        "database.withdrawn",
        (ref f, e) => new(f.Name(e?.Database), f.Index(e?.After)),
        (e, _) => EventAbout.Of(e.Database),
        FeatureLevel.Fourth
    );

    public static readonly EventType DatabaseDataDeleted = Of<DatabaseDataDeleted>(
        "database.data_deleted",
        (ref f, e) => new(f.Name(e?.Database), f.Node(e?.Node), f.Text(e?.Folder)),
        (e, _) => EventAbout.Of(e.Database, e.Node) with { Detail = e.Folder },
        FeatureLevel.Fourth
    );

    public static readonly EventType DatabaseCopySetAside = Of<DatabaseCopySetAside>(
        "database.copy_set_aside",
        (ref f, e) => new(f.Name(e?.Database), f.Node(e?.Node)),
        (e, _) => EventAbout.Of(e.Database, e.Node),
        FeatureLevel.Fourth
    );

    public static readonly EventType DatabaseStopped = Of<DatabaseStopped>(
        "database.stopped",
        (ref f, e) => new(f.Name(e?.Database)),
        (e, _) => EventAbout.Of(e.Database),
        FeatureLevel.Fourth
    );

    public static readonly EventType DatabaseStarted = Of<DatabaseStarted>(
        "database.started",
        (ref f, e) => new(f.Name(e?.Database)),
        (e, _) => EventAbout.Of(e.Database),
        FeatureLevel.Fourth
    );

    public static readonly EventType DiskUnguarded = Of<DiskUnguarded>(
        "disk.unguarded",
        (ref f, e) => new(f.Name(e?.Disk), f.Slot(e?.Slot), f.Index(e?.Token)),
        (e, _) => new(null, e.Slot, e.Token.Value, e.Disk),
        FeatureLevel.Fourth
    );

    public static readonly EventType DatabaseRestored = Of<DatabaseRestored>(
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

    public static readonly EventType DatabaseRehearsed = Of<DatabaseRehearsed>(
        "database.rehearsed",
        (ref f, e) => new(f.Name(e?.Database), f.Node(e?.Node), f.Number(e?.Seconds)),
        (e, _) => EventAbout.Of(e.Database, e.Node) with { Detail = $"{e.Seconds} s" },
        FeatureLevel.Fifth
    );

    public static readonly EventType DatabaseRehearsalFailed = Of<DatabaseRehearsalFailed>(
        "database.rehearsal_failed",
        (ref f, e) => new(f.Name(e?.Database), f.Node(e?.Node), f.Number(e?.Seconds)),
        (e, _) => EventAbout.Of(e.Database, e.Node) with { Detail = $"{e.Seconds} s" },
        FeatureLevel.Fifth
    );

    public static readonly EventType DataSetAside = Of<DataSetAside>(
        "data.set_aside",
        (ref f, e) => new(f.Node(e?.Node), f.Part(e?.Data, SetAsideData.Fields)),
        (e, _) => EventAbout.Data(e.Data.Subject, e.Node, e.Data.Path),
        FeatureLevel.Fifth
    );

    public static readonly EventType DataRemoved = Of<DataRemoved>(
        "data.removed",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.Path)),
        (e, _) => new(e.Node, Detail: e.Path),
        FeatureLevel.Fifth
    );

    public static readonly EventType DataReplaced = Of<DataReplaced>(
        "data.replaced",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.Subject), f.Text(e?.Path), f.Member(e?.Ground)),
        (e, _) => EventAbout.Data(e.Subject, e.Node, $"{Words.Of(e.Ground)}: {e.Path}"),
        FeatureLevel.Fifth
    );
}
