using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>The steps of a key rotation (O22): accept both keys, send the new key, retire the old one. Each step
/// follows after all live nodes have confirmed the previous one. It would shut out a node that is up and has not
/// confirmed, so it is refused then, whatever the proposer knew.</summary>
internal static class KeyRotations
{
    public static Outcome Advanced(ClusterState state, EventContext context, KeyRotationAdvanced e)
    {
        if (WhyNot(state, e.Step, e.Fingerprint) is { } why)
            return why;
        if (VoterChanges.Unread(state, e.ConfirmedBy) is { } node)
            return $"{node} is up and has not confirmed the step before";
        return state with
        {
            KeyRotation = e.Step == KeyStep.Done ? null : new KeyRotation(e.Fingerprint, e.Step, context.Index),
        };
    }

    /// <summary>Null if this is the next step; otherwise the reason why it is not.</summary>
    public static string? WhyNot(ClusterState state, KeyStep step, string fingerprint)
    {
        var current = state.KeyRotation;
        if (current is not null && current.Fingerprint != fingerprint)
            return $"a rotation to the key SHA256:{current.Fingerprint} is under way";
        var next = current is null ? KeyStep.AcceptBoth : current.Step + 1;
        return step == next ? null : $"the next step of the rotation is {next}, not {step}";
    }
}
