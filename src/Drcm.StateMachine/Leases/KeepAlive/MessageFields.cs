using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using MessagePack;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>The body of a message as nested arrays: one expression for both directions (<see cref="StoredFields"/>).
/// Fields that only some messages need are at the end, after <see cref="StoredFields.HasMore"/>. Messages without them
/// have the same bytes as in earlier releases.</summary>
internal static class MessageFields
{
    private const int KeepAliveKind = 1;
    private const int AnswerKindCode = 2;

    /// <summary>The last Unix time that a date can hold: the end of the year 9999.</summary>
    private const long SecondsMax = 253_402_300_799;

    /// <summary>Longer than any host runs, and far from an overflow.</summary>
    private const long FlushTicksMax = TimeSpan.TicksPerDay * 100_000;

    public static Message Message(ref StoredFields f, Message? m)
    {
        var kind = f.Number(m is KeepAliveMessage ? KeepAliveKind : AnswerKindCode);
        var (from, fromIncarnation, to, toIncarnation, sequence) = (
            f.Node(m?.From),
            f.Run(m?.FromIncarnation),
            f.Node(m?.To),
            f.Run(m?.ToIncarnation),
            f.Natural(m?.Sequence)
        );
        if (kind == KeepAliveKind)
        {
            var alive = m as KeepAliveMessage;
            return new KeepAliveMessage(
                from,
                fromIncarnation,
                to,
                toIncarnation,
                sequence,
                f.Part(alive?.Report, Report)
            )
            {
                Generation = Generation(ref f, m),
            };
        }
        if (kind != AnswerKindCode)
            throw new MessagePackSerializationException($"unknown kind {kind}");
        var answer = m as AnswerMessage;
        return new AnswerMessage(
            from,
            fromIncarnation,
            to,
            toIncarnation,
            sequence,
            f.Natural(answer?.KeepAliveSequence),
            f.Member(answer?.Kind),
            f.Parts(answer?.Expiries, Limits.NodesMax, Expiry)
        )
        {
            Generation = Generation(ref f, m),
            Report = f.HasValue(answer?.Report is not null) ? f.Part(answer?.Report, Report) : null,
            IsDiscarded = f.HasMore(answer?.IsDiscarded == true) && f.Flag(answer?.IsDiscarded),
            Outlived = f.HasValue(answer?.Outlived is not null) ? f.Run(answer?.Outlived) : null,
        };
    }

    /// <summary>The generation of a message. The first one is not written, so clusters that were never without a
    /// majority send the same bytes as earlier releases.</summary>
    private static Generation Generation(ref StoredFields f, Message? m)
    {
        if (!f.HasValue(m?.Generation.IsFirst == false))
            return default;
        var generation = f.Part(m?.Generation ?? default, static (ref f, g) =>
            new(f.Natural(g.Number), f.Node(g.Owner), f.Run(g.By))
        );
        return m is not null || !generation.IsFirst
            ? generation
            : throw new MessagePackSerializationException("a generation that is none");
    }

