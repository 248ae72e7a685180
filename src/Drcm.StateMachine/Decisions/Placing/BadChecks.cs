using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>The checks that are not good on each node: from the newest reports, or from the log for nodes without a
/// report.</summary>
internal sealed class BadChecks
{
    private readonly Topology _topology;
    private readonly ImmutableSortedDictionary<string, CheckDefinition> _checks;
    private readonly SortedDictionary<(NodeId Node, string Check), string> _bad = [];
    private readonly HashSet<NodeId> _behind = [];
    private readonly HashSet<NodeId> _unheard = [];
    private readonly ImmutableSortedDictionary<NodeId, NodeState> _nodes;

    public BadChecks(ClusterState state, LeaderView view)
    {
        _topology = Topology.Of(state.Definition!);
        (_checks, _nodes) = (_topology.Checks, state.Nodes);
        if (_checks.IsEmpty)
            return;
        foreach (var node in state.Nodes.Values)
        {
            var heard = CurrentReports.Of(view, node);
            if (heard?.Report.Applied < state.ConfiguredAt)
                _behind.Add(node.Id);
            if (heard is null && !view.Reports.IsEmpty)
                _unheard.Add(node.Id);
            var known = heard is not null
                ? heard.Report.Unfit.Select(u => (u.What, u.Why))
                : node.Unfit.Select(u => (What: u.Key, u.Value.Why));
            foreach (var (what, why) in known)
            {
                if (CheckDefinition.NicknameIn(what) is { } nickname && _checks.ContainsKey(nickname))
                    _bad[(node.Id, nickname)] = why;
            }
        }
    }

    public bool AreNone => _bad.Count == 0;

    /// <summary>The node has not read the newest configuration, so it may not know a check.</summary>
    public bool IsBehind(NodeId node) => _behind.Contains(node);

    /// <summary>The weight of the unit's checks that speak against one node, if it is compared with another.</summary>
    /// <param name="hasIt">The unit is on the node. It leaves only for a check that was seen to be bad, with the row
    /// that is in force.</param>
    public int WeightOn(NodeId node, NodeId other, Unit unit, bool hasIt)
    {
        if (hasIt && IsBehind(node))
            return 0;
        var isOtherBad = unit.Checks.Any(check => _bad.GetValueOrDefault((other, check)) is { Length: > 0 });
        var weight = 0;
        foreach (var check in unit.Checks)
        {
            if (!_bad.TryGetValue((node, check), out var why))
                continue;
            if (why.Length > 0 || (!hasIt && Doubts(check)))
                weight += _checks[check].Weight;
        }
        return weight;

        // One bad look at something else must not keep a resource on a node where it is known not to work.
        bool Doubts(string check) =>
            !isOtherBad
            || _bad.ContainsKey((other, check))
            || _nodes[node].Unfit.ContainsKey(CheckDefinition.NameOf(check));
    }

    /// <summary>The role that the slot follows; null: none. The log does not know which results are still unknown, so a
    /// node counts only with a report about the configuration in force.</summary>
    public Role? RoleOf(SlotTopology slot)
    {
        if (_topology.RolesOf(slot.Unit) is not [_, ..] roles)
            return null;
        var known = slot
            .Candidates.Select(place => _topology.Definition.Nodes[place].Id)
            .Where(node => _nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up)
            .Where(node => !_behind.Contains(node) && !_unheard.Contains(node))
            .ToArray();
        return new Role(
            Words.List([.. roles.Select(CheckDefinition.NameOf)]),
            [.. known.Where(node => !roles.Any(role => _bad.ContainsKey((node, role))))],
            [.. known.Where(node => roles.Any(role => _bad.GetValueOrDefault((node, role)) is { Length: > 0 }))]
        );
    }

    /// <summary>Whether all checks of the unit are good on the node.</summary>
    public bool AreGood(NodeId node, Unit unit) => !unit.Checks.Any(check => _bad.ContainsKey((node, check)));

    /// <summary>The checks of the unit that are not good on the node, each with its reason.</summary>
    public ImmutableArray<BadCheck> On(NodeId node, Unit unit) =>
        [
            .. unit
                .Checks.Where(c => _bad.ContainsKey((node, c)))
                .Select(c => new BadCheck(CheckDefinition.NameOf(c), _bad[(node, c)])),
        ];
}

/// <param name="Name">As <c>check:haproxy</c>.</param>
/// <param name="Why">A clause; empty: the node has not looked yet.</param>
internal readonly record struct BadCheck(string Name, string Why)
{
    public string On(NodeId node) =>
        Why.Length == 0 ? $"{node} does not know yet whether {Name} is good" : $"{Name} is bad on {node}: {Why}";
}
