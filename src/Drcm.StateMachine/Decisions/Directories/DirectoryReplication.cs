using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Directories;

/// <summary>Replicated directories: the slot moves, and its owner pushes them to the others.</summary>
internal sealed class DirectoryReplication : Replication
{
    protected override ReplicaPrediction Prediction { get; } = new DirectoryPrediction();

    public override ReplicaRules? RulesAt(ClusterState state, LeaderView view) =>
        state.Definition!.Replications.IsEmpty && state.Directories.IsEmpty ? null : new OldCopies(state, view);

    public override bool TryRun(Plan plan, Command command)
    {
        if (command is not ReportPush push)
            return false;
        ReportPushCommand.Run(plan, push);
        return true;
    }
}
