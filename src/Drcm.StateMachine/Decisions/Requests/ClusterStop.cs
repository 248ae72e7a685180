using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Requests;

/// <summary><c>drcm cluster stop|start</c>. The command is one event, and the stops of the slots follow from it, in as
/// many entries as they need.</summary>
internal static class ClusterStop
{
    public const string Remedy = "drcm cluster start starts it";

    public static void Run(Plan plan, SwitchCluster command)
    {
        var state = plan.State;
        if (state.Level < FeatureLevel.Fourth)
            plan.Refuse(Upgrade.NeedsAll);
        else if (state.Slots.Keys.Where(s => Maintenance.Covers(state, s)).ToArray() is [var maintained, ..])
            plan.Refuse(RefusalCode.Maintenance, MaintenanceCommands.WhyRefused(state, maintained));
        else if (!command.IsStop)
            Start(plan);
        else if (state.StopNote is not null && Unstopped(state) is [_, ..] left)
            plan.Refuse($"the stop of the cluster is not complete: {Words.List(left)} may still run; see drcm status");
        else if (StopCommands.WhyJobComesFirst(state.NotAtRest) is { } busy)
            plan.Refuse(busy);
        else
        {
            plan.EmitAndAnswer(
                new ClusterStopRequested(),
                "an operator stops the cluster: all resources stop, and stay so until drcm cluster start"
            );
        }
    }

    /// <summary>Comes before every step that starts something.</summary>
    public static void Follow(Plan plan, LeaderView view)
    {
        var state = plan.State;
        var open = state.StopNote is null
            ? state.NotAtRest.Where(s => s.StopNote?.IsOfCluster == true)
            : state.Slots.Values.Where(s => s is { IsRetired: false, Stop: not { RestartOn: null } });
        foreach (var slot in open.Where(s => !Maintenance.Covers(state, s.Id)).TakeWhile(_ => !plan.IsFull))
        {
            if (state.StopNote is null)
                plan.Emit(new StartRequested(slot.Id), $"{slot.Id} starts with the cluster");
            else
                plan.Emit(new StopRequested(slot.Id) { IsOfCluster = true }, $"{slot.Id} stops with the cluster");
        }
    }

    private static ImmutableArray<string> Unstopped(ClusterState state) =>
        [.. state.Slots.Values.Where(s => s.Phase != SlotPhase.Free).Select(s => s.Id.ToString())];

    private static void Start(Plan plan)
    {
        var before = plan.State;
        plan.EmitAndAnswer(new ClusterStartRequested(), "an operator starts the cluster: its resources start in order");
        if (before.StopNote is null)
            return;
        var down = before.Definition!.Nodes.Where(n => before.Nodes.GetValueOrDefault(n.Id)?.Status != NodeStatus.Up);
        foreach (var node in down)
            plan.Warn($"{node.Id} is not up, so it gets no resources");
        foreach (var wish in Wishes.Of(plan.State).Where(w => w.Kind == WishKind.Stop))
            plan.Note($"{wish.Subject} stays stopped: drcm resource start {ShellWords.Quoted(wish.Subject)} starts it");
    }
}
