using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Directories;

/// <summary>Keeps resources from starting on an old copy of their directories while a newer one is within reach. What
/// runs together with the resource of a row has the same limits, so that no part starts beside the old copy.</summary>
internal sealed class OldCopies(ClusterState state, LeaderView view) : ReplicaRules
{
    /// <summary>The rows and lists whose copies the log knows.</summary>
    public ImmutableArray<(ReplicatedFiles Row, DirectoryState Known)> All { get; } =
    [
        .. from files in ReplicatedFiles.All(state)
        where state.Directories.ContainsKey(files.Name)
        select (files, state.Directories[files.Name]),
    ];

    public static string Moving(string slot, string node) =>
        $"drcm resource move {ShellWords.Quoted(slot)} {ShellWords.Quoted(node)}";

    public static string Accepting(string slot, string node) => $"{Moving(slot, node)} --accept-loss";

    public static string Futile(string row, string node) =>
        $"the last push of {row} to {node} has failed in two moves, so nothing fails back";

    public static string Diverged(string row, string node, string writer) =>
        $"{node} has changes in {row} that {writer} lacks, and lacks what {writer} has written since";

    public override ReplicaObstacle? WhyStale(NodeId node, SlotTopology topology, SlotState slot)
    {
        var unit = topology.Unit;
        if (unit.Members.Any(member => state.Slots.GetValueOrDefault(member.Id)?.IsPlacedOn(node) == true))
            return null;
        foreach (var (row, known) in Of(unit, node))
        {
            var copy = known.On(node);
            var isWanted = Companions.Wanted(state, unit) == node;
            if (known.IsCompleteOn(node) || (copy.IsAccepted && isWanted))
                continue;
            // That cancels the move. The last owner then comes first, if it can run the resource.
            if (copy.HasMissedLastPush && (isWanted || MayGoBack(known, unit)))
                return Obstacle($"the last push of {row.Name} to {node} has failed", $"{node} has a complete copy");
            if (copy.IsOld && NewerThan(node, known, unit) is { } newer)
            {
                var lag =
                    copy.Claim == CopyClaim.Held
                        ? Lack(known, node)
                        : $"{node} has an older copy of {row.Name} than {newer}";
                return Obstacle(lag, $"{node} has a complete copy");
            }
            if (WaitLeft(row, known, node) > TimeSpan.Zero)
            {
                var wait = $"{node} waits up to {Words.Seconds(row.Wait)} after its start for {known.Writer}";
                return Obstacle($"{wait} and its newer copy of {row.Name}", "that time is over");
            }
        }
        return null;

        ReplicaObstacle Obstacle(string clause, string remedy) =>
            new(clause, $"{remedy}, or {Accepting($"{slot.Id}", node.Value)}") { IsAcceptable = true };
    }

    public override CopyLag? LagOf(Unit unit, NodeId node)
    {
        var lags = (
            from pair in Of(unit, node)
            where pair.Known.On(node).IsBehind || !AwaitsLastPush(pair.Row)
            let newer = pair.Known.Copies.Keys.Count(other => IsNewer(pair.Known, other, node))
            where newer > 0
            select new CopyLag(newer, $"{node} has an older copy of {pair.Row.Name}", Lack(pair.Known, node))
        ).ToList();
        return lags is [var first, ..]
            ? new(lags.Sum(lag => lag.Newer), first.Clause, string.Join("; ", lags.Select(lag => lag.Lack)))
            : null;
    }

    /// <summary>All slots that one node runs for another fail back together, after the home node has received every
    /// change.</summary>
    public override FailbackVerdict? HoldsFailback(Running running)
    {
        var (home, owner) = (running.Home, running.Owner);
        var beside = All.Where(pair => pair.Row.Slot.Id.Home == home && pair.Row.Slot.Owner == owner).ToList();
        if (beside.Find(pair => pair.Known.On(home).IsFailbackFutile).Row is { } failed)
        {
            var (why, command) = (Futile(failed.Name, home.Value), Moving(running.Names[0], home.Value));
            return new(Cause: null, Awaited: $"you run {command}: {why}")
            {
                Explanation = $"{why}; {command} tries again",
            };
        }
        if (Awaited(running) is { } first)
        {
            return new(Cause: null, Awaited: $"{first} runs on {home}")
            {
                Explanation = $"it goes home after {first}, which stays if its last push fails",
            };
        }
        var lists = beside
            .Where(pair => pair.Row.Pair is not null && pair.Known.On(home).IsBehind)
            .Select(l => l.Row.Name);
        if (
            running.Slots.SelectMany(slot => Missing(state.Slots[slot.Id])).Concat(lists).FirstOrDefault()
            is not { } name
        )
            return null;
        var look = ReplicatedFiles.ListOf(name) is null ? "drcm sync status" : "journalctl -t drcm-sync";
        return new FailbackVerdict(Cause: null, Awaited: $"{home} has a complete copy of {name}")
        {
            Explanation =
                $"{home} can take it home again when it has a complete copy of {name}: " + $"{look} on {owner}",
        };
    }

