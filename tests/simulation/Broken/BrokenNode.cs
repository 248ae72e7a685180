using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Broken;

/// <summary>A node whose decisions and cores break the rules that are off.</summary>
internal sealed class BrokenNode : NodeCore
{
    private readonly WorldRules _rules;

    private BrokenNode(NodeCoreOptions options, TimeSpan now, INodeEffects effects, WorldRules rules, LeaseCore lease)
        : base(
            options,
            now,
            effects,
            lease,
            rules.Reconciler.Core(options),
            new BrokenPair(options, lease, rules.Solo)
        ) => _rules = rules;

    public static NodeCore Of(NodeCoreOptions options, TimeSpan now, INodeEffects effects, WorldRules rules) =>
        rules == WorldRules.All
            ? new NodeCore(options, now, effects)
            : new BrokenNode(options, now, effects, rules, rules.Protocol.Core(options, now));

    public override IEnumerable<string> AddressesToAsk => _rules.Solo.AsksFloatingAddresses ? base.AddressesToAsk : [];

    private protected override Incarnation? Outlived => _rules.Protocol.OutlivesClone ? base.Outlived : null;

    private protected override bool HasNewLoss => _rules.RenewsGenerationAfterLoss && base.HasNewLoss;

    private protected override Generation? NewerHistory =>
        _rules.DecidesNothingAfterSteppingDown ? base.NewerHistory : null;

    private protected override NodeId? BetterLeader(TimeSpan now) =>
        _rules.YieldsLeadership ? base.BetterLeader(now) : null;

    private protected override Applied Apply(LogIndex index, EventBatch batch) =>
        _rules.Decisions.Apply(State, index, batch);

    private protected override Decision Decide(Command command) => _rules.Decisions.Decide(State, command);
}
