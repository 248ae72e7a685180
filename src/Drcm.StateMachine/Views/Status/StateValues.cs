using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status;

/// <summary>The values of <c>drcm_node_state</c>.</summary>
public enum NodeValue
{
    Down = 0,
    Pending = 1,
    Standby = 2,
    Maintenance = 3,
    Up = 4,
}

/// <summary>The values of <c>drcm_slot_state</c>.</summary>
public enum SlotValue
{
    Down = 0,
    Moving = 1,
    OnBackup = 2,
    AtHome = 3,
    Stopped = 4,
}

/// <summary>The states of nodes and slots as metrics. A worse state has a lower number, so that the minimum over a time
/// shows a short failure.</summary>
public static class StateValues
{
    public static NodeValue Of(ClusterStatus status, NodeLine node) =>
        node switch
        {
            { Status: NodeStatus.Pending } => NodeValue.Pending,
            { IsUp: false } => NodeValue.Down,
            { Standby: not StandbyKind.None } => NodeValue.Standby,
            _ when status.Wishes.Any(w => w.Kind == WishKind.Maintenance && w.Subject == node.Name) =>
                NodeValue.Maintenance,
            _ => NodeValue.Up,
        };

    public static SlotValue Of(SlotLine slot) =>
        slot switch
        {
            { IsRunning: true } => slot.IsAtHome ? SlotValue.AtHome : SlotValue.OnBackup,
            { Phase: SlotPhase.Free, StoppedWith: not null } => SlotValue.Stopped,
            { Halted: { } halt } => halt.Cause == HaltCause.Failed ? SlotValue.Down : SlotValue.Stopped,
            { Phase: SlotPhase.Assigned or SlotPhase.Revoked, IsFailing: false } => SlotValue.Moving,
            _ => SlotValue.Down,
        };
}