    /// <summary>The owner may have files that the log does not know of, and pushes them only after its start.</summary>
    public override bool MovesOnlyAfterStart(Running running) =>
        All.Any(pair =>
            pair.Row.Slot is { Phase: SlotPhase.Assigned } slot
            && slot.Owner == running.Owner
            && pair.Row.Members.Contains(running.Slots[0].Id)
            && !pair.Row.HasFailedOn(running.Owner, state)
        );

    /// <summary>A failed last push cancels the standby, and a service that has gone home would not come back.</summary>
    public override SlotId? LeavesFirst(Running running) =>
        state.Nodes[running.Owner].Standby == StandbyKind.Operator
        && running.Owner != running.Home
        && running.Slots.All(own => !own.Resource.IsExclusive)
            ? All.Where(pair => !pair.Row.Members.Contains(running.Slots[0].Id))
                .Select(pair => pair.Row.Slot)
                .FirstOrDefault(slot => slot.Id.Home == running.Home && slot.Owner == running.Owner)
                ?.Id
            : null;

    public override IEnumerable<MoveRisks> RisksOfMove(Unit unit, NodeId? target) =>
        from pair in target is { } node ? Of(unit, node) : []
        where !pair.Known.IsCompleteOn(target!.Value)
        where pair.Known.On(target!.Value).IsBehind || WaitLeft(pair.Row, pair.Known, target.Value) > TimeSpan.Zero
        let lack = Lack(pair.Known, target!.Value)
        let remedy = pair.Known.On(target!.Value).Claim == CopyClaim.Held
            ? $"Add --accept-loss to serve the files of {target}, and to set the others aside"
            : $"{ReplicatedFiles.Pushing(pair.Row.Name)} on {pair.Known.Writer} says why. Repeat the command after a "
                + "complete push, or add --accept-loss to serve the old files"
        select new MoveRisks(null, [lack]) { Loss = new(RefusalCode.NotYet, $"{lack}. {remedy}") };

    public override IEnumerable<MoveRisks> RisksOfStandby(Placement placement, NodeId node) =>
        from slot in All.Select(pair => pair.Row.Slot).Distinct()
        where slot.IsPlacedOn(node) && !Maintenance.Covers(state, slot.Id)
        let topology = placement.Board.SlotOf(slot.Id)!
        from risks in RisksOfMove(topology.Unit, placement.Refuge(Running.With(state, topology, slot)))
        select risks;

    /// <summary>How much longer a node that was off waits for the last owner, which is away. After everything was
    /// off, that one probably boots too.</summary>
    public TimeSpan WaitLeft(ReplicatedFiles row, DirectoryState known, NodeId node) =>
        known.On(node).HasBooted
        && !HasOutlived(known, node)
        && known.IsCompleteOn(known.Writer)
        && state.Nodes.GetValueOrDefault(known.Writer) is { IsOff: true }
            ? row.Wait - view.UpFor.GetValueOrDefault(node)
            : TimeSpan.Zero;

    /// <summary>The slot of a row or list that has to be at home first. Clients need a service that is not exclusive
    /// wherever their address is. Any other slot of a list would leave without a last push while that one starts.
    /// </summary>
    private SlotId? Awaited(Running running) =>
        (
            from pair in All
            let slot = pair.Row.Slot
            where slot.Id.Home == running.Home && pair.Known.Writer == running.Owner && slot.Stop is null
            where
                pair.Row.Members.Contains(running.Slots[0].Id)
                    ? slot.Phase == SlotPhase.Assigned && !running.Slots.Any(own => own.Id == slot.Id)
                    : running.Slots.All(own => !own.Resource.IsExclusive) && !slot.IsPlacedOn(running.Home)
            select (SlotId?)slot.Id
        ).FirstOrDefault();

    /// <summary>Whether the last owner still served after the node's boot, so that this is an ordinary failover. One of
    /// two nodes forgets the other's reports when it continues alone.</summary>
    private bool HasOutlived(DirectoryState known, NodeId node) =>
        state.Pair is { IsSolo: true }
            ? view.HasWatched
            : view.Reports.GetValueOrDefault(known.Writer)?.Report is { } report
                && report.Applied >= state.Nodes[node].StartedAt
                && report.Slots.Any(slot => slot.Token == known.Token && slot.Phase == RunPhase.Started)
                && report.Incarnation == state.Nodes[known.Writer].Incarnation
                && !known.On(known.Writer).HasBooted;

