using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.Solo;

namespace Drcm.Simulation.Broken;

/// <summary>A node of a pair that breaks the parts of T7 that are off.</summary>
internal sealed class BrokenGivingUp(LeaseView view, TimeSpan memory, SoloRules rules) : GivingUp(view, memory)
{
    public override string? Step(TimeSpan now, NodeId peer, bool isReleased, Func<NodeId, bool> canTakeOver)
    {
        var news = base.Step(now, peer, isReleased, by => rules.GivesUp && (!rules.NeedsAnHeir || canTakeOver(by)));
        if (Phase == GivingUpPhase.Returning && !rules.ProofEndsTheRun)
            Phase = GivingUpPhase.None;
        return news;
    }

    private protected override bool IsReady(TimeSpan now, NodeId id) => !rules.PeerMustWrite || base.IsReady(now, id);
}
