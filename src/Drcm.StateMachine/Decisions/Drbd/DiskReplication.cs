using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Drbd;

/// <summary>DRBD: the slot moves, and its owner becomes primary unless the log calls its copy outdated.</summary>
internal sealed class DiskReplication : Replication
{
    protected override ReplicaPrediction Prediction { get; } = new DiskPrediction();

    public override ReplicaRules? RulesAt(ClusterState state, LeaderView view) =>
        Topology.Of(state.Definition!).Disks.IsEmpty ? null : new StaleCopies(state, view);

    public override bool TryRun(Plan plan, Command command)
    {
        switch (command)
        {
            case AcceptLoss c:
                DiskLoss.Run(plan, c);
                return true;
            case ReportDisk c:
                ReplicatedDisks.Run(plan, c);
                return true;
            default:
                return false;
        }
    }

    public override void Decide(Plan plan, LeaderView view) => ReplicatedDisks.Run(plan, view);

    public override void AfterStarts(Plan plan, LeaderView view) => ReplicatedDisks.GuardNewOwners(plan, view);

    public override bool IsSubjectOf(string what) => DiskSource.ResourceOf(what) is not null;
}
