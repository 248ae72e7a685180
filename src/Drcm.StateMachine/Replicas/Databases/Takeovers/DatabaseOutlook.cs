using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>The health of a replicated database, for status, metrics and alerts: which node is the primary, which could
/// take over, and why the others could not.</summary>
/// <remarks>Messages call commits "rows". A copy is a node's data; it is stray if no promotion in the cluster log
/// explains its timeline. The list is <c>synchronous_standby_names</c>; <c>IsNobody</c> means that it is empty.
/// <c>State.Successors</c> are the copies that may replace the primary. A silent replica has stopped receiving WAL for
/// the takeover whose log index is its <c>Entry</c>.</remarks>
/// <param name="Nodes">The nodes of the database, in order of preference.</param>
/// <param name="IsDecidable">True if the other voters could still decide after the last primary's host has
/// failed.</param>
/// <param name="WhyNoPrimary">Why no node serves it although one should, with what would help; null: one does, or is
/// about to.</param>
public sealed record DatabaseOutlook(
    SlotId Slot,
    DatabaseState? State,
    DatabaseView View,
    ImmutableArray<NodeId> Nodes,
    bool IsDecidable,
    string? WhyNoPrimary
)
{
    /// <summary>The node that serves clients.</summary>
    public NodeId? Primary => State is { } state && View.Serving(state) is not null ? state.Last.Node : null;

    /// <summary>The replicas on all nodes but that of the last primary.</summary>
    public IEnumerable<ReportedReplica> Others => View.Copies.Where(c => c.Node != State?.Last.Node);

    /// <summary>The candidates for a failover now that loses no acknowledged commit.</summary>
    public IEnumerable<NodeId> FailoverCandidates => Nodes.Where(n => WhyNotSuccessor(n) is null);

    /// <summary>Nodes that are up, and have not said in the present takeover where their WAL ends.</summary>
    public IEnumerable<NodeId> Awaited =>
        State is { AwaitsPrimary: true, IsStopped: false } state
            ? Nodes
                .Where(n => View.Up.Contains(n) && !IsRemote(n))
                .Where(n => !(View.Of(n) is { IsSilent: true } report && report.Entry == state.TakeoverAt))
            : [];

    /// <summary>Why no node would take over if the primary's host failed now; null: one would, or there is no
    /// primary.</summary>
    public string? WhyNoSuccessor
    {
        get
        {
            if (Primary is not { } primary || FailoverCandidates.Any())
                return null;
            var others = Nodes.Where(n => n != primary).Select(n => $"{n} {WhyNotSuccessor(n)}").ToArray();
            return others.Length == 0 ? $"{primary} is its only node" : string.Join(", ", others);
        }
    }

    /// <summary>Why the primary acknowledges no commit, until a replica returns; null: it does, or is about
    /// to.</summary>
    public string? WhyCommitsWait
    {
        get
        {
            if (Primary is not { } primary || !View.IsAlways || State!.List.IsNobody)
                return null;
            NodeId[] others =
            [
                .. Nodes.Where(n => n != primary && !IsRemote(n) && !(View.NeedsOtherSite && IsNeighbour(n))),
            ];
            string[] faults =
            [
                .. from node in others let why = WhyNotConfirming(node) where why is not null select $"{node} {why}",
            ];
            NodeId[] confirming = [.. others.Where(node => WhyNotConfirming(node) is null)];
            // A list shorter than sync_copies stays until there are enough replicas, so commits may still complete.
            var confirmingInList = confirming.Count(node =>
                View.Of(node) is not { } report || State.List.Copies.Contains(report.Copy)
            );
            var isShortListSatisfied = State.List.IsShorterThan(View.Needed) && confirmingInList >= State.List.Needed;
            return confirming.Length >= View.Needed || isShortListSatisfied
                ? null
                : $"commits of {State.FullName} wait, because sync is {(View.NeedsOtherSite ? "sites" : "always")}: "
                    + (faults is [] ? "it is listed on too few nodes" : string.Join(", ", faults));
        }
    }

    /// <summary>Commits wait for fewer replicas than <c>sync=always</c> demands, because an earlier release has left
    /// that list.</summary>
    public bool IsListTooShort => Primary is not null && View.IsAlways && State!.List.IsShorterThan(View.Needed);

    /// <summary>The primary's site, if only that site may have the newest commits although the database has replicas
    /// elsewhere; otherwise null.</summary>
    public string? OnlySite =>
        Primary is { } primary
        && HasOtherSite
        && OtherSiteFirst.NeighboursIn(View, primary, State!.Successors) >= State.Successors.Needed
            ? View.Sites.Of(primary)
            : null;

    /// <summary>A setting lets commits of some clients end before a replica has them.</summary>
    public bool HasAsyncCommits => Primary is { } primary && View.Of(primary)!.HasAsyncCommits;

    /// <summary>The smallest replication lag in bytes, as of the last reports; null: there is no replica, or no
    /// primary.</summary>
    public long? SmallestLagBytes => Primary is null ? null : Others.Select(c => BehindOf(c.Node)).Min();

    /// <summary>The replication lag of a node in bytes; null: it is unknown.</summary>
    public long? BehindOf(NodeId node) =>
        State is { } state && node != state.Last.Node && View.Up.Contains(node) && !IsPrimaryOverdue
            ? View.Behind(state, node)
            : null;

    /// <summary>Why this node could not take over if the primary's host failed now, as in "n2 is down"; null: it
    /// could.</summary>
    public string? WhyNotSuccessor(NodeId node)
    {
        if (State is null)
            return "has nothing to take over yet";
        if (!View.Up.Contains(node))
            return "is down";
        if (node == State.Last.Node)
            return "is the last primary";
        if (View.Of(node) is not { } report)
            return "has not reported its copy yet";
        if (report.Copied is { } part)
            return $"still copies the data ({part} %)";
        if (report.LacksTablespace)
            return report.Inability;
        if (report.Role == ReplicaRole.Down)
            return $"does not run {Slot.Resource.Kind.Server()}";
        if (report.IsStray)
            return "has left the history of the database, and is replaced";
        if (report.IsHung)
            return "does not answer";
        if (IsStalled(report) && report.Receipt != StreamState.Lost)
            return $"confirms no WAL of {State.Last.Node}";
        if (report.IsUnable)
            return report.Inability;
        if (report.IgnoresSettings)
            return "has an error in its settings";
        if (IsRemote(node))
            return report.Receipt == StreamState.Lost ? NotStreamingClause : "is remote";
        if (!IsDecidable)
            return "would have no quorum";
        var answering = Others.Where(c => View.IsUp(c) && c.Report is { CannotAnswer: false, FailsToStart: false });
        // A neighbour takes over if it has as much WAL as the synchronous replicas, and otherwise one of those does.
        var isCandidate =
            State.Successors.Copies.Contains(report.Copy)
            || (
                IsNeighbour(node)
                && report.Receipt != StreamState.Lost
                && Nodes.Any(n => !IsNeighbour(n) && WhyNotSuccessor(n) is null)
            );
        if (isCandidate && Succession.CoversAllCommits(State, answering))
            return null;
        return report.Receipt == StreamState.Lost ? NotStreamingClause : "may lack the newest rows";
    }

    /// <summary>The node has a replica that only an operator lets take over.</summary>
    public bool IsRemote(NodeId node) => View.Remote.Contains(node) && node != State?.Last.Node;

    /// <summary>The fault that the newest reports show on a node, as in "n2 answers late", even if it could take over;
    /// null: none.</summary>
    public string? FaultOf(NodeId node)
    {
        if (Primary is not { } primary || !View.Up.Contains(node) || View.Of(node) is not { } report)
            return null;
        if (node == primary)
            return report.IsHung || report.IsLate ? "answers late, so clients may wait" : null;
        if (report is { Copied: not null } or { Role: ReplicaRole.Down } or { IsStray: true } or { IsUnable: true })
            return WhyNotSuccessor(node);
        if (report.IsLate)
            return "answers late";
        if (report.Receipt == StreamState.Lost)
            return $"does not receive from {primary}";
        if (IsStalled(report))
            return $"confirms no WAL of {primary}";
        return View.Of(primary)!.Late.Contains(report.Copy) ? $"confirms the WAL of {primary} late" : null;
    }

    /// <summary>A node outside of the last primary's site may confirm commits.</summary>
    internal bool HasOtherSite => Nodes.Any(node => !IsNeighbour(node) && !IsRemote(node));

    /// <summary>Whether the node is at the last primary's site.</summary>
    internal bool IsNeighbour(NodeId node) => View.Sites.AreTogether(node, State!.Last.Node);

    /// <summary>The last primary's report is old, so it may have written more since.</summary>
    private bool IsPrimaryOverdue => View.Copies.Any(copy => copy.Node == State?.Last.Node && copy.IsOverdue);

    private string NotStreamingClause => $"does not receive from {State!.Last.Node}";

    /// <summary>Whether the primary reports that this replica confirms no WAL.</summary>
    internal bool IsStalled(ReplicaReport report) =>
        State is not null && View.Serving(State)?.Stalled.Contains(report.Copy) == true;

    private string? WhyNotConfirming(NodeId node) =>
        !View.Up.Contains(node) || View.WithoutCopy.Contains(node) ? WhyNotSuccessor(node)
        : View.Of(node) is { } report && (report.Receipt == StreamState.Lost || IsStalled(report))
            ? WhyNotSuccessor(node) ?? NotStreamingClause
        : null;
}