    /// <summary>A database has moved before the last push of a planned move, so no other node could come first. It has
    /// to move again, to a node with all files.</summary>
    private bool MayGoBack(DirectoryState known, Unit unit) =>
        !unit.Databases.IsEmpty
        && PlannedMoves.Open(state, unit) is not null
        && known.Copies.Keys.Any(node =>
            known.IsCompleteOn(node)
            && state.Nodes.GetValueOrDefault(node) is { Status: NodeStatus.Up, Standby: StandbyKind.None }
        );

    /// <summary>Other members of the unit may be free already. They must not go back to the owner meanwhile.</summary>
    private static bool AwaitsLastPush(ReplicatedFiles row) => row.Slot.Phase == SlotPhase.Revoked;

    /// <summary>What the node says about its copy; null: nothing.</summary>
    public CopyReport? ReportOf(DirectoryState known, NodeId node) =>
        view.Reports.GetValueOrDefault(node)?.Report.Copies.FirstOrDefault(copy => copy.Name == known.Name);

    /// <summary>The log cannot tell two copies apart that both get pushes. Their nodes can.</summary>
    private bool IsNewer(DirectoryState known, NodeId other, NodeId node) =>
        known.On(other).IsNewerThan(known.On(node))
        || (
            !known.On(node).IsNewerThan(known.On(other))
            && !known.On(node).HasAll
            && (ReportOf(known, other), ReportOf(known, node)) is ({ } theirs, { } own)
            && theirs.Token == own.Token
            && theirs.ChangedAt > own.ChangedAt
        );

    /// <summary>A clause about all that the log knows.</summary>
    private string Lack(DirectoryState known, NodeId node)
    {
        var copy = known.On(node);
        if (copy.Claim == CopyClaim.Held)
            return Diverged(known.Name, node.Value, known.Writer.Value);
        var lack =
            copy.Token == LogIndex.None ? $"{node} has no complete copy of {known.Name}"
            : ReportOf(known, node) is { } own && own.Token >= copy.Token
                ? $"{node} lacks the changes in {known.Name} since {WishEnd.TimeOf(own.Through)}"
                    + (own.IsInterrupted ? " (a later push was interrupted)" : "")
            : copy.IsBehind ? $"{node} has missed the pushes of {known.Name} since {WishEnd.TimeOf(copy.BehindSince)}"
            : $"{node} lacks the changes in {known.Name} since the last push";
        return known.IsCompleteOn(known.Writer) ? $"{lack}, and {known.Writer} has the newest files" : lack;
    }

    /// <summary>A node that is up with a newer copy. One that an operator takes out of service does not count,
    /// nor one with an old copy of another row, or each could keep the other from starting.</summary>
    private NodeId? NewerThan(NodeId node, DirectoryState known, Unit unit) =>
        known
            .Copies.Where(other => other.Value.IsNewerThan(known.On(node)))
            .Where(other =>
                (!other.Value.IsBehind && !Of(unit, other.Key).Any(pair => pair.Known.On(other.Key).IsOld))
                || IsBetterPrimary(unit, other.Key, node)
            )
            .Where(other =>
                state.Nodes.GetValueOrDefault(other.Key)
                    is { Status: NodeStatus.Up, Standby: StandbyKind.None or StandbyKind.Trouble }
            )
            .Select(other => (NodeId?)other.Key)
            .FirstOrDefault();

    /// <summary>Placement prefers the newer of two old copies, but a database chooses its node by its own rows. It then
    /// has to switch over before the rest of its unit starts.</summary>
    private bool IsBetterPrimary(Unit unit, NodeId other, NodeId node) =>
        unit.Members.Any(member => member.Resource is DatabaseDefinition row && !row.RemoteNodes.Contains(other))
        && (LagOf(unit, other)?.Newer ?? 0) < LagOf(unit, node)?.Newer;

    private IEnumerable<(ReplicatedFiles Row, DirectoryState Known)> Of(Unit unit, NodeId node) =>
        All.Where(pair => pair.Row.IsFor(node) && pair.Row.Members.Contains(unit.Members[0].Id));

    /// <summary>Rows whose complete copy the slot's home node has not received since it came up.</summary>
    private IEnumerable<string> Missing(SlotState slot) =>
        state.Nodes.GetValueOrDefault(slot.Id.Home) is not { } home
            ? []
            : from row in state.Definition!.Replications
            let followed = state.Slots.GetValueOrDefault(new SlotId(row.Follows, home.Id))
            where followed is not null && followed.Owner == slot.Owner
            where followed.HomeCopies.GetValueOrDefault(row.Name) <= home.Epoch
            select row.Name;
}
