using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.StateMachine.Leases.Solo;

/// <summary>The message that the guard of a dead daemon sends to the other node of a pair (O16, T4): that run of the
/// daemon holds nothing exclusive. This stays true, so the message has no sequence number. Instead it is bound to the
/// runs of both nodes and to their generation.</summary>
internal static class GuardProof
{
    /// <param name="newest">The newest run of the sender that this node knows. The message does not apply to a later
    /// run.</param>
    /// <param name="generation">Generation of the receiver.</param>
    public static bool Counts(
        AnswerMessage word,
        NodeId self,
        Incarnation own,
        NodeId? peer,
        Incarnation newest,
        Generation generation
    ) =>
        word.Kind == AnswerKind.Released
        && word.From == peer
        && word.To == self
        && word.ToIncarnation == own
        && word.Generation == generation
        && word.FromIncarnation == newest;
}
