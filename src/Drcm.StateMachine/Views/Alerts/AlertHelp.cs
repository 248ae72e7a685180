using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.StateMachine.Views.Alerts;

/// <summary>What to do about an incident, and the commands to use.</summary>
/// <param name="Do">One sentence or two.</param>
/// <param name="Type">Commands.</param>
public sealed record AlertHelp(string Do, ImmutableArray<string> Type)
{
    /// <param name="state">The state when the alert is sent. A command that it would refuse is left out.</param>
    public static AlertHelp Of(IncidentKind kind, string subject, ClusterState state) =>
        IncidentRow.Of(kind).Help(new IncidentNames(subject, state));
}

/// <summary>Names for the text and the commands of an <see cref="AlertHelp"/>. A command that changes something is a
/// list, which is empty if the leader would refuse it.</summary>
/// <param name="Subject">A node, a slot, or a row of <c>[CM_ALERTS]</c>.</param>
internal sealed record IncidentNames(string Subject, ClusterState State)
{
    public bool IsSlot => SlotId.TryParse(Subject, out _);

    public bool IsFilesystem => SlotId.TryParse(Subject, out var slot) && slot.Resource.Kind == ResourceKind.Filesystem;

    /// <summary>The subject as a word of a command.</summary>
    public string Quoted => ShellWords.Quoted(Subject);

    /// <summary>The resource of a slot as a word of a command, without its home node.</summary>
    public string Resource =>
        SlotId.TryParse(Subject, out var slot) ? ShellWords.Quoted(slot.Resource.ToString()) : Quoted;

    /// <summary>The command that shows all databases of the slot's kind.</summary>
    public string KindStatus =>
        SlotId.TryParse(Subject, out var slot) && slot.Resource.Kind.IsDatabase()
            ? slot.Resource.Kind.Command("status")
            : "drcm status";

    /// <summary>The command that ends the slot's maintenance; null: it is in none.</summary>
    public string? MaintenanceOff =>
        Slot is { } slot && Maintenance.Covers(State, slot.Id) ? Maintenance.EndingCommand(State, slot.Id) : null;

    /// <summary>The name of a resource with several slots would be ambiguous.</summary>
    public IEnumerable<string> Clear =>
        Slot is { } slot && IsAccepted(new ClearFailures(slot.Id))
            ? [$"drcm resource clear {(State.SlotsOf(slot.Id.Resource).Count() == 1 ? Resource : Quoted)}"]
            : [];

    /// <summary>Only the daemon on which a stop has failed takes this command.</summary>
    public IEnumerable<string> ClearStopped =>
        Slot is { Phase: SlotPhase.Unknown, IsOccupied: false, Owner: { } owner }
        && State.Nodes.GetValueOrDefault(owner)?.Status == NodeStatus.Up
            ? [$"drcm resource clear {Quoted} --stopped"]
            : [];

    /// <summary>For the node, or for the slot's owner. It is judged as if that host were switched off by now.</summary>
    public IEnumerable<string> ConfirmDown =>
        (IsSlot ? Slot?.Owner : new NodeId(Subject)) is { } node && IsAccepted(new ConfirmFenced(node, ""))
            ? [$"drcm node confirm-down {ShellWords.Quoted(node)}"]
            : [];

    public IEnumerable<string> Standby =>
        State.Definition is not null
        && IsAccepted(Completion.Of(new SetStandby(new NodeId(Subject)), State, PredictedView.Of(State, default)))
            ? [$"drcm node standby {Quoted}"]
            : [];

    private SlotState? Slot => SlotId.TryParse(Subject, out var slot) ? State.Slots.GetValueOrDefault(slot) : null;

    private bool IsAccepted(Command command) =>
        State.Definition is not null && !Decider.Decide(State, command).Events.IsEmpty;
}
