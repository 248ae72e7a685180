using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Alerts;

/// <summary>Warns in advance of running slots that no other node could run now, although the configuration names backup nodes. There is one incident for
/// each owner of such slots.</summary>
internal static class LastHomes
{
    public static IEnumerable<Incident> Of(ClusterState state)
    {
        var board = new Board(state, LeaderView.Blind);
        var alone = new SortedDictionary<NodeId, List<(SlotId Slot, string Why, DateTimeOffset Since)>>();
        foreach (var slot in state.Slots.Values)
        {
            if (slot.IsRetired || slot.Phase != SlotPhase.Started || board.SlotOf(slot.Id) is not { } topology) continue;
            var others = topology.Candidates.Where(c => board.Id(c) != slot.Owner && board.Defined(c) is { IsActive: true, IsWitness: false }).ToArray();
            // Whether another node may become the primary of a database is a question of its data (IncidentKind.NoStandby).
            if (others.Length == 0 || others.Any(c => board.Why(c, topology, slot) is null or { Code: Fitness.NotPrimary })) continue;
            if (!alone.TryGetValue(slot.Owner!.Value, out var list)) alone.Add(slot.Owner.Value, list = []);
            list.Add((
                slot.Id, string.Join(", ", others.Select(c => board.Why(c, topology, slot)!.Clause("it"))),
                others.Max(c => state.Nodes.GetValueOrDefault(board.Id(c))?.Since ?? default)));
        }
        foreach (var (owner, slots) in alone)
        {
            var what = Incidents.List(slots.Select(s => s.Slot.Resource.ToString()));
            yield return new Incident(
                IncidentKind.NoBackup, owner.Value, slots.Max(s => s.Since), $"if {owner} fails as well, {what} {(slots.Count == 1 ? "has" : "have")} no node left",
                $"Only {owner} can run {what} now: {Incidents.List(slots.Select(s => s.Why))}.",
                [owner.Value, .. slots.SelectMany(s => Incidents.NamesOf(state, s.Slot)).Distinct(StringComparer.Ordinal)]);
        }
    }
}
