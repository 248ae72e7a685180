using System.Text.Json.Serialization;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Views.Status;

/// <summary>A replicated database as the answering node sees it.</summary>
/// <param name="Database"><c>postgres:nickname</c>.</param>
/// <param name="Primary">The node that serves clients; null if there is none.</param>
/// <param name="Sync">What commits do when too few replicas are left.</param>
/// <param name="SyncCopies">How many copies have to store a commit, if so many are there.</param>
/// <param name="Needed">How many of the copies with <see cref="CopyLine.IsAwaited"/> have to store a commit before it
/// is acknowledged.</param>
/// <param name="IsListInForce">True if the primary has proved that its commits wait for these copies.</param>
/// <param name="Successors">Nodes of which one takes over if the primary's host fails now, without losing an
/// acknowledged row.</param>
/// <param name="Missing">Bytes of WAL that the newest other copy lacks; null if there is none.</param>
/// <param name="WhyNoPrimary">Why no node serves the database, with what would help; null if one does, or is about
/// to.</param>
/// <param name="WhyNoSuccessor">Why no node would take over now, as a clause; null if one would, or if there is no
/// primary.</param>
public sealed record DatabaseLine(
    string Database,
    string? Primary,
    SyncMode Sync,
    int SyncCopies,
    int Needed,
    bool IsListInForce,
    ImmutableArray<string> Successors,
    long? Missing,
    string? WhyNoPrimary,
    string? WhyNoSuccessor,
    ImmutableArray<CopyLine> Copies
)
{
    /// <summary>True if the database waits for <c>drcm postgres init</c>.</summary>
    public bool IsNew { get; init; }

    /// <summary>True if <see cref="WhyNoSuccessor"/> is a lack of knowledge: a node might still take over.</summary>
    public bool IsUncertain { get; init; }

    /// <summary>Why no failover would begin now, whatever the data allow, as a clause; null if one would.</summary>
    public string? WhyHeld { get; init; }

    /// <summary>True if a setting lets commits of some clients end before a replica has them.</summary>
    [JsonPropertyName("is_hasty")]
    public bool HasAsyncCommits { get; init; }

    /// <summary>Why the primary acknowledges no commit; null if it does.</summary>
    public string? WhyCommitsWait { get; init; }

    /// <summary>True if commits wait for fewer copies than <c>sync=always</c> demands.</summary>
    public bool IsListTooShort { get; init; }

    /// <inheritdoc cref="DatabaseOutlook.OnlySite"/>
    public string? OnlySite { get; init; }

    /// <summary>The node to which the primary prepares a handover; null if there is none.</summary>
    public string? MovesTo { get; init; }

    /// <summary>The delay of a remote copy that raises an alert, in milliseconds; null if no copy is remote.</summary>
    public long? RemoteDelayMs { get; init; }

    /// <summary>The backups as the primary reports them; null without a primary, or without pgBackRest.</summary>
    public BackupState? Backups { get; init; }

    /// <summary>The newest failover that nobody had planned; null if none is known.</summary>
    public FailoverLine? LastFailover { get; init; }

    /// <summary>What the newest reports show against the database and no other finding has, each as a sentence. They
    /// raise no alert.</summary>
    public ImmutableArray<string> Doubts
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Its slot, if there is no primary because the start fails; otherwise null.</summary>
    public SlotLine? Failing(ClusterStatus status) =>
        Primary is null ? status.Slots.FirstOrDefault(slot => slot.IsFailing && slot.Resource == Database) : null;

    public static DatabaseLine Of(DatabaseOutlook seen, ClusterState state)
    {
        var (database, view) = (seen.State, seen.View);
        var row = (DatabaseDefinition)Topology.Of(state.Definition!).Slots[seen.Slot].Resource;
        return new DatabaseLine(
            seen.Slot.Resource.ToString(),
            seen.Primary?.Value,
            row.Sync,
            view.Needed,
            database?.List.Needed ?? 0,
            seen.Primary is { } primary
                && view.Of(primary) is { IsInForce: true } report
                && report.Entry == database!.ListAt,
            [.. seen.FailoverCandidates.Select(n => n.Value)],
            seen.SmallestLagBytes,
            seen.WhyNoPrimary,
            seen.WhyNoSuccessor,
            [.. seen.Nodes.Select(n => CopyLine.Of(seen, n, state))]
        )
        {
            IsNew = database is null,
            OnlySite = seen.OnlySite,
            Backups = seen.Primary is { } node ? view.Of(node)?.Backups : null,
            HasAsyncCommits = seen.HasAsyncCommits,
            WhyCommitsWait = seen.WhyCommitsWait,
            Doubts = [.. DatabaseDoubts.Of(seen, state)],
            IsListTooShort = seen.IsListTooShort,
            WhyHeld = view.IsMaintained ? Maintenance.Why(state, seen.Slot) : WhyAllHeld(seen, state),
            LastFailover = FailoverLine.Of(database),
            MovesTo = database?.Move?.Node.Value,
            RemoteDelayMs = view.Remote.IsEmpty ? null : (long)row.RemoteDelay.TotalMilliseconds,
        };
    }

    /// <summary>Why no replica that could be promoted would get the database's clients; null: one would.</summary>
    private static string? WhyAllHeld(DatabaseOutlook seen, ClusterState state)
    {
        var members = Topology.Of(state.Definition!).Slots[seen.Slot].Unit.Members;
        var links = members.Select(member => member.Resource).OfType<IpAddressDefinition>().Select(ip => ip.Link);
        string?[] reasons =
        [
            .. seen.FailoverCandidates.Select(node =>
                state.Nodes[node].Standby != StandbyKind.None ? $"{node} stands by"
                : Maintenance.Covers(state, node) ? $"{node} is in maintenance"
                : links.Any(state.Nodes[node].LostLinks.ContainsKey) ? $"{node} has no working link for the address"
                : null
            ),
        ];
        return reasons is [] || reasons.Contains(null) ? null : string.Join(", ", reasons);
    }
}

