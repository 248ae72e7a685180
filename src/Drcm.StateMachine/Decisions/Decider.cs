using System.Diagnostics;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions.Members;
using Drcm.StateMachine.Decisions.Requests;
using Drcm.StateMachine.Decisions.Steps;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions;

/// <summary>Decides which events come next. Pure and deterministic. The leader appends the answer with the version of
/// the state that it was decided on, and asks again if that version was stale.</summary>
public static class Decider
{
    /// <summary>The steps of <see cref="Observe"/>, in order: each works on what the ones before it decided.</summary>
    private static readonly ImmutableArray<Step> Pipeline =
    [
        TellOfRecovery.Run,
        Introduce.Run,
        EndWishes.Run,
        ClusterStop.Follow,
        EndFailbackWaits.Run,
        Standbys.AtShutdown,
        Standbys.AfterShutdowns,
        CountCrontabReports.Run,
        Standbys.InTrouble,
        CountResourceReports.Run,
        Suspicions.Close,
        Suspicions.Declare,
        FenceReports.Run,
        .. Replication.All.Select(kind => (Step)kind.Decide),
        Originals.Run,
        CountHostReports.Foreign,
        CountHostReports.Links,
        CountHostReports.Unfit,
        CountHostReports.Addresses,
        EndReleases.Run,
        Readmit.Run,
        FailureCounts.Expire,
        FinishMoves.Run,
        RestartInTurn.Run,
        UnlessFull(StopSlots.Run),
        UnlessFull(MoveUnits.Run),
        .. Replication.All.Select(kind => (Step)kind.BeforeStarts),
        UnlessFull(StartSlots.Run),
        .. Replication.All.Select(kind => (Step)kind.AfterStarts),
        FenceNodes.Run,
        SettleTiming.Run,
        ArmSolo.Run,
        ChangeVoters.Run,
        EnableFeatures.Run,
    ];

    private delegate void Step(Plan plan, LeaderView view);

    public static Decision Decide(ClusterState state, Command command) => Decide(state, command, FeatureTable.All);

    /// <param name="features">Features that configurations may need. Tests pass their own.</param>
    internal static Decision Decide(ClusterState state, Command command, ImmutableArray<Feature> features) =>
        Decide(new Plan(state) { Features = features }, command);

    /// <summary>Decides all events at once, even if they need several entries of the log. For forecasts.</summary>
    internal static Decision DecideWhole(ClusterState state, Command command) =>
        Decide(new Plan(state) { EventsMax = int.MaxValue }, command);

    private static Decision Decide(Plan plan, Command command)
    {
        switch (command)
        {
            case WishCommand { End: { } end } when end.Refused(plan.State) is { } refusal:
                plan.Refuse(refusal);
                break;
            case Configure c:
                ConfigureCommand.Run(plan, c);
                break;
            case Observe c:
                Follow(plan, c.View);
                break;
            case SetStandby c:
                Standbys.Set(plan, c);
                break;
            case Activate c:
                Standbys.Activate(plan, c);
                break;
            case RequestMove c:
                MoveCommand.Run(plan, c);
                break;
            case ClearFailures c:
                FailureCounts.Clear(plan, c);
                break;
            case SwitchSlot c:
                StopCommands.Run(plan, c);
                break;
            case SwitchCluster c:
                ClusterStop.Run(plan, c);
                break;
            case EnterMaintenance c:
                MaintenanceCommands.Enter(plan, c);
                break;
            case LeaveMaintenance:
                MaintenanceCommands.Leave(plan);
                break;
            case SwitchPartMaintenance c:
                MaintenanceCommands.Run(plan, c);
                break;
            case AdvanceKeyRotation c:
                KeyRotationCommand.Run(plan, c);
                break;
            case ConfirmFenced or ConfirmSiteDown or ConfirmCutOff or ReportFencing:
                FenceReports.Run(plan, command);
                break;
            case ReportJoin c:
                JoinReports.Run(plan, c);
                break;
            case ReportSetAside c:
                DataReports.Run(plan, c);
                break;
            case ReportRemoved c:
                DataReports.Run(plan, c);
                break;
            case ReportReplaced c:
                DataReports.Run(plan, c);
                break;
            case RaiseAlerts c:
                AlertCommands.Raise(plan, c);
                break;
            case ReportDelivery c:
                AlertCommands.Report(plan, c);
                break;
            case SilenceAlerts c:
                AlertCommands.Silence(plan, c);
                break;
            case var own when Replication.All.Any(kind => kind.TryRun(plan, own)):
                break;
            default:
                throw new UnreachableException($"{command.GetType().Name} has no decision");
        }
        return plan.ToDecision();
    }

    /// <summary>Skips a step if the batch is full, because the step may examine every slot. The next decision follows a
    /// full batch at once.</summary>
    private static Step UnlessFull(Step step) =>
        (plan, view) =>
        {
            if (!plan.IsFull)
                step(plan, view);
        };

    private static void Follow(Plan plan, LeaderView view)
    {
        if (plan.State.Definition is null)
            plan.Refuse("the cluster is not configured yet");
        // A configuration is applied alone, so reports of fence agents go first: they are delivered only once.
        else if (!view.FenceReports.IsEmpty || !ApplyEdited.Run(plan, view))
        {
            foreach (var step in Pipeline)
                step(plan, view);
        }
    }
}
