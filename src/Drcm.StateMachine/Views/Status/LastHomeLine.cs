using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status;

/// <summary>A running slot that no other node could run now, although the configuration names backup nodes.</summary>
/// <param name="Why">A clause for each of the other nodes.</param>
public sealed record LastHomeLine(string Slot, string Node, ImmutableArray<string> Why)
{
    public static ImmutableArray<LastHomeLine> Of(ClusterState state)
    {
        if (state.Definition is null)
            return [];
        var board = new Board(state, LeaderView.Blind);
        return [.. state.Slots.Values.Select(slot => Of(state, board, slot)).OfType<LastHomeLine>()];
    }

    private static LastHomeLine? Of(ClusterState state, Board board, SlotState slot)
    {
        if (slot is not { IsRetired: false, Phase: SlotPhase.Started, Owner: { } owner })
            return null;
        if (board.SlotOf(slot.Id) is not { } topology)
            return null;
        var others = topology
            .Candidates.Where(c => board.Id(c) != owner && board.Defined(c) is { IsActive: true, IsWitness: false })
            .ToArray();

        // Whether another node may become the primary of a database is a question of its data. A role is up to
        // the program that elects it.
        var hasBackup = others.Any(c =>
            board.Why(c, topology, slot) is null or { Code: Fitness.NotPrimary or Fitness.WithoutRole }
        );
        if (hasBackup || others.Length == 0)
            return null;
        var why = others.Select(c => board.Why(c, topology, slot)!.Clause("it"));
        return new(slot.Id.ToString(), owner.Value, [.. why]);
    }
}
