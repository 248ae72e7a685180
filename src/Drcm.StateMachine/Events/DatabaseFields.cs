using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Events;

/// <summary>Stored form of what events, states and keep-alives say about databases
/// (<see cref="StoredFields"/>).</summary>
internal static class DatabaseFields
{
    /// <summary>Stands for null in a field that is never negative.</summary>
    private const long None = -1;

    private static readonly ImmutableSortedDictionary<NodeId, LogIndex> Nobody = ImmutableSortedDictionary<
        NodeId,
        LogIndex
    >.Empty;

    public static WalEnd End(ref StoredFields f, WalEnd end) => new(f.Number(end.Timeline), f.Long(end.Position));

    public static SyncList List(ref StoredFields f, SyncList? list)
    {
        var (copies, needed) = (Copies(ref f, list?.Copies), f.Number(list?.Needed));
        return new SyncList([.. copies.Order(StringComparer.Ordinal)], needed);
    }

    public static DatabaseState State(ref StoredFields f, DatabaseState? d) =>
        new(f.Name(d?.Name))
        {
            Promotions = f.Parts(d?.Promotions, DatabaseState.PromotionsMax, Promotion),
            TakeoverAt = f.Index(d?.TakeoverAt),
            List = f.Part(d?.List, List),
            ListAt = f.Index(d?.ListAt),
            Successors = f.Part(d?.Successors, List),
            IsLossAccepted = f.Flag(d?.IsLossAccepted),
            Move = f.HasValue(d?.Move is not null) ? f.Part(d?.Move, Move) : null,
            Loss = f.HasValue(d?.Loss is not null) ? f.Part(d?.Loss, Promotion) : null,
            Failed = f.HasValue(d?.Failed.Count > 0)
                ? f.Map(d?.Failed ?? Nobody, static (ref f, n) => new(f.Node(n.Key), f.Index(n.Value)))
                : Nobody,
            IsStopped = f.HasMore(d?.IsStopped == true) && f.Flag(d?.IsStopped),
            Restores = f.HasMore(d?.Restores.IsEmpty == false)
                ? f.Parts(d?.Restores, DatabaseState.PromotionsMax, Left)
                : [],
            HungFor = f.HasMore(d?.HungFor > TimeSpan.Zero) ? f.Span(d?.HungFor) : default,
            EarlySuccessors = f.HasValue(d?.EarlySuccessors.IsNobody == false)
                ? f.Part(d?.EarlySuccessors, List)
                : SyncList.Nobody,
            HandedOverAt = f.HasValue(d?.HandedOverAt is not null) ? f.Time(d?.HandedOverAt) : null,
            Fault = f.HasValue(d?.Fault is not null) ? f.Part(d?.Fault, Fault) : null,
        };

