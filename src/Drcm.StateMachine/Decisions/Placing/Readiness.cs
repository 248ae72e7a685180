using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Starts that are known to fail, because a node has found that it lacks a unit, a program or a mount point.
/// Nothing that runs is given up for such a node without an operator's word. What runs nowhere tries it last.</summary>
internal static class Readiness
{
    /// <returns>The finding about the first member that would not start; null: there is none.</returns>
    public static UnfitNode? Lack(ClusterState state, NodeId node, Unit unit) =>
        state.Nodes.GetValueOrDefault(node) is { Unfit.IsEmpty: false }
            ? unit.Members.Select(member => Lack(state, node, member.Id.Resource)).FirstOrDefault(l => l is not null)
            : null;

    public static UnfitNode? Lack(ClusterState state, NodeId node, ResourceId resource) =>
        state.Nodes.GetValueOrDefault(node)?.Unfit.GetValueOrDefault($"{resource}") is { } known
        && UnfitNode.IsOfReadiness($"{resource}")
            ? new(node, $"{resource}", known, [])
            : null;

    /// <param name="command">The command as an operator types it.</param>
    public static IEnumerable<MoveRisks> RisksOfMove(ClusterState state, Unit unit, NodeId target, string command) =>
        Lack(state, target, unit) is { } lack
            ?
            [
                new MoveRisks(null, [lack.Finding])
                {
                    Unforced = new(RefusalCode.CannotRun, $"{lack.Problem}. To try all the same: {command} --force"),
                },
            ]
            : [];
}
