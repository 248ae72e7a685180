using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Requests;

/// <summary>Moves a rotation of the auth key to its next step when every live node has confirmed the previous one
/// (O22).</summary>
internal static class KeyRotationCommand
{
    public static void Run(Plan plan, AdvanceKeyRotation command)
    {
        var live = command.Live.Union(plan.State.Nodes.Values.Where(n => n.Status == NodeStatus.Up).Select(n => n.Id));
        if (KeyRotations.WhyNot(plan.State, command.Step, command.Fingerprint) is { } why)
            plan.Refuse(why);
        else if (
            command.Step == KeyStep.AcceptBoth
            && plan.State.Nodes.Values.FirstOrDefault(n => n.OriginalSince is not null) is { } original
        )
            plan.Refuse(
                $"{original.Id} still runs the DataReel Cluster Manager, which is recognised by the present key: "
                    + $"{Outsider.Original(original.Id).Remedy}; then rotate the key"
            );
        else if (live.Except(command.Confirmed) is { IsEmpty: false } missing)
            plan.Refuse($"the rotation of the auth key waits for {Words.List([.. missing])}");
        else
            plan.Emit(
                new KeyRotationAdvanced(command.Step, command.Fingerprint, [.. command.Confirmed]),
                ReasonOf(command.Step)
            );
    }

    private static string ReasonOf(KeyStep step) =>
        step switch
        {
            KeyStep.AcceptBoth => "every live node has the new key on disk and accepts both",
            KeyStep.SendNew => "every live node accepts both keys: the new one is sent from here on",
            KeyStep.RetireOld => "every live node sends the new key: the old one is refused from here on",
            KeyStep.Done => "every live node has forgotten the old key: the rotation is over",
            _ => $"step {step}",
        };
}
