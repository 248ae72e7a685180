using Drcm.StateMachine.Leases.Solo;

namespace Drcm.Simulation.Broken;

/// <summary>One switch for each rule of a pair without a witness (T1 to T8): <see cref="BrokenSolo"/> and
/// <see cref="BrokenPair"/> ignore the rules that are off.</summary>
internal sealed record SoloRules
{
    /// <summary>Every rule is on.</summary>
    public static SoloRules All { get; } = new();

    /// <summary>T1: a sample needs an answer of the arbitrator.</summary>
    public bool ArbitratorCounts { get; init; } = true;

    /// <summary>T1: a sample does not count for taking over the peer's resources if an address of the peer
    /// answered.</summary>
    public bool PeerAnswerCounts { get; init; } = true;

    /// <summary>T1: any message from the peer invalidates a sample.</summary>
    public bool VoiceCounts { get; init; } = true;

    /// <summary>T1: a sample counts from its send time; off: from the time when its answers were read.</summary>
    public bool FromSendTime { get; init; } = true;

    /// <summary>T1: silence of the peer's address means nothing until that address has answered once.</summary>
    public bool ProbeIsProven { get; init; } = true;

    /// <summary>T1: only an answer over the network of the arbitrator proves that the peer's address answers there;
    /// off: an answer over the cable is enough.</summary>
    public bool ProofIsOfTheWay { get; init; } = true;

    /// <summary>T2: a lapsed lease is not renewed by a sample.</summary>
    public bool LapsedStaysLapsed { get; init; } = true;

    /// <summary>T3: a node takes over only after every sample for a full D has allowed it; off: one sample is
    /// enough.</summary>
    public bool FullSilence { get; init; } = true;

    /// <summary>T3: a pause of this node ends its series of samples.</summary>
    public bool OwnGapEndsRow { get; init; } = true;

    /// <summary>T3: one more sample is needed after the generation is on disk.</summary>
    public bool OneMoreSample { get; init; } = true;

    /// <summary>T4: an operator's confirmation ends when a message from the other node arrives.</summary>
    public bool WordEndsAtVoice { get; init; } = true;

    /// <summary>T4: a guard's message counts only for the newest run of its daemon.</summary>
    public bool WordOfNewestRun { get; init; } = true;

    /// <summary>T6: a node that starts alone goes solo only if it was the last one alive.</summary>
    public bool LastAliveOnly { get; init; } = true;

    /// <summary>T7: a node that cannot write its spool gives up.</summary>
    public bool GivesUp { get; init; } = true;

    /// <summary>T7: only if the other node has just shown that it can write.</summary>
    public bool PeerMustWrite { get; init; } = true;

    /// <summary>T7: only if the other node can run its resources.</summary>
    public bool NeedsAnHeir { get; init; } = true;

    /// <summary>T7: a run that has sent the proof never holds anything again. Off: it continues when its disk works.
    /// </summary>
    public bool ProofEndsTheRun { get; init; } = true;

    /// <summary>T8: a node that boots alone asks the floating addresses too.</summary>
    public bool AsksFloatingAddresses { get; init; } = true;

    /// <summary>T8: a proof does not replace the arbitrator while the other node may boot alone.</summary>
    public bool ProofNeedsArbitrator { get; init; } = true;

    /// <summary>Rule 8 of docs/internals/postgres.md: the other node may have continued alone while the arbitrator did
    /// not answer this one.</summary>
    public bool SilenceIsAGap { get; init; } = true;

    /// <summary>Rule 8: … and while this daemon did not run.</summary>
    public bool RestartIsAGap { get; init; } = true;

    public SoloCore Core() => this == All ? new SoloCore() : new BrokenSolo(this);
}
