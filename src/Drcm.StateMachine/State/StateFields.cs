using Drcm.StateMachine.Events;
using Drcm.StateMachine.State.Rules;
using MessagePack;

namespace Drcm.StateMachine.State;

/// <summary>The canonical encoding of a state: sorted, with every field, without derived parts. New fields are added at
/// the end of their array, after <see cref="StoredFields.HasMore"/> or <see cref="StoredFields.HasValue"/>. While such
/// a field is empty, older nodes of the same cluster have the same digest.</summary>
internal static class StateFields
{
    private const int FormatVersion = 2;

    /// <summary>Placeholders for nodes and slots that are being read.</summary>
    private static readonly NodeState EmptyNode = new() { Id = default, Status = default };
    private static readonly SlotState EmptySlot = new() { Id = default, Phase = default };

    public static ClusterState State(ref StoredFields f, ClusterState? state)
    {
        var s = state ?? ClusterState.Empty;
        var version = f.Number(FormatVersion);
        if (version != FormatVersion)
            throw new StateSnapshotException(
                $"a state of format {version}; this release reads {FormatVersion}: install the release that wrote it"
            );
        return new ClusterState
        {
            Version = f.Index(s.Version),
            DefinitionText = f.LongText(s.DefinitionText),
            ConfiguredAt = f.Index(s.ConfiguredAt),
            InMaintenance = f.Flag(s.InMaintenance),
            Nodes = f.Rows(s.Nodes, static n => n.Id, Node),
            Slots = f.Rows(s.Slots, static s => s.Id, Slot),
            ConfigurationFile = f.LongText(s.ConfigurationFile),
            Voters = [.. f.Nodes(s.Voters)],
            VotersAt = f.Index(s.VotersAt),
            FormerTiming = Former(ref f, s.FormerTiming),
            TimingAt = f.Index(s.TimingAt),
            KeyRotation = f.HasValue(s.KeyRotation is not null)
                ? f.Part(s.KeyRotation, static (ref f, r) =>
                    new(f.Name(r?.Fingerprint), f.Member(r?.Step), f.Index(r?.Since))
                )
                : null,
            Crontabs = f.HasValue(s.Crontabs.Count > 0) ? f.Rows(s.Crontabs, Crontab) : s.Crontabs,
            Pair = f.HasValue(s.Pair is not null) ? f.Part(s.Pair, Pair) : null,
            Alerts = f.HasValue(s.Alerts is not null) ? f.Part(s.Alerts, Alerts) : null,
            Level = f.HasValue(s.Level > FeatureLevel.First) ? f.Level(s.Level) : FeatureLevel.First,
            Recovery = f.HasValue(s.Recovery is not null) ? f.Part(s.Recovery, Recovery) : null,
            MaintenanceNote = Note(ref f, s.MaintenanceNote),
            Maintained = f.HasValue(s.Maintained.Count > 0)
                ? f.Rows(s.Maintained, static (ref f, p) => new(f.Name(p.Key), f.Part(p.Value, NoteInPlace)))
                : s.Maintained,
            Databases = f.HasValue(s.Databases.Count > 0)
                ? f.Rows(s.Databases, static d => d.Name, DatabaseFields.State)
                : s.Databases,
            Disks = f.HasValue(s.Disks.Count > 0) ? f.Rows(s.Disks, static d => d.Name, Disk) : s.Disks,
            StopNote = Note(ref f, s.StopNote),
            Directories = f.HasValue(s.Directories.Count > 0)
                ? f.Rows(s.Directories, static d => d.Name, Directory)
                : s.Directories,
        };
    }

