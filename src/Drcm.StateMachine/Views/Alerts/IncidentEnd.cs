using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Views.Alerts;

/// <summary>An incident that is over: what the state has of its subject now.</summary>
internal sealed record IncidentEnd(ClusterState State, string Subject)
{
    public NodeState? Node { get; } = State.Nodes.GetValueOrDefault(new NodeId(Subject));

    public SlotState? Slot { get; } =
        SlotId.TryParse(Subject, out var slot) ? State.Slots.GetValueOrDefault(slot) : null;

    /// <summary>Nobody expects the return of a node that is inactive, or that an operator has given up.</summary>
    public bool IsMissed =>
        Node is { } node
        && State.Definition!.Nodes.Any(n => n.Id == node.Id && n.IsActive)
        && !RecoveryState.StillLost(State).Contains(node.Id);

    /// <summary>Nothing more is known than that it is over. The words of the fault would read like a new one.</summary>
    public Ended Passed => new($"the alert about {Subject} has ended");

    public Ended Gone =>
        Node is not null || Slot is not null ? Passed
        : SlotId.TryParse(Subject, out var former) && State.SlotsOf(former.Resource).Any()
            ? new($"{former.Home} is no longer a home node of {former.Resource}")
        : new($"{Subject} has left the configuration");

    /// <summary>Null: the slot is not being started.</summary>
    public Ended? Starts =>
        Slot is { Phase: SlotPhase.Assigned } slot ? new($"{slot.Id.Resource} is starting on {slot.Owner}") : null;

    /// <summary>Null: the slot does not run.</summary>
    public Ended? Runs =>
        Slot is { Phase: SlotPhase.Started } slot ? new($"{slot.Id.Resource} runs on {slot.Owner}", slot.Reason) : null;

    /// <summary>Null: no operator has stopped the slot.</summary>
    public Ended? StoppedByOperator =>
        Slot is { } slot && Stops.By(State, slot.Id) is not null
            ? new($"an operator has {slot.Id.Resource} stopped")
            : null;

    /// <param name="what">What is true of the resource now.</param>
    public Ended Of(string what) =>
        Slot is { } slot ? new($"{slot.Id.Resource} {what}")
        : SlotId.TryParse(Subject, out _) ? Gone
        : Passed;
}

/// <param name="What">A clause that can be the subject of a mail.</param>
/// <param name="Why">The reason, if the log has one.</param>
internal sealed record Ended(string What, string Why = "");