    private static NodeReport Report(ref StoredFields f, NodeReport? r) =>
        new()
        {
            Node = f.Node(r?.Node),
            Incarnation = f.Run(r?.Incarnation),
            BootId = f.Name(r?.BootId),
            Applied = f.Index(r?.Applied),
            Epoch = f.Index(r?.Epoch),
            ConfigDigest = f.Name(r?.ConfigDigest),
            IsLeaving = f.Flag(r?.IsLeaving),
            HoldsExclusive = f.Flag(r?.HoldsExclusive),
            Slots = f.Parts(r?.Slots, Limits.SlotsMax, Slot),
            Expiries = f.Parts(r?.Expiries, Limits.NodesMax, Expiry),
            // Later releases have added the following fields. They write the fields up to the mounts even if those are
            // empty.
            Identity = f.HasMore(true) ? f.Name(r?.Identity) : "",
            Crontabs = f.HasMore(true) ? f.Parts(r?.Crontabs, CrontabReport.CountMax, Crontab) : [],
            Trouble = f.HasMore(true) ? f.Text(r?.Trouble) : "",
            IsDeafToYou = f.HasMore(true) && f.Flag(r?.IsDeafToYou),
            Release = f.HasMore(true) ? Clipped(f.Name(Clipped(r?.Release ?? ""))) : NodeReport.FirstRelease,
            Level = f.HasMore(true) ? f.Number(r?.Level) : FeatureLevel.First,
            MountsSeenFor = f.HasMore(true) ? f.Index(r?.MountsSeenFor) : LogIndex.None,
            Mounts = f.HasMore(true)
                ? f.Parts(r?.Mounts, MountReport.CountMax, static (ref f, m) =>
                    new MountReport(f.Name(m.Filesystem), f.Text(m.Point))
                )
                : [],
            Originals = f.HasMore(r?.Originals.IsEmpty == false) ? f.Nodes(r?.Originals) : [],
            IsForeignOpen = f.HasMore(r?.IsForeignOpen == true) && f.Flag(r?.IsForeignOpen),
            Foreign = f.HasMore(r?.Foreign.IsEmpty == false || r?.IsForeignOpen == true)
                ? f.Parts(r?.Foreign, NodeReport.ForeignMax, Resource)
                : [],
            Links = f.HasMore(r?.Links.IsEmpty == false)
                ? f.Parts(r?.Links, LinkReport.CountMax, static (ref f, l) =>
                    new LinkReport(f.Name(l.Link), f.Member<LinkFault>(l.Fault))
                )
                : [],
            Addresses = f.HasMore(r?.Addresses.IsEmpty == false)
                ? f.Parts(r?.Addresses, AddressReport.CountMax, static (ref f, a) =>
                    new AddressReport(f.Name(a.Address), f.Member<AddressTrouble>(a.Trouble), f.Text(a.Detail))
                )
                : [],
            FormerStoodStillFor = f.HasMore(r?.FormerStoodStillFor > TimeSpan.Zero)
                ? f.Span(r?.FormerStoodStillFor)
                : TimeSpan.Zero,
            EditedAfter = f.HasMore(r?.EditedAfter > LogIndex.None) ? f.Index(r?.EditedAfter) : LogIndex.None,
            Triggers = f.HasMore(r?.Triggers.IsEmpty == false)
                ? f.Parts(r?.Triggers, NodeReport.ForeignMax, Trigger)
                : [],
            IsHostLeaving = f.HasMore(r?.IsHostLeaving == true) && f.Flag(r?.IsHostLeaving),
            Clock = f.HasValue(r?.Clock is not null) ? f.Time(r?.Clock) : null,
            Unfit = f.HasMore(r?.Unfit.IsEmpty == false)
                ? f.Parts(r?.Unfit, UnfitReport.CountMax, static (ref f, u) =>
                    new UnfitReport(f.Name(u.What), f.Text(u.Why))
                )
                : [],
            Databases = f.HasMore(r?.Databases.IsEmpty == false)
                ? f.Parts(r?.Databases, ReplicaReport.CountMax, DatabaseFields.Report)
                : [],
            Disks = f.HasMore(r?.Disks.IsEmpty == false) ? f.Parts(r?.Disks, DiskReport.CountMax, Disk) : [],
            Gateways = f.HasMore(r?.Gateways.Length > 0) ? f.Text(r?.Gateways) : "",
            Inherited = f.HasValue(r?.Inherited is not null) ? f.Number(r?.Inherited) : null,
            IsTroubleOver = f.HasMore(r?.IsTroubleOver == true) && f.Flag(r?.IsTroubleOver),
            Flushes = f.HasValue(r?.Flushes is not null) ? f.Part(r?.Flushes ?? default, Flushes) : null,
            CanGoAlone = f.HasMore(r?.CanGoAlone == true) && f.Flag(r?.CanGoAlone),
            Losses = f.HasMore(r?.Losses.IsEmpty == false)
                ? f.Parts(r?.Losses, LossReport.CountMax, static (ref f, l) =>
                    new LossReport(f.Node(l.To), f.Number(l.Percent), f.Flag(l.IsLasting), f.Text(l.Network))
                )
                : [],
            Copies = f.HasMore(r?.Copies.IsEmpty == false) ? f.Parts(r?.Copies, CopyReport.CountMax, Copy) : [],
        };