    public static ReplicaReport Report(ref StoredFields f, ReplicaReport? r) =>
        new(f.Name(r?.Database), f.Name(r?.Copy), f.Member(r?.Role), f.Part(r?.End ?? default, End))
        {
            Entry = f.Index(r?.Entry),
            Used = f.Index(r?.Used),
            IsSilent = f.Flag(r?.IsSilent),
            Receipt = f.Member(r?.Receipt),
            IsInForce = f.Flag(r?.IsInForce),
            InForceSince = f.Long(r?.InForceSince),
            Flushed = Copies(ref f, r?.Flushed),
            IsUnable = f.Flag(r?.IsUnable),
            Replayed = f.Long(r?.Replayed),
            DelayMs = Known(f.Long(r?.DelayMs ?? None)),
            Copied = (int?)Known(f.Long(r?.Copied ?? None)),
            IsHung = f.HasMore(r?.IsHung == true) && f.Flag(r?.IsHung),
            IsStray = f.HasMore(r?.IsStray == true) && f.Flag(r?.IsStray),
            Stalled = f.HasMore(r?.Stalled.IsEmpty == false) ? Copies(ref f, r?.Stalled) : [],
            HasAsyncCommits = f.HasMore(r?.HasAsyncCommits == true) && f.Flag(r?.HasAsyncCommits),
            HasGivenUp = f.HasMore(r?.HasGivenUp == true) && f.Flag(r?.HasGivenUp),
            Archive = f.HasValue(r?.Archive is not null) ? f.Part(r?.Archive, Archive) : null,
            IsArchiveBehind = f.HasMore(r?.IsArchiveBehind == true) && f.Flag(r?.IsArchiveBehind),
            IsLate = f.HasMore(r?.IsLate == true) && f.Flag(r?.IsLate),
            Late = f.HasMore(r?.Late.IsEmpty == false) ? Copies(ref f, r?.Late) : [],
            UserSlots = f.HasMore(r?.UserSlots.Length > 0) ? f.Text(r?.UserSlots) : "",
            IgnoresSettings = f.HasMore(r?.IgnoresSettings == true) && f.Flag(r?.IgnoresSettings),
            Settings = f.HasValue(r?.Settings is not null) ? f.Part(r?.Settings, Settings) : null,
            LacksTablespace = f.HasMore(r?.LacksTablespace == true) && f.Flag(r?.LacksTablespace),
            ReachesLostPrimary = f.HasMore(r?.ReachesLostPrimary == true) && f.Flag(r?.ReachesLostPrimary),
            FailsToStart = f.HasMore(r?.FailsToStart == true) && f.Flag(r?.FailsToStart),
            RefusesReplicas = f.HasMore(r?.RefusesReplicas == true) && f.Flag(r?.RefusesReplicas),
            IsHandingOver = f.HasMore(r?.IsHandingOver == true) && f.Flag(r?.IsHandingOver),
            Backups = f.HasValue(r?.Backups is not null) ? f.Part(r?.Backups, Backups) : null,
            RecoveryLeft = f.HasMore(r?.RecoveryLeft > 0) ? f.Long(r?.RecoveryLeft) : 0,
            WasUnmanaged = f.HasMore(r?.WasUnmanaged == true) && f.Flag(r?.WasUnmanaged),
            Age = f.HasMore(r?.Age > TimeSpan.Zero) ? f.Span(r?.Age) : default,
            HasReplacedProgram = f.HasMore(r?.HasReplacedProgram == true) && f.Flag(r?.HasReplacedProgram),
            LastWords = f.HasMore(r?.LastWords.Length > 0) ? f.Text(r?.LastWords) : "",
            IsStale = f.HasMore(r?.IsStale == true) && f.Flag(r?.IsStale),
        };

    public static UpgradedCopy Upgraded(ref StoredFields f, UpgradedCopy? u) =>
        new(f.Name(u?.Database), f.Index(u?.After), f.Node(u?.Node), f.Name(u?.Copy), f.Part(u?.End ?? default, End));

    private static ReplicaSettings Settings(ref StoredFields f, ReplicaSettings? s) =>
        new(f.Text(s?.Used), f.Text(s?.Refused), f.Text(s?.Pending), f.Text(s?.Differing), f.Flag(s?.HasLowerLimit));

    private static BackupState Backups(ref StoredFields f, BackupState? b) =>
        new(
            f.HasValue(b?.Newest is not null) ? f.Time(b?.Newest) : null,
            f.HasValue(b?.Oldest is not null) ? f.Time(b?.Oldest) : null,
            f.HasValue(b?.Error is not null) ? f.Text(b?.Error) : null
        );

    private static ArchiveMark Archive(ref StoredFields f, ArchiveMark? m) =>
        new(f.Index(m?.At), f.Long(m?.Number), f.Part(m?.Waiting ?? default, End))
        {
            Unsure = f.Number(m?.Unsure),
            Doubtful = f.Part(m?.Doubtful ?? default, End),
            GapBefore = f.Number(m?.GapBefore),
            LastHistory = f.Number(m?.LastHistory),
        };

    private static long? Known(long value) => value == None ? null : value;

    private static Promotion Promotion(ref StoredFields f, Promotion? p) =>
        new(f.Index(p?.At), f.Node(p?.Node), f.Name(p?.Copy), f.Part(p?.From ?? default, End));

    private static PrimaryFault Fault(ref StoredFields f, PrimaryFault? p) =>
        new(f.Index(p?.After), f.Node(p?.Node), f.Time(p?.At), f.Text(p?.Why));

    private static LeftHistory Left(ref StoredFields f, LeftHistory? h) => new(f.Time(h?.Until), f.Number(h?.Timeline));

    private static Switchover Move(ref StoredFields f, Switchover? m) =>
        new(f.Index(m?.At), f.Node(m?.Node), f.Name(m?.Copy));

    private static ImmutableArray<string> Copies(ref StoredFields f, IReadOnlyCollection<string>? copies) =>
        f.List(copies, Limits.NodesMax, static (ref f, c) => f.Name(c));
}
