using System.Diagnostics.Metrics;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Service.Scraping;

/// <summary>The metrics that have the answers of <c>drcm status</c>. A worse state of a node or slot has a lower
/// number, so that the minimum over a time shows a short failure.</summary>
internal static class StatusGauges
{
    private enum NodeValue { Down = 0, Pending = 1, Standby = 2, Maintenance = 3, Up = 4 }

    private enum SlotValue { Down = 0, Moving = 1, OnBackup = 2, AtHome = 3, Stopped = 4 }

    public static void AddNodes(Meter meter, IFigures source)
    {
        meter.CreateObservableGauge("drcm_health", () => Level(source.Newest?.Status), "",
            "What drcm status prints on this node. 0: healthy, 1: degraded, 2: critical.");
        meter.CreateObservableGauge("drcm_voters_may_fail", () => MayFail(source.Newest?.Status), "",
            "How many voters may fail now, as in drcm status.");
        meter.CreateObservableGauge("drcm_node_state", () => Nodes(source.Current?.Status), "",
            "0: down, 1: not up yet, 2: on standby, 3: in maintenance, 4: up.");
    }

    public static void AddSlots(Meter meter, IFigures source) =>
        meter.CreateObservableGauge("drcm_slot_state", () => Slots(source.Current?.Status), "",
            "0: down, 1: starting or stopping, 2: on a backup node, 3: at home, 4: stopped on purpose.");

    private static IEnumerable<Measurement<int>> Level(ClusterStatus? status) =>
        status is null ? [] : [new((int)Health.Of(status).Level)];

    private static IEnumerable<Measurement<int>> MayFail(ClusterStatus? status) =>
        status is null ? [] : [new(VoterMargin.Of(status).MayFail)];

    private static IEnumerable<Measurement<int>> Nodes(ClusterStatus? status) => status is null ? [] :
        from node in status.Nodes
        where node.IsActive
        select new Measurement<int>((int)ValueOf(status, node), Label("node", node.Name));

    private static IEnumerable<Measurement<int>> Slots(ClusterStatus? status) => status is null ? [] :
        from slot in status.Slots
        where !slot.IsRetired
        select new Measurement<int>(
            (int)ValueOf(slot), Label("slot", slot.Slot), Label("kind", slot.Kind), Label("group", slot.Group ?? ""));

    private static NodeValue ValueOf(ClusterStatus status, NodeLine node) => node switch
    {
        { Status: NodeStatus.Pending } => NodeValue.Pending,
        { IsUp: false } => NodeValue.Down,
        { Standby: not StandbyKind.None } => NodeValue.Standby,
        _ when status.Wishes.Any(w => w.Kind == WishKind.Maintenance && w.Subject == node.Name) =>
            NodeValue.Maintenance,
        _ => NodeValue.Up,
    };

    private static SlotValue ValueOf(SlotLine slot) => slot switch
    {
        { IsRunning: true } => slot.Owner == slot.Home ? SlotValue.AtHome : SlotValue.OnBackup,
        { Phase: SlotPhase.Free, StoppedWith: not null } => SlotValue.Stopped,
        { Halted: { } halt } => halt.Cause == HaltCause.Failed ? SlotValue.Down : SlotValue.Stopped,
        { Phase: SlotPhase.Assigned or SlotPhase.Revoked, IsFailing: false } => SlotValue.Moving,
        _ => SlotValue.Down,
    };

    private static KeyValuePair<string, object?> Label(string name, string word) => new(name, word);
}
