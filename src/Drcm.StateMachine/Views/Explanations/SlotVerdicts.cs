using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Views.Explanations;

/// <summary>The part of <c>drcm why</c> that says for each node why it has a slot, could take it, or cannot.</summary>
internal sealed class SlotVerdicts(
    ClusterState state,
    WhyFacts facts,
    Board board,
    SlotTopology topology,
    SlotState slot
)
{
    /// <summary>The node that an operator wants for the slot or for one that runs together with it.</summary>
    private readonly NodeId? _wanted = Companions.Wanted(state, topology.Unit);

    public IEnumerable<Verdict> All()
    {
        for (var place = 0; place < topology.Candidates.Length; place++)
        {
            var (rule, sentence) = Judge(topology.Candidates[place], place);
            yield return new Verdict(
                board.Id(topology.Candidates[place]).Value,
                place == 0 ? "home" : "backup",
                rule,
                sentence
            );
        }
        if (slot.Owner is { } owner && board.CandidateOf(topology, owner) < 0)
            yield return new Verdict(
                owner.Value,
                "",
                "owner",
                $"{owner} has it from a former configuration, which listed it"
            );
        foreach (var node in state.Definition!.Nodes)
        {
            if (node.Id == slot.Owner || board.CandidateOf(topology, node.Id) >= 0)
                continue;
            yield return node.IsWitness
                ? new Verdict(node.Id.Value, "", "witness", $"{node.Id} is a witness: it runs no resources")
                : new Verdict(
                    node.Id.Value,
                    "",
                    "not_listed",
                    $"{node.Id} is neither its home nor one of its backups in cm.cfg"
                );
        }
    }

    private (string Rule, string Sentence) Judge(int candidate, int place)
    {
        var node = board.Id(candidate);
        if (node == slot.Owner && slot.Phase is not (SlotPhase.Unknown or SlotPhase.Releasing))
            return ("owner", OfOwner(candidate, node));
        if (board.WhyAny(candidate, topology, slot) is { } obstacle)
            return (obstacle.Rule, obstacle.Clause(slot.Id));
        if (node == slot.Owner)
            return ("owner", $"{node} may still run it");
        if (Readiness.Lack(state, node, topology.Unit) is { } lack)
            return ("unfit", lack.Finding);
        if (Maintenance.Covers(state, slot.Id))
            return ("maintenance", $"{node} could take it; in maintenance nothing moves");
        return slot.Phase switch
        {
            _ when KeptSlots.IsLeft(state, slot) => (
                "unknown",
                $"{node} may not take it while {slot.Owner} runs it without drcm"
            ),
            SlotPhase.Unknown => (
                "unknown",
                $"{node} may not take it before it is certain that {slot.Owner} does not run it"
            ),
            SlotPhase.Releasing => (
                "releasing",
                $"{node} may not take it before the release time of {slot.Owner} is over"
            ),
            _ when Stops.By(state, slot.Id) is { Stop.RestartOn: null } stopped => (
                "requested",
                $"{node} could take it; {Stopped(stopped)}"
            ),
            SlotPhase.Free => ("free", $"{node} could take it"),
            SlotPhase.Revoked => ("stopping", $"{node} may take it when {slot.Owner} has stopped it"),
            _ when _wanted == node => ("requested", WhyNotYet(candidate, $"an operator wants it on {node}")),
            _ when _wanted is { } target => ("requested", $"{node} could take it; an operator wants it on {target}"),
            _ when place == 0 => Failback(candidate, node),
            _ => Order(node, place),
        };
    }

    private string Stopped(SlotState stopped) =>
        stopped.StopNote is { IsOfCluster: true } ? "the cluster is stopped"
        : stopped.Id == slot.Id ? "an operator wants it stopped"
        : $"an operator wants {stopped.Id} stopped, which starts before it";

    private string OfOwner(int candidate, NodeId node)
    {
        var has = slot.Phase switch
        {
            SlotPhase.Assigned => $"{node} is to start it",
            SlotPhase.Revoked => $"{node} is to stop it",
            _ => $"{node} has it",
        };
        return board.Why(candidate, topology, slot) is { } obstacle
            ? $"{has}, although {obstacle.Clause(slot.Id)}"
            : has;
    }

    private (string Rule, string Sentence) Failback(int candidate, NodeId home) =>
        FailbackVerdict.Of(state, board, topology, slot) switch
        {
            { Check: { } check } => ("check", $"{home} could take it; it stays until {check} is good on {home}"),
            { Unsteady: { } check } => (
                "check",
                $"{home} could take it; {check} has failed there again and again, so failback waits until "
                    + "it has stayed good"
            ),
            { IsHomeUnstable: true } => (
                "failback",
                $"{home} could take it; {home} {Deaths.Often}, so failback waits until it {Deaths.Quiet}"
            ),
            { Policy.Kind: FailbackKind.Manual } => (
                "failback",
                $"{home} could take it; failback is manual: an operator brings it home"
            ),
            { Policy: { } policy } => (
                "failback",
                $"{home} could take it; it fails back when {home} has been up for {Words.Seconds(policy.Delay)}"
            ),
            { Apart: { } other } => ("apart", $"{home} could take it; it stays apart from {other}, which is there"),
            { Explanation: { } sentence } => ("failback", sentence),
            { Awaited: { } awaited } => ("failback", $"{home} could take it; failback waits until {awaited}"),
            _ => ("failback", WhyNotYet(candidate, $"{home} can take it home again, and it fails back at once")),
        };

    /// <summary>Adds that the node is not reachable at this moment, because a running slot moves only to a reachable
    /// node.</summary>
    private string WhyNotYet(int candidate, string what) =>
        facts.View is null || board.CanTakeAll(candidate, topology.Unit, isReady: true) ? what
        : board.DiskOf(board.Id(candidate)) >= DiskPace.Stalled ? $"{what} when its disk answers again"
        : $"{what} when it is reachable: it is not at this moment";

    private (string Rule, string Sentence) Order(NodeId node, int place)
    {
        var owner = slot.Owner is { } id ? board.CandidateOf(topology, id) : -1;
        var ownersPlace = owner < 0 ? -1 : topology.Candidates.IndexOf(owner);
        return ownersPlace > place
            ? (
                "runs",
                $"{node} comes before {slot.Owner} in the list, but a resource that runs on a backup does "
                    + "not move for that"
            )
            : ("order", $"{node} could take it; {slot.Owner} comes before it in the list");
    }
}
