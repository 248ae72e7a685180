using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>A command that a finding names, and that an operator can run without knowing more than the status.
/// </summary>
internal sealed record Remedy(string Text, Command Command)
{
    /// <summary>The first such command among those that the status page offers for copying; null: there is none.
    /// </summary>
    public static Remedy? In(ClusterStatus status, string text) =>
        new RemedyCommands(status)
            .In(text)
            .Select(line => CommandOf(status, line.Split(' ')) is { } command ? new Remedy(line, command) : null)
            .FirstOrDefault(remedy => remedy is not null);

    private static Command? CommandOf(ClusterStatus status, string[] words) =>
        words switch
        {
            ["drcm", "node", "activate", var node] => new Activate(new NodeId(node)),
            ["drcm", "resource", "move", var name] => new RequestMove(SlotOf(status, name), null),
            ["drcm", "resource", "move", var name, var node] when status.DirectoryCopies.Any(c => c.HoldsFailback) =>
                new RequestMove(SlotOf(status, name), new NodeId(node)),
            ["drcm", "resource", "start", var name] => new SwitchSlot(SlotOf(status, name), SwitchKind.Start)
            {
                Group = GroupDefinition.NicknameIn(name) ?? "",
            },
            ["drcm", "resource", "clear", var name] => new ClearFailures(SlotOf(status, name))
            {
                Group = GroupDefinition.NicknameIn(name) ?? "",
            },
            ["drcm", "maintenance", "off"] => new LeaveMaintenance(),
            ["drcm", "maintenance", "off", var name] => new SwitchPartMaintenance([name], IsOn: false),
            _ => null,
        };

    /// <summary>A group stands for its first member.</summary>
    private static SlotId SlotOf(ClusterStatus status, string name) =>
        SlotId.TryParse(
            status.Slots.FirstOrDefault(s => s.Group == name && s.GroupPlace == 1)?.Slot ?? name,
            out var slot
        )
            ? slot
            : throw new FormatException($"a remedy names {name}, which is neither a slot nor a group");
}
