using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Databases;

/// <summary>What an operator has to know before a command moves the primary of a database. A gap in the WAL archive cannot be repaired, so the
/// operator has to accept it.</summary>
/// <param name="Behind">The database whose archive may get a gap; null: there is none.</param>
/// <param name="Unlike">A clause for each database that clients would find changed on the target, and for each
/// whose replication slots stay behind.</param>
internal sealed record MoveRisks(DatabaseState? Behind, ImmutableArray<string> Unlike)
{
    /// <param name="target">Null: no node can take the unit yet.</param>
    public static MoveRisks Of(ClusterState state, Board board, Unit unit, NodeId? target) => new(
        board.Primaries.WithArchiveBehind(unit, target),
        [
            .. from database in board.Primaries.ToMove(unit, target)
               let what = DatabaseRemarks.Settings(database.Name)
               let known = target is { } node ? state.Nodes.GetValueOrDefault(node)?.Unfit.GetValueOrDefault(what) : null
               where known is not null
               select UnfitNode.ProblemOf($"{target}", what, known.Why),
            .. from database in board.Primaries.ToMove(unit, target)
               let slots = board.Primaries.ReportOf(database.Last.Node, database.Name)?.SiteSlots
               where !string.IsNullOrEmpty(slots)
               select $"replication slots of {database.FullName} stay on {database.Last.Node}: {slots}. "
                   + "Create them on the next primary for their consumers, and drop the old ones, which keep WAL",
        ]);

    /// <summary>For each unit that leaves the node when it stands by.</summary>
    public static ImmutableArray<MoveRisks> OfStandby(ClusterState state, LeaderView view, NodeId node)
    {
        if (state.Databases.IsEmpty) return [];
        var placement = Placement.Of(state, view);
        return
        [
            .. from slot in Topology.Of(state.Definition!).Databases.DistinctBy(s => s.Unit.Databases[0])
               where slot.Candidates.Length > 1 && !Maintenance.Covers(state, slot.Id)
                   && state.Databases.GetValueOrDefault(slot.Unit.Databases[0].Nickname)?.PrimaryNode == node
               select Of(state, placement.Board, slot.Unit, placement.Refuge(new Running(slot.Unit, slot.Unit.Members, node))),
        ];
    }

    /// <summary>Null: the command may go ahead.</summary>
    public Refusal? Refused(bool acceptsGap) => Behind is null || acceptsGap ? null : new(
        RefusalCode.NotYet,
        $"{Gap(Behind)}. Make the archive work (PostgreSQL's log on {Behind.Last.Node} has its errors), "
        + DatabaseRemarks.AcceptGap);

    /// <summary>Adds the warnings to the answer of a command that is carried out.</summary>
    public void Warn(Plan plan)
    {
        if (Behind is not null) plan.Note($"warning: {Gap(Behind)}; take a new backup afterwards");
        foreach (var clause in Unlike) plan.Note($"warning: {clause}");
    }

    private static string Gap(DatabaseState database) =>
        $"a move of {database.FullName} may leave a gap in its WAL archive, because over half of wal_keep_size waits for the archive on {database.Last.Node}";
}