    private static NodeState Node(ref StoredFields f, NodeState? node)
    {
        var n = node ?? EmptyNode;
        return new NodeState
        {
            Id = f.Node(n.Id),
            Status = f.Member<NodeStatus>(n.Status),
            Incarnation = f.Run(n.Incarnation),
            BootId = f.Name(n.BootId),
            StartedAt = f.Index(n.StartedAt),
            Epoch = f.Index(n.Epoch),
            Round = f.Index(n.Round),
            DownAt = f.Index(n.DownAt),
            Standby = f.Member<StandbyKind>(n.Standby),
            Since = f.Time(n.Since),
            Reason = f.Text(n.Reason),
            Identity = f.Name(n.Identity),
            IsReplaced = f.Flag(n.IsReplaced),
            OriginalSince = f.HasValue(n.OriginalSince is not null) ? f.Time(n.OriginalSince) : null,
            LostLinks = f.HasMore(n.LostLinks.Count > 0)
                ? f.Map(n.LostLinks, static (ref f, l) => new(f.Name(l.Key), f.Part(l.Value, Link)))
                : n.LostLinks,
            StandbyNote = Note(ref f, n.StandbyNote),
            Unfit = f.HasMore(n.Unfit.Count > 0)
                ? f.Map(n.Unfit, static (ref f, u) => new(f.Name(u.Key), f.Part(u.Value, Unfitness)))
                : n.Unfit,
            Deaths = f.HasValue(n.Deaths is not null) ? f.Part(n.Deaths, Died) : null,
            IsStranded = f.HasMore(n.IsStranded) && f.Flag(n.IsStranded),
            SetAside = f.HasMore(n.SetAside.Count > 0)
                ? f.Rows(n.SetAside, static d => d.Path, SetAsideData.Fields)
                : n.SetAside,
            Handover = f.HasMore(n.Handover != VoteHandover.None) ? f.Member<VoteHandover>(n.Handover) : default,
        };
    }

    private static Deaths Died(ref StoredFields f, Deaths? d) =>
        new(f.List<DateTimeOffset>(d?.At, Deaths.CountMax, static (ref f, at) => f.Time(at)), f.Flag(d?.DelayFailback));

    private static DiskState Disk(ref StoredFields f, DiskState? d) =>
        new(f.Name(d?.Name))
        {
            GuardedFor = f.Index(d?.GuardedFor),
            Outdated = f.Map(d?.Outdated ?? ImmutableSortedDictionary<NodeId, LogIndex>.Empty, static (ref f, o) =>
                new(f.Node(o.Key), f.Index(o.Value))
            ),
            DoubtAt = f.HasMore(d?.DoubtAt > LogIndex.None) ? f.Index(d?.DoubtAt) : LogIndex.None,
        };

    private static DirectoryState Directory(ref StoredFields f, DirectoryState? d) =>
        new(f.Name(d?.Name), f.LongText(d?.Place), f.Index(d?.KnownAt), f.Node(d?.Writer), f.Index(d?.Token))
        {
            Copies = f.Map(d?.Copies ?? ImmutableSortedDictionary<NodeId, DirectoryCopy>.Empty, static (ref f, c) =>
                new(f.Node(c.Key), f.Part(c.Value, Copy))
            ),
            Pair = f.HasValue(d?.Pair is not null)
                ? f.Part(d?.Pair ?? default, static (ref f, p) => new NodePair(f.Node(p.Primary), f.Node(p.Backup)))
                : null,
            Unsent = f.HasValue(d?.Unsent is not null) ? f.Node(d?.Unsent) : null,
        };

    private static DirectoryCopy Copy(ref StoredFields f, DirectoryCopy? c) =>
        new(f.Index(c?.Token), f.Flag(c?.HasAll))
        {
            BehindAt = f.Index(c?.BehindAt),
            BehindSince = f.Time(c?.BehindSince),
            HasBooted = f.Flag(c?.HasBooted),
            HasMissedLastPush = f.Flag(c?.HasMissedLastPush),
            FailedHandovers = f.Number(c?.FailedHandovers),
            IsAccepted = f.Flag(c?.IsAccepted),
            SharesFault = f.Flag(c?.SharesFault),
            Claim = f.Member(c?.Claim),
        };

    private static Unfitness Unfitness(ref StoredFields f, Unfitness? u) =>
        new(f.Text(u?.Why), f.Time(u?.Since))
        {
            FailsToStart = f.HasMore(u?.FailsToStart == true) && f.Flag(u?.FailsToStart),
        };

    private static LostLink Link(ref StoredFields f, LostLink? l) => new(f.Member(l?.Fault), f.Time(l?.Since));

