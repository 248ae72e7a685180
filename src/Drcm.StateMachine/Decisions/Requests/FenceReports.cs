using System.Diagnostics;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Requests;

/// <summary>Reports of the leader's fence agents, and an operator's confirmation that a host is off.</summary>
internal static class FenceReports
{
    public static void Run(Plan plan, LeaderView view)
    {
        foreach (var report in view.FenceReports)
            Run(plan, report);
        if (
            view.Gone is { } gone
            && plan.State.Nodes.TryGetValue(gone.Node, out var node)
            && FenceNodes.NeedsFencing(plan.State, node)
        )
            Off(plan, gone);
    }

    public static void Run(Plan plan, Command report)
    {
        switch (report)
        {
            case ConfirmFenced c:
                Off(plan, c);
                break;
            case ConfirmSiteDown c:
                SiteOff(plan, c);
                break;
            case ConfirmCutOff c:
                CutOff(plan, c);
                break;
            case ReportFencing c:
                Failed(plan, c);
                break;
            default:
                throw new UnreachableException($"{report.GetType().Name} does not report fencing");
        }
    }

    /// <summary>One host that may still act proves the operator wrong about the site, so none is confirmed.</summary>
    private static void SiteOff(Plan plan, ConfirmSiteDown command)
    {
        if (command.Hosts.IsEmpty)
            plan.Refuse(NamedNodes.NotFound(plan.State, command.Site));
        var acting = command.Hosts.RemoveAll(host => !MayAct(plan.State, host));
        foreach (var host in acting.IsEmpty ? command.Hosts : acting)
            Off(plan, host);
        plan.NoteRefusals();
    }

    private static bool MayAct(ClusterState state, ConfirmFenced host)
    {
        var trial = new Plan(state);
        Off(trial, host);
        return trial.ToDecision().Refusals.Any(refusal => refusal.Code == RefusalCode.MayStillRun);
    }

    /// <summary>A node is reported as unable to act. Accepted only for a node that is down and unreachable, because any
    /// other node may still act.</summary>
    private static void Off(Plan plan, ConfirmFenced command)
    {
        var by = Words.Clip(command.By);
        if (!plan.State.Nodes.TryGetValue(command.Node, out var node))
            plan.Refuse(NamedNodes.NotFound(plan.State, command.Node.Value));
        else if (node.Status == NodeStatus.Up)
            plan.Refuse(
                RefusalCode.MayStillRun,
                $"{node.Id} is up: switch it off and wait until it is declared down, "
                    + $"then confirm{OrStaysOn(plan, node)}"
            );
        else if (!command.HeardBy.IsEmpty)
            plan.Refuse(
                RefusalCode.MayStillRun,
                $"{node.Id} is reachable from {Words.List(command.HeardBy)}: it may still act; switch it off, "
                    + $"then confirm{OrStaysOn(plan, node)}"
            );
        else if (!command.OriginalHeardBy.IsEmpty)
            plan.Refuse(
                RefusalCode.MayStillRun,
                $"{node.Id} still runs the DataReel Cluster Manager ({Words.List(command.OriginalHeardBy)} got an "
                    + "answer from it): stop it there (systemctl stop drcm_server), check that its resources are "
                    + "stopped, then confirm"
            );
        else if (node.OriginalSince is not null)
            plan.EmitAndAnswer(
                new NodeFenced(node.Id, by),
                $"{node.Id} no longer runs the DataReel Cluster Manager ({command.By}): "
                    + "the resources that it is listed for may start elsewhere"
            );
        else if (plan.State.Slots.Values.Any(s => s.Owner == node.Id))
            plan.EmitAndAnswer(
                new NodeFenced(node.Id, by),
                $"{node.Id} cannot act any more ({command.By}): its resources are free"
            );
        else if (command.IsGoneBy)
            plan.EmitAndAnswer(
                new QuorumSoloConfirmed(node.Id, by),
                $"{node.Id} is switched off, confirmed by {command.By}: the remaining node continues without an "
                    + $"arbitrator until it receives a message from {node.Id}"
            );
        else
            plan.Refuse(RefusalCode.Unchanged, $"{node.Id} holds nothing: there is nothing to confirm");
    }

    private static string OrStaysOn(Plan plan, NodeState node) =>
        plan.State.Slots.Values.FirstOrDefault(s => s.Owner == node.Id && s.Phase == SlotPhase.Unknown) is { } slot
            ? $"; if it stays on and {slot.Id} is stopped there: "
                + $"drcm resource clear {ShellWords.Quoted(slot.Id)} --stopped"
            : "";

    /// <summary>Frees the slots that need the shared storage. The node's other slots stay unknown, because its host
    /// still runs.</summary>
    private static void CutOff(Plan plan, ConfirmCutOff command)
    {
        if (!IsKnown(plan))
            return;
        foreach (var id in command.Slots)
        {
            if (plan.IsFull)
                return;
            if (!plan.State.Slots.TryGetValue(id, out var slot) || slot.Owner != command.Node)
                continue;
            plan.Emit(
                new SlotCutOff(id, slot.Token, Words.Clip(command.By)),
                $"{command.Node} is cut off its shared storage ({command.By}): {id} cannot run there any more and "
                    + "may start elsewhere"
            );
        }
    }

    private static void Failed(Plan plan, ReportFencing command)
    {
        if (!IsKnown(plan) || plan.State.Nodes.GetValueOrDefault(command.Node)?.Status != NodeStatus.Down)
            return;
        plan.Emit(
            new NodeFencingFailed(command.Node, Words.Clip(command.By), command.Attempts, Words.Clip(command.Why)),
            $"{command.Node} could not be fenced with {command.By}: {Sentences.Attempts(command.Attempts, command.Why)}"
        );
    }

    /// <summary>Older releases could not read these events.</summary>
    private static bool IsKnown(Plan plan)
    {
        if (plan.State.Level >= FeatureLevel.Second)
            return true;
        plan.Refuse("reports of fence agents are not logged until every node runs a release that can read them");
        return false;
    }
}
