using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.Simulation.Broken;

/// <summary>A voter that breaks the rules that are off.</summary>
internal sealed class BrokenVoter(LeaseView view, ProtocolRules rules) : Voter(view)
{
    private protected override AnswerKind Judge(TimeSpan now, Peer peer, NodeReport report, LeaseOutputs o)
    {
        var kind = base.Judge(now, peer, report, o);
        var counts = kind switch
        {
            AnswerKind.RefusedExpired => rules.ExpiryWithholds,
            AnswerKind.RefusedEpoch => rules.EpochEchoed,
            AnswerKind.RefusedDown => rules.DownRefused,
            _ => rules is { FloorKept: true, LagWithholds: true, NewBootWaits: true },
        };
        return counts ? kind : AnswerKind.Acknowledged;
    }

    private protected override bool MayLag(NodeId id, NodeReport report) =>
        rules.BadDiskMayLag && (!rules.LagsOnlyWithoutOrders || base.MayLag(id, report));

    public override void NoticeOwnPause(TimeSpan now, TimeSpan last, TimeSpan longest, LeaseOutputs o)
    {
        if (rules.OwnPauseRestartsCounts)
            base.NoticeOwnPause(now, last, longest, o);
    }

    private protected override TimeSpan ExpiresAt(Peer peer) =>
        !rules.LagSafe && peer.HeardAt is { } at && IsLagging(at, peer) ? at : base.ExpiresAt(peer);
}