    private static SlotState Slot(ref StoredFields f, SlotState? slot)
    {
        var s = slot ?? EmptySlot;
        return new SlotState
        {
            Id = f.SlotInPlace(s.Id),
            Phase = f.Member<SlotPhase>(s.Phase),
            Owner = f.NodeOrNone(s.Owner),
            Token = f.Index(s.Token),
            HeldIdentity = f.LongText(s.HeldIdentity),
            MoveTarget = f.NodeOrNone(s.MoveTarget),
            IsRetired = f.Flag(s.IsRetired),
            Failures = f.Map(s.Failures, static (ref f, n) => new(f.Node(n.Key), f.Number(n.Value))),
            FailuresCounted = f.Number(s.FailuresCounted),
            LastFailure = f.Text(s.LastFailure),
            Since = f.Time(s.Since),
            Reason = f.Text(s.Reason),
            ReleaseBudget = f.HasMore(s.ReleaseBudget > TimeSpan.Zero) ? f.Span(s.ReleaseBudget) : TimeSpan.Zero,
            HomeCopies = f.HasMore(s.HomeCopies.Count > 0)
                ? f.Map(s.HomeCopies, static (ref f, c) => new(f.Name(c.Key), f.Index(c.Value)))
                : s.HomeCopies,
            Stop = f.HasMore(s.Stop is not null) ? f.Pass(s.Stop, WriteStop, ReadStop) : null,
            Foreign = f.HasMore(s.Foreign.Count > 0)
                ? f.Map(s.Foreign, static (ref f, n) => new(f.Node(n.Key), f.Time(n.Value)))
                : s.Foreign,
            Disturbances = f.HasMore(s.Disturbances.Count > 0)
                ? f.Map(s.Disturbances, static (ref f, n) => new(f.Node(n.Key), f.Part(n.Value, Disturbance)))
                : s.Disturbances,
            FormerUsers = f.HasMore(!s.FormerUsers.IsEmpty)
                ? f.List<SlotId>(s.FormerUsers, Limits.SlotsMax, static (ref f, u) => f.Slot(u))
                : s.FormerUsers,
            ForeignTriggers = f.HasMore(s.ForeignTriggers.Count > 0)
                ? f.Map(s.ForeignTriggers, static (ref f, n) => new(f.Node(n.Key), f.Text(n.Value)))
                : s.ForeignTriggers,
            ReservedFor = f.HasMore(s.ReservedFor is not null) ? f.NodeOrNone(s.ReservedFor) : null,
            MoveNote = Note(ref f, s.MoveNote),
            StopNote = Note(ref f, s.StopNote),
            IsWithheld = f.HasMore(s.IsWithheld) && f.Flag(s.IsWithheld),
            RestartQueuedAt = f.HasMore(s.RestartQueuedAt != LogIndex.None)
                ? f.Index(s.RestartQueuedAt)
                : LogIndex.None,
            IsInRepair = f.HasMore(s.IsInRepair) && f.Flag(s.IsInRepair),
            LastSite = f.HasMore(s.LastSite.Length > 0) ? f.Name(s.LastSite) : "",
            InterruptedOn = f.HasMore(s.InterruptedOn is not null) ? f.NodeOrNone(s.InterruptedOn) : null,
            Move = f.HasValue(s.Move is not null) ? f.Part(s.Move, Move) : null,
            RestartsCounted = f.HasMore(s.RestartsCounted > 0) ? f.Number(s.RestartsCounted) : 0,
        };
    }

    private static PlannedMove Move(ref StoredFields f, PlannedMove? move) =>
        new(f.Node(move?.From), f.Run(move?.Incarnation), f.NodeOrNone(move?.FailedOn));

    private static WishNote? Note(ref StoredFields f, WishNote? note) =>
        f.HasValue(note is not null) ? f.Part(note, NoteInPlace) : null;

    private static WishNote NoteInPlace(ref StoredFields f, WishNote? note) =>
        new(f.Text(note?.By), f.Time(note?.Since))
        {
            Until = f.HasValue(note?.Until is not null) ? f.Time(note?.Until) : null,
            Job = JobMark.Field(ref f, note?.Job),
            IsOfCluster = f.HasMore(note?.IsOfCluster == true) && f.Flag(note?.IsOfCluster == true),
        };

    /// <summary>Writes the node that starts the slot again, nil if there is none, or false if the slot is not
    /// stopped.</summary>
    private static void WriteStop(ref MessagePackWriter w, StopOrder? stop)
    {
        if (stop is null)
            w.WriteBoolean(false);
        else
            w.WriteString(stop.RestartOn?.Value);
    }

    private static StopOrder? ReadStop(ref MessagePackReader r)
    {
        if (r.NextMessagePackType == MessagePackType.Boolean && !r.ReadBoolean())
            return null;
        return new StopOrder(r.TryReadNil() ? null : new NodeId(TextReading.Name(ref r)));
    }

    private static Disturbance Disturbance(ref StoredFields f, Disturbance? d) =>
        new(f.Member(d?.Trouble), f.Text(d?.Detail), f.Time(d?.Since));