/// <summary>An unplanned loss of a primary.</summary>
/// <param name="From">The node that had the primary.</param>
/// <param name="To">The node that was promoted next, which may be the same; null if none has been yet.</param>
/// <param name="Why">The cause, as a clause.</param>
public sealed record FailoverLine(DateTimeOffset At, string From, string? To, string Why)
{
    internal static FailoverLine? Of(DatabaseState? database)
    {
        if (database?.Fault is not { } fault)
            return null;
        var next = database.Promotions.FirstOrDefault(promotion => promotion.At > fault.After);
        return new(fault.At, fault.Node.Value, next?.Node.Value, fault.Why);
    }
}

/// <summary>One copy of a database.</summary>
/// <param name="Copy">Name of the copy, which is also its <c>application_name</c>; null if its node has not reported
/// it.</param>
/// <param name="Role">What PostgreSQL does there; null if the node has not reported it.</param>
/// <param name="IsAwaited">True if the copy is in <c>synchronous_standby_names</c> of the primary.</param>
/// <param name="Position">Timeline and end of its WAL, as in <c>2:0/3000148</c>; empty if it is unknown.</param>
/// <param name="Behind">Bytes of WAL that it lacks; null if that is unknown, and for the primary.</param>
/// <param name="Unreplayed">Bytes of WAL that it has, but that queries do not see yet.</param>
/// <param name="DelayMs">How old the data are that queries see, in milliseconds; null if that is unknown, and for the
/// primary.</param>
/// <param name="Copied">Per cent of the data that it has received, while all of it is copied; otherwise null.</param>
/// <param name="Note">What keeps it from taking over, or what is wrong with it; empty if there is nothing.</param>
public sealed record CopyLine(
    string Node,
    string? Copy,
    ReplicaRole? Role,
    bool IsAwaited,
    string Position,
    long? Behind,
    long Unreplayed,
    long? DelayMs,
    int? Copied,
    string Note
)
{
    /// <summary>The settings that wait for a restart of its server, as a list for people; null if none does.</summary>
    public string? PendingRestart { get; init; }

    /// <summary>True if its server still runs a program that was replaced on the disk.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasReplacedProgram { get; init; }

    /// <summary>True if a pending setting is a limit that only a stop of the primary lowers.</summary>
    [JsonPropertyName("lowers")]
    public bool HasLowerLimit { get; init; }

    /// <summary>The settings whose values differ from those of the primary; null if none is known.</summary>
    public string? Differing { get; init; }

    /// <summary>True for a replica that takes over only if an operator chooses it.</summary>
    public bool IsRemote { get; init; }

    /// <summary>True for a replica at the primary's site, if the database has replicas at other sites. Commits wait for
    /// it only in their place.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsNeighbour { get; init; }

    /// <summary>The age of role and position in milliseconds if the node is silent; otherwise null.</summary>
    public double? SilentMs { get; init; }

    internal static CopyLine Of(DatabaseOutlook seen, NodeId node, ClusterState state)
    {
        var report = seen.View.Up.Contains(node) ? seen.View.Of(node) : null;
        return new CopyLine(
            node.Value,
            report?.Copy,
            // A node reports a server that drcm has not started as down.
            report is { WasUnmanaged: true, Role: ReplicaRole.Down }
                ? null
                : report?.Role,
            report is not null && seen.State?.List.Copies.Contains(report.Copy) == true,
            report is { End.Timeline: > 0 } ? report.End.ToString() : "",
            seen.BehindOf(node),
            report is null ? 0 : Math.Max(report.Unreplayed, report.RecoveryLeft),
            // A replica behind a broken link takes its data for current until its connection times out.
            report is null
            || seen.IsStalled(report)
                ? null
                : report.DelayMs,
            report?.Copied,
            NoteOn(seen, node, state)
        )
        {
            PendingRestart = report?.Settings?.Pending is [_, ..] pending ? pending : null,
            // The restart is refused until all nodes are upgraded, and an upgrade waits for the health.
            HasReplacedProgram = report?.HasReplacedProgram == true && state.Level >= FeatureLevel.Sixth,
            IsRemote = seen.IsRemote(node),
            IsNeighbour =
                seen.State is { } known && node != known.Last.Node && seen.IsNeighbour(node) && seen.HasOtherSite,
            HasLowerLimit = report?.Settings?.HasLowerLimit == true,
            Differing = report?.Settings?.Differing is [_, ..] differing ? differing : null,
        };
    }

    private static string NoteOn(DatabaseOutlook seen, NodeId node, ClusterState state)
    {
        if (DatabaseDoubts.RecoveryOf(seen, node) is { } recovery)
            return recovery;
        if (
            state.Nodes[node] is { Status: NodeStatus.Up } known
            && known.Unfit.TryGetValue(seen.Slot.Resource.ToString(), out var problem)
        )
            return problem.Why;
        if (node == seen.Primary)
            return seen.FaultOf(node) ?? "";
        var unlike = state.Nodes[node].Unfit.GetValueOrDefault(DatabaseRemarks.Settings(seen.Slot.Resource.Nickname));
        return seen.WhyNotSuccessor(node)
            ?? seen.FaultOf(node)
            ?? (seen.Awaited.Contains(node) ? "has not answered in the takeover" : null)
            ?? (unlike is null ? "" : $"differs from the primary: {unlike.Why}");
    }
}
