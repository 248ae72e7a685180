using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Databases;

/// <summary>The risks of moving the primary of a database. A gap in the WAL archive cannot be repaired, so the operator
/// has to accept it.</summary>
internal static class DatabaseRisks
{
    /// <param name="target">Null: no node can take the unit yet.</param>
    public static MoveRisks Of(ClusterState state, Primaries primaries, Unit unit, NodeId? target)
    {
        if (target is { } node && primaries.RefusingReplicas(unit, node) is { } alone)
            return new MoveRisks(null, []) { Impossible = WithoutReplicas(state, alone, node) };
        var moving = primaries.ToMove(unit, target).ToArray();
        ImmutableArray<string> changes = [.. OtherSettings(state, moving, target), .. SlotsLeft(primaries, moving)];
        if (primaries.WithArchiveBehind(unit, target) is not { } behind)
            return new MoveRisks(null, changes);
        var gap =
            $"a move of {behind.FullName} may leave a gap in its WAL archive, because over half of "
            + $"wal_keep_size waits for the archive on {behind.Last.Node}";
        var remedy =
            $"Make the archive work ({behind.Server}'s log on {behind.Last.Node} has its errors), "
            + "and repeat the command. Or add --accept-gap to drcm resource move or drcm node standby, "
            + "and take a new backup afterwards";
        return new MoveRisks(
            new Refusal(RefusalCode.NotYet, $"{gap}. {remedy}"),
            [$"{gap}; take a new backup afterwards", .. changes]
        );
    }

    /// <summary>Adds to the refusal of a standby why the other nodes are no target. A node that replicas cannot reach
    /// is the target only if no other one is ready.</summary>
    public static MoveRisks WithOthers(MoveRisks risks, Placement placement, SlotTopology slot, NodeId owner)
    {
        if (risks.Impossible is not { } refusal)
            return risks;
        var others =
            from candidate in slot.Candidates
            let node = placement.Board.Id(candidate)
            where node != owner && !placement.IsReady(slot.Unit, node)
            let obstacle = placement.Board.WhyAny(candidate, slot, placement.State.Slots[slot.Id])
            where obstacle?.Code != Fitness.Standby
            select obstacle?.Clause(slot.Id) ?? $"{node} is not reachable";
        var sentence = string.Join("; ", others.Prepend(refusal.Sentence));
        return risks with { Impossible = refusal with { Sentence = sentence } };
    }

    /// <summary>The refusal of a target that would be a primary without replicas, and so without a way back.</summary>
    private static Refusal WithoutReplicas(ClusterState state, DatabaseState database, NodeId target)
    {
        var unfit = state.Nodes[target].Unfit;
        string[] subjects = [DatabaseRemarks.Settings(database.Name), database.FullName];
        var known = subjects.Where(unfit.ContainsKey).Select(what => unfit[what].Why);
        var why = string.Join("; ", known.DefaultIfEmpty("correct its TLS or its listen addresses"));
        return new(RefusalCode.CannotRun, $"{database.FullName} would have no replica after a move to {target}: {why}");
    }

    /// <summary>A clause for each database that clients would find changed on the target.</summary>
    private static IEnumerable<string> OtherSettings(ClusterState state, DatabaseState[] moving, NodeId? target) =>
        from database in moving
        let what = DatabaseRemarks.Settings(database.Name)
        let known = target is { } node ? state.Nodes.GetValueOrDefault(node)?.Unfit.GetValueOrDefault(what) : null
        where known is not null
        select UnfitNode.ProblemOf($"{target}", what, known.Why);

    private static IEnumerable<string> SlotsLeft(Primaries primaries, DatabaseState[] moving) =>
        from database in moving
        let slots = primaries.ReportOf(database.Last.Node, database.Name)?.UserSlots
        where !string.IsNullOrEmpty(slots)
        select $"replication slots of {database.FullName} stay on {database.Last.Node}: {slots}. "
            + "Create them on the next primary for their consumers, and drop the old ones, which keep WAL";
}
