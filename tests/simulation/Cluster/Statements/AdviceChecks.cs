using System.Text.RegularExpressions;
using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>Checks what people act on in a crisis: the answers of <c>drcm why</c>, and the text of alerts.</summary>
internal sealed partial class AdviceChecks(World world, StatusChecks checks)
{
    /// <summary><c>drcm why</c> has an answer in every state, and confirms no more than the status.</summary>
    /// <param name="turn">Chooses the slot and the node to ask about.</param>
    public void AskWhy(WorldHost host, ClusterStatus status, int turn)
    {
        if (status.Slots.IsEmpty)
            return;
        var slot = status.Slots[turn % status.Slots.Length];
        var said = Ask(host, status, slot.Slot).Now[0];
        if (said.StartsWith($"{slot.Slot} runs on ", StringComparison.Ordinal))
            checks.Expect(slot.IsRunning && status.Cluster.HasQuorum, "runs on", status, $"nobody confirms: {said}");
        var node = status.Nodes[turn % status.Nodes.Length];
        if (Ask(host, status, node.Name).Now[0].StartsWith($"{node.Name} is up", StringComparison.Ordinal))
            checks.Expect(node.IsUp, "is up", status, $"{node.Name} is silent");
    }

    /// <summary>The resources of which <c>drcm why</c> says that another node takes them if this one goes down.
    /// </summary>
    public IEnumerable<ResourceId> PromisedWithout(NodeId lost, ClusterStatus status)
    {
        var host = world.Hosts[new NodeId(status.Cluster.Node)];
        return from slot in status.Slots
            where slot.IsRunning && slot.Owner == lost.Value
            where !status.Cluster.InMaintenance && slot.MaintainedWith is null
            where Ask(host, status, slot.Slot).Changes.Any(Takeover().IsMatch)
            select StatusChecks.ResourceOf(slot);
    }

    /// <summary>The leader accepts each command of the alerts that the status would raise. They name the end of a
    /// maintenance that keeps a slot down, and say "runs nowhere" of nothing that the status shows as running.
    /// </summary>
    public void ReadAlerts(WorldHost host, ClusterStatus status)
    {
        var state = host.Core!.State;
        foreach (var incident in Health.Of(status).Incidents)
        {
            var lines = checks.Rules.Help(incident, state).Type;
            foreach (var line in lines)
            {
                var refusal = WhyRefused(state, line.Split(' '));
                checks.Expect(refusal is null, "type", status, $"{line} in {incident.Key} is refused: {refusal}");
            }
            if (!SlotId.TryParse(incident.Subject, out var id) || incident.Kind != IncidentKind.NotRunning)
                continue;
            if (Maintenance.Covers(state, id))
            {
                var endsIt = lines.Any(line => line.StartsWith("drcm maintenance off", StringComparison.Ordinal));
                checks.Expect(endsIt, "type", status, $"{incident.Key} omits the end of the maintenance");
            }
            var runs = status.Slots.Any(s =>
                s.Resource == $"{id.Resource}" && s.IsRunning && !Health.IsLeft(status, s)
            );
            if (incident.What.Contains("runs nowhere", StringComparison.Ordinal))
                checks.Expect(!runs, "runs nowhere", status, $"{id.Resource} runs");
        }
    }

    /// <returns>Null: it is accepted, only reads, or is no decision of the leader.</returns>
    private static string? WhyRefused(ClusterState state, string[] words) =>
        words switch
        {
            ["drcm", "why", var name] => SlotsOf(state, name) is [] && !state.Nodes.ContainsKey(new NodeId(name))
                ? "there is no such name"
                : null,
            ["drcm", "resource", "clear", var name] => SlotsOf(state, name) is [var slot]
                ? WhyRefused(state, new ClearFailures(slot))
                : "the name is not that of one slot",
            ["drcm", "node", "confirm-down", var node] => WhyRefused(state, new ConfirmFenced(new NodeId(node), "ann")),
            ["drcm", "node", "standby", var node] => WhyRefused(
                state,
                Completion.Of(new SetStandby(new NodeId(node)), state, PredictedView.Of(state, default))
            ),
            ["drcm", "maintenance", "off"] => WhyRefused(state, new LeaveMaintenance()),
            ["drcm", "maintenance", "off", var part] => WhyRefused(state, new SwitchPartMaintenance([part], false)),
            ["drcm", "resource", "clear", _, "--stopped"] or ["drcm", "alerts", "test", _] or ["ssh", ..] => null,
            ["drcm", "status" or "ping" or "events" or "audit", ..] or ["drcm", _, "status" or "list"] => null,
            _ => "the simulation does not know this command",
        };

    private static string? WhyRefused(ClusterState state, Command command) =>
        Decider.Decide(state, command) is { Events.IsEmpty: true } decision
            ? string.Join("; ", decision.Refusals.Select(refusal => refusal.Sentence))
            : null;

    private static SlotId[] SlotsOf(ClusterState state, string name) =>
        [.. state.Slots.Keys.Where(slot => $"{slot}" == name || $"{slot.Resource}" == name)];

    private Explanation Ask(WorldHost host, ClusterStatus status, string name)
    {
        var facts = WhyFacts.Of(checks.Rules.WhyKnows(status), host.Core!.Seen(host.Clock), host.Core.IsLeading);
        var answers = Why.Of(host.Core.State, facts, [], name, out var whyNot);
        return answers.IsEmpty
            ? throw new InvalidOperationException($"{host.Id} cannot explain {name}: {whyNot}")
            : answers[^1];
    }

    [GeneratedRegex(@"^\S+ goes down\b.*: \S+ takes it$", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex Takeover();
}