    /// <summary>Cuts a longer release name of a later release: it is no reason to ignore the node.</summary>
    private static string Clipped(string release) =>
        release.Length <= NodeReport.ReleaseCharsMax ? release : release[..NodeReport.ReleaseCharsMax];

    private static SlotReport Slot(ref StoredFields f, SlotReport? s) =>
        new(
            new SlotId(Resource(ref f, s?.Slot.Resource ?? default), f.Node(s?.Slot.Home)),
            f.Index(s?.Token),
            f.Member(s?.Phase),
            f.Number(s?.Failures),
            f.Text(s?.Detail)
        )
        {
            IsConflict = f.HasMore(s?.IsConflict == true) && f.Flag(s?.IsConflict),
            Degraded = f.HasValue(s?.Degraded is not null) ? f.Text(s?.Degraded) : null,
            WaitsFor = f.HasValue(s?.WaitsFor is not null) ? f.Part(s?.WaitsFor ?? default, Resource) : null,
            Halt = f.HasValue(s?.Halt is not null)
                ? f.Part(s?.Halt, static (ref f, h) => new Halt(f.Member(h?.Cause), f.Text(h?.Detail)))
                : null,
            OutSince = f.HasValue(s?.OutSince is not null) ? f.Time(s?.OutSince) : null,
            Restart = f.HasValue(s?.Restart is not null)
                ? f.Part(s?.Restart, static (ref f, r) => new OutsideRestart(f.Number(r?.Number), f.Span(r?.Lasted)))
                : null,
        };

    private static ResourceId Resource(ref StoredFields f, ResourceId r) =>
        new(f.Member<ResourceKind>(r.Kind), f.Name(r.Nickname));

    private static TriggerReport Trigger(ref StoredFields f, TriggerReport t) =>
        new(Resource(ref f, t.Service), f.Text(t.Units));

    private static DiskReport Disk(ref StoredFields f, DiskReport? d) =>
        new(f.Name(d?.Disk), f.Name(d?.State), f.Name(d?.Connection))
        {
            IsPrimary = f.Flag(d?.IsPrimary),
            Size = f.Natural(d?.Size),
            OutOfSync = f.Natural(d?.OutOfSync),
            ChangedAt = f.Time(d?.ChangedAt),
            IsGuarded = f.HasMore(d?.IsGuarded == true) && f.Flag(d?.IsGuarded),
        };

    private static CopyReport Copy(ref StoredFields f, CopyReport? c) =>
        new(f.Name(c?.Name), f.Index(c?.Token), f.Time(c?.Through), f.Time(c?.ChangedAt), f.Flag(c?.IsInterrupted));

    private static FlushReport Flushes(ref StoredFields f, FlushReport r) =>
        new(new(f.Natural(r.Usual.Ticks, FlushTicksMax)), new(f.Natural(r.Waiting.Ticks, FlushTicksMax)));

    private static Expiry Expiry(ref StoredFields f, Expiry e) =>
        new(f.Node(e.Node), f.Index(e.Round), f.Flag(e.IsHeard))
        {
            Age = f.HasValue(e.Age is not null) ? f.Span(e.Age) : null,
        };

    private static CrontabReport Crontab(ref StoredFields f, CrontabReport? c) =>
        new(
            new SlotId(new ResourceId(ResourceKind.Cron, f.Name(c?.Slot.Resource.Nickname)), f.Node(c?.Slot.Home)),
            f.Index(c?.Token),
            f.Member(c?.News),
            f.Natural(c?.FromSeconds, SecondsMax),
            f.Natural(c?.UntilSeconds, SecondsMax),
            f.Number(c?.Count),
            f.Text(c?.Detail)
        );
}
