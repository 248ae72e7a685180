using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Broken;

/// <summary>A reconciler that breaks the rules that are off.</summary>
internal sealed class BrokenReconciler(NodeCoreOptions node, ReconcilerRules rules)
    : Reconciler(node.Self, node.Incarnation, node.Adopted, node.Definition)
{
    private TimeSpan? _lastStep;

    public override void Step(ReconcilerInput input, IReconcilerEffects effects)
    {
        var isFirstAfterPause = input.Now - _lastStep > input.State.Definition?.Timing.Lease;
        _lastStep = input.Now;
        if (isFirstAfterPause && !rules.ReleasesAfterPause)
            return;
        // An endless lease keeps running resources, but does not allow new starts, which need the real lease.
        if (!rules.ReleasesAtLeaseEnd || (input.State.InMaintenance && !rules.ReleasesInMaintenance))
            input = input with { LeaseEnd = TimeSpan.MaxValue };
        base.Step(input, rules.StopsByTheStart ? effects : new StopsByTheRow(effects, input.State));
    }

    private protected override bool MayAcquire(ResourceDefinition row, ReconcilerInput input) =>
        base.MayAcquire(
            row,
            input with
            {
                LeaseEnd = rules.StartsUnderLease ? input.LeaseEnd : TimeSpan.MaxValue,
                MayStart = input.MayStart || !rules.StartsUnderLease,
                IsGuarded = input.IsGuarded || !rules.StartsUnderGuard,
            }
        );

    private protected override bool IsIntroduced(ClusterState state) =>
        !rules.IntroducesFirst || base.IsIntroduced(state);

    private protected override bool IsKept(SlotId slot, ClusterState state) =>
        base.IsKept(slot, state)
        || (
            !rules.KeepsNothingExclusive
            && state.Definition?.Nodes.FirstOrDefault(n => n.Id == node.Self)?.Keeps(slot.Resource.Kind) == true
        );

    private protected override bool HasAllBefore(LocalResource resource, Dictionary<ResourceId, SlotState> wanted) =>
        !rules.KeepsOrder || base.HasAllBefore(resource, wanted);

    private protected override bool IsFinished(SlotState slot) => rules.StoppedIsFinal && base.IsFinished(slot);

    private protected override bool IsGone(ResourceId id) => !rules.ReportsAfterStop || base.IsGone(id);

    private sealed class StopsByTheRow(IReconcilerEffects host, ClusterState state) : IReconcilerEffects
    {
        public void SaveRunTable(RunTable table) => host.SaveRunTable(table);

        public void Run(ActionRequest request) =>
            host.Run(
                request.Kind == ActionKind.Stop
                && state.Definition?.Resources.FirstOrDefault(r => r.Id == request.Resource.Id) is { } row
                    ? request with
                    {
                        Resource = row,
                    }
                    : request
            );

        public void Kill(long actionId) => host.Kill(actionId);

        public void Note(string text) => host.Note(text);
    }
}
