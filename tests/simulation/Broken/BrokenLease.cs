using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Broken;

/// <summary>A lease core that breaks the rules that are off.</summary>
internal sealed class BrokenLease(LeaseView view, TimeSpan start, ProtocolRules rules)
    : LeaseCore(view, new BrokenVoter(view, rules), new BrokenOwnLease(view, rules), start)
{
    private ClusterState _state = ClusterState.Empty;
    private long _heard;

    private protected override bool MayFollow => base.MayFollow || !rules.StepsDownFirst;

    public static BrokenLease Of(NodeCoreOptions node, TimeSpan start, ProtocolRules rules) =>
        new(new LeaseView(node with { Promises = Kept(node.Promises, rules) }, start), start, rules);

    public override void Project(TimeSpan now, ClusterState state, LeaseOutputs o)
    {
        if (!rules.LiftNeedsUp)
            state = state with
            {
                Nodes = state.Nodes.ToImmutableSortedDictionary(
                    n => n.Key,
                    n => n.Value with { Status = NodeStatus.Up }
                ),
            };
        if (!rules.TimingInSteps)
            state = state with { FormerTiming = null };
        if (!rules.VotersFromLog && state.Definition is { } definition)
            state = state with
            {
                Voters = Topology.Of(definition).WantedVoters,
                VotersAt = state.VotersAt > state.ConfiguredAt ? state.VotersAt : state.ConfiguredAt,
            };
        _state = state;
        base.Project(now, state, o);
    }

    public override void Receive(TimeSpan now, Message m, LeaseOutputs o)
    {
        if (!rules.LeavingHeard && _state.Definition?.Nodes.Any(n => n.Id == m.From) == false)
            return;
        if (!rules.GenerationFirst)
            m = m with { Generation = View.Generation };
        if (!rules.IncarnationEchoed)
            m = m with { ToIncarnation = View.Node.Incarnation };
        if (!rules.StaleIncarnationRejected && _state.Nodes.TryGetValue(m.From, out var sender))
            m = m with { FromIncarnation = sender.Incarnation };
        if (!rules.ReplayWindow || !rules.NewestReportCounts)
            m = m with { Sequence = _heard = Math.Max(_heard + 1, m.Sequence) };
        if (
            !rules.RefusalReleases
            && m
                is AnswerMessage
                {
                    Kind: AnswerKind.RefusedExpired or AnswerKind.RefusedEpoch or AnswerKind.RefusedDown
                } refusal
        )
            m = refusal with { Kind = AnswerKind.Withheld };
        if (
            !rules.PromisePerNode
            && m.FromIncarnation > View.RunOf(m.From)
            && View.Peers.TryGetValue(m.From, out var peer)
        )
        {
            View.Promises.Make(m.From, default);
            peer.RestartCount(now);
        }
        base.Receive(now, m, o);
    }

    public override AnswerMessage? RefusalOf(TimeSpan now, Message message, bool isOfOldKey, LeaseOutputs o) =>
        rules.DiscardedRefused ? base.RefusalOf(now, message, isOfOldKey, o) : null;

    private static PromiseTable Kept(PromiseTable stored, ProtocolRules rules)
    {
        if (!rules.PromiseKept)
            return PromiseTable.Empty with { Generation = stored.Generation, DiscardedIn = stored.DiscardedIn };
        return rules.VotersStoredFirst ? stored : stored with { Voters = [], VotersAt = default, TimingAt = default };
    }
}