    /// <summary>Two durations; both are zero if there is no former timing.</summary>
    private static FormerTiming? Former(ref StoredFields f, FormerTiming? former)
    {
        var (lease, deadAfter) = (f.Span(former?.Lease), f.Span(former?.DeadAfter));
        return lease == TimeSpan.Zero ? null : new FormerTiming(lease, deadAfter);
    }

    private static KeyValuePair<SlotId, CrontabRecord> Crontab(
        ref StoredFields f,
        KeyValuePair<SlotId, CrontabRecord> c
    ) =>
        new(
            new SlotId(new ResourceId(ResourceKind.Cron, f.Name(c.Key.Resource.Nickname)), f.Node(c.Key.Home)),
            new CrontabRecord(f.Time(c.Value?.ReleasedAt), f.Index(c.Value?.MissedAt), f.Index(c.Value?.InterruptedAt))
            {
                CaughtUpAt = f.HasMore(c.Value?.CaughtUpAt > LogIndex.None)
                    ? f.Index(c.Value?.CaughtUpAt)
                    : LogIndex.None,
            }
        );

    private static PairState Pair(ref StoredFields f, PairState? p) =>
        new(Generation(ref f, p?.Generation), f.Flag(p?.IsSolo), f.Flag(p?.IsTold), f.Index(p?.ArmedAt))
        {
            Lost = Generation(ref f, p?.Lost),
            AloneSince = f.HasMore(p?.AloneSince > 0) ? f.Long(p?.AloneSince) : 0,
            NeedsSharedGateway = f.HasMore(p?.NeedsSharedGateway == true) && f.Flag(p?.NeedsSharedGateway),
            GatewaysDiffer = f.HasMore(p?.GatewaysDiffer == true) && f.Flag(p?.GatewaysDiffer),
        };

    /// <summary>The fields of a generation. The first one has no owner.</summary>
    private static Generation Generation(ref StoredFields f, Generation? g) =>
        new(f.Long(g?.Number), f.NodeOrNone(g?.Owner).GetValueOrDefault(), f.Run(g?.By));

    private static RecoveryState Recovery(ref StoredFields f, RecoveryState? r)
    {
        var (generation, at, by, isTold) = (
            Generation(ref f, r?.Generation),
            f.Time(r?.At),
            f.Text(r?.By),
            f.Flag(r?.IsTold)
        );
        // Node and identity of each, one after the other.
        var spools = f.List<string>(
            [.. r?.Discarded.SelectMany(d => new[] { d.Node.Value, d.Identity }) ?? []],
            RecoveryState.DiscardedMax * 2,
            static (ref f, s) => f.Name(s)
        );
        return new(
            generation,
            at,
            by,
            isTold,
            [
                .. Enumerable
                    .Range(0, spools.Length / 2)
                    .Select(i => new DiscardedSpool(new NodeId(spools[i * 2]), spools[i * 2 + 1])),
            ]
        );
    }

    private static AlertState Alerts(ref StoredFields f, AlertState? state)
    {
        var alerts = state ?? AlertState.Empty;
        return new(
            f.Rows(alerts.Incidents, static (ref f, i) => new(f.Name(i.Key), Incident(ref f, i.Value))),
            f.Rows(alerts.Failing, static (ref f, r) => new(f.Name(r.Key), Failing(ref f, r.Value))),
            f.Rows(alerts.Silences, static (ref f, s) => new(f.Name(s.Key), Silence(ref f, s.Value)))
        );
    }

    private static Silence Silence(ref StoredFields f, Silence? s) =>
        new(f.Time(s?.Until), f.Text(s?.By)) { Since = f.HasMore(s?.Since is not null) ? f.Time(s?.Since) : null };

    private static IncidentRecord Incident(ref StoredFields f, IncidentRecord? i) =>
        new(
            f.Member(i?.Step),
            f.Number(i?.Number),
            f.Member(i?.Severity),
            f.Time(i?.Since),
            f.Text(i?.What),
            f.Text(i?.Why),
            f.Index(i?.RaisedAt),
            f.Time(i?.At),
            f.Node(i?.By),
            f.Run(i?.Incarnation),
            f.Labels(i?.Owed).ToImmutableSortedSet(StringComparer.Ordinal),
            f.Labels(i?.Told).ToImmutableSortedSet(StringComparer.Ordinal)
        );

    private static FailingRow Failing(ref StoredFields f, FailingRow? r) =>
        new(f.Time(r?.Since), f.Text(r?.Detail), f.Node(r?.By))
        {
            IsDisabled = f.HasMore(r?.IsDisabled == true) && f.Flag(r?.IsDisabled),
        };
}
