using System.Diagnostics;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Members;
using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>Emits the membership steps that are events, and returns the step that the log's engine has to
/// take.</summary>
internal static class ChangeVoters
{
    public static void Run(Plan plan, LeaderView view)
    {
        VoteHandovers.Follow(plan, view);
        var (step, waiting) = Membership.Next(plan.State, view);
        foreach (var (about, sentence) in waiting)
            plan.Refuse(sentence, about);
        if (step is null)
            return;
        var (node, at) = (step.Node, plan.State.VotersAt);
        var reported = Membership.ReportedBy(plan.State, view, at);
        switch (step.Kind)
        {
            case MembershipStepKind.AddVoter:
                plan.Emit(new VoterAdded(node, at, reported), step.Reason);
                break;
            case MembershipStepKind.RemoveVoter:
                plan.Emit(new VoterRemoved(node, at, reported), step.Reason);
                break;
            case MembershipStepKind.Rejoin:
                plan.Emit(new NodeJoined(node), step.Reason);
                break;
            case MembershipStepKind.AddToLog:
                StepOfLog(LogStepKind.Add);
                break;
            case MembershipStepKind.RemoveFromLog:
                StepOfLog(LogStepKind.Remove);
                break;
            case MembershipStepKind.GiveUpLeadership:
                StepOfLog(LogStepKind.Resign);
                break;
        }

        void StepOfLog(LogStepKind kind) => plan.LogStep = new LogStep(kind, node, step.Reason);
    }
}
