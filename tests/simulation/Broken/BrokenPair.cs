using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.Solo;
using Drcm.StateMachine.Nodes;

namespace Drcm.Simulation.Broken;

/// <summary>A node of a pair that breaks the rules that are off.</summary>
internal sealed class BrokenPair(NodeCoreOptions node, LeaseCore lease, SoloRules rules)
    : PairCore(node, lease, rules.Core(), new BrokenGivingUp(lease.View, node.TroubleMemory, rules))
{
    private readonly LeaseCore _lease = lease;

    public override bool HasWatched => base.HasWatched || (HasServed ? !rules.SilenceIsAGap : !rules.RestartIsAGap);

    private protected override bool IsLastAlive => !rules.LastAliveOnly || base.IsLastAlive;

    public override bool HearGuard(AnswerMessage word) =>
        base.HearGuard(rules.WordOfNewestRun ? word : word with { FromIncarnation = _lease.View.RunOf(word.From) });
}
