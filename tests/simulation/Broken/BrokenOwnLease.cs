using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.Simulation.Broken;

/// <summary>A lease that breaks the rules that are off.</summary>
internal sealed class BrokenOwnLease(LeaseView view, ProtocolRules rules) : OwnLease(view)
{
    private readonly LeaseView _view = view;

    public override TimeSpan? End =>
        rules.LeaseFits ? base.End : base.End - _view.Timing.Lease + (_view.Timing.DeadAfter * 2);

    private protected override int VotesNeeded => rules.MajorityLease ? base.VotesNeeded : 1;

    public override void Extend(Peer peer, SentKeepAlive sent) =>
        base.Extend(peer, rules.LeaseFromSendTime ? sent : sent with { At = peer.VoiceAt!.Value });
}
