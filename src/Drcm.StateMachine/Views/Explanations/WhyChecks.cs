using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Explanations;

/// <summary>The checks of a slot on each node that may run it, one line for each check.</summary>
internal static class WhyChecks
{
    public static IEnumerable<string> Of(ClusterState state, Board board, SlotTopology topology)
    {
        NodeId[] up =
        [
            .. topology
                .Candidates.Select(board.Id)
                .Where(n => state.Nodes.GetValueOrDefault(n)?.Status == NodeStatus.Up),
        ];
        var bad = topology
            .Candidates.Where(c => up.Contains(board.Id(c)))
            .SelectMany(c => board.ChecksOf(c, topology).Select(b => (Node: board.Id(c), Check: b)))
            .ToArray();
        foreach (var check in topology.Unit.Checks.Select(CheckDefinition.NameOf))
        {
            var against = bad.Where(b => b.Check.Name == check).ToArray();
            var good = up.Except(against.Select(b => b.Node)).Select(n => n.Value).ToArray();
            string[] sides =
            [
                .. good.Length > 0 ? [$"good on {Words.List(good)}"] : Array.Empty<string>(),
                .. against.Select(b =>
                    b.Check.Why.Length == 0
                        ? $"not known yet on {b.Node}"
                        : $"bad on {b.Node} ({Secrets.Shown(b.Check.Why)})"
                ),
            ];
            if (sides.Length > 0)
                yield return $"{check}: {string.Join("; ", sides)}";
        }
    }
}
