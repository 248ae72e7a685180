using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Members;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>Two nodes may continue alone only while both know that they are the only voters. The log records this when
/// both have read it, and takes it back before another node becomes a voter (T1 to T6 beside O11).</summary>
internal static class ArmSolo
{
    public static void Run(Plan plan, LeaderView view)
    {
        if (plan.State.Pair is { IsSolo: true, IsTold: false } begun)
        {
            plan.Emit(
                new QuorumSoloEntered(begun.Generation.Owner),
                view.Gone is { } gone
                        ? Words.Clip(
                            $"{begun.Generation.Owner} continues alone: "
                                + $"the other node is switched off, confirmed by {gone.By}",
                            EventLimits.ReasonCharsMax
                        )
                    : view.HasProof || !plan.State.Definition!.GoesAlone || Pairs.IgnoresGateways(plan.State)
                        ? $"{begun.Generation.Owner} continues alone: "
                            + "it had proof that the other node has given its resources up"
                    : $"{begun.Generation.Owner} continues alone: "
                        + $"it reached {plan.State.Definition.ArbitratorWords}, "
                        + $"but not the other node, for {Words.Seconds(plan.State.Definition.Timing.DeadAfter)} and "
                        + "once more after it had stored that decision"
            );
        }
        if (view.LostGeneration is { } lost && plan.State.Pair is { } present && present.IsNewLoser(lost))
        {
            plan.Emit(
                new QuorumConflict(lost.Owner, lost.Number, lost.By),
                $"{lost.Owner} also continued alone: until it released, both nodes may "
                    + "have owned the same resources; "
                    + $"the history of {present.Generation.Owner} counts, and the log of {lost.Owner} is set aside "
                    + "there (drcm log inspect)"
                    + (
                        plan.State.Databases.IsEmpty
                            ? ""
                            : $"; rows that only {lost.Owner} has accepted stay beside its data directory"
                    )
            );
        }
        if (IsWanted(plan.State, view))
            Arm(plan, view);
        else if (Pairs.IsArmed(plan.State))
            plan.Emit(
                new QuorumSoloDisarmed(),
                "the voters are about to change, or no arbitrator is left: neither node may continue alone now"
            );
        if (plan.State.Pair is { IsSolo: true } pair && Pairs.IsArmed(plan.State))
        {
            plan.Emit(
                new QuorumSoloLeft(pair.Generation.Owner),
                $"{Words.List([.. plan.State.Voters])} are together again: "
                    + $"{pair.Generation.Owner} is no longer alone"
            );
        }
    }

    private static void Arm(Plan plan, LeaderView view)
    {
        if (plan.State.Voters.Count != 2)
            return;
        // The level at this moment decides by which rule a new pair works.
        if (plan.State.Pair is null)
            EnableFeatures.Run(plan, view);
        var differ = GatewaysDiffer(plan.State, view);
        if (Pairs.IsArmed(plan.State) && plan.State.Pair!.GatewaysDiffer == differ)
            return;
        var reported = Membership.ReportedBy(plan.State, view, plan.State.VotersAt);
        var missing = plan.State.Voters.Where(v => !reported.Contains(v)).ToImmutableArray();
        if (missing.IsEmpty)
            plan.Emit(
                new QuorumSoloArmed(plan.State.VotersAt, reported) { GatewaysDiffer = differ },
                $"{Words.List([.. plan.State.Voters])} have read that they are the only voters: "
                    + "either continues alone when it is sure that the other node is gone"
                    + (differ ? "; their default gateways differ" : "")
            );
        else if (!Pairs.IsArmed(plan.State))
            plan.Refuse(
                $"neither node may continue alone yet: {Words.List(missing)} {(missing.Length == 1 ? "has" : "have")} "
                    + $"not reported the voters of index {plan.State.VotersAt}"
            );
    }

    /// <summary>While a node reports no gateway, the last comparison holds.</summary>
    private static bool GatewaysDiffer(ClusterState state, LeaderView view)
    {
        var reported = state.Voters.Select(voter => view.Reports.GetValueOrDefault(voter)?.Report.Gateways).ToArray();
        return state.Level >= FeatureLevel.Fifth && reported is [{ Length: > 0 } one, { Length: > 0 } other]
            ? one != other
            : state.Pair?.GatewaysDiffer == true;
    }

    private static bool IsWanted(ClusterState state, LeaderView view) =>
        view.KnowsSolo
        && Pairs.IsWanted(state)
        && Topology.Of(state.Definition!).WantedVoters.Union(state.Voters).Count == 2
        && !state.Voters.Any(v => state.Nodes.GetValueOrDefault(v)?.IsReplaced == true);
}
