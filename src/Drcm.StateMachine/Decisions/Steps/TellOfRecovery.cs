using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>Writes the first entry of a recovered cluster's log: which nodes are lost, and who confirmed it.</summary>
internal static class TellOfRecovery
{
    public static void Run(Plan plan, LeaderView view)
    {
        if (plan.State.Recovery is not { IsTold: false } recovery)
            return;
        var lost = RecoveryState.StillLost(plan.State).ToArray();
        plan.Emit(
            new ClusterRecovered(recovery.Generation.Owner, [.. lost], Words.Clip(recovery.By)),
            $"{recovery.Generation.Owner} continues without {Words.List([.. lost])} in generation "
                + $"{recovery.Generation}, confirmed by {recovery.By}: their spools are refused from here on"
        );
        foreach (var kind in Replication.All)
            kind.AfterRecovery(plan, lost);
    }
}
