using System.Text.RegularExpressions;
using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>Gives the leader each command that a finding names as its remedy. The finding must end.</summary>
internal static partial class RemedyTrial
{
    private static readonly TimeSpan RemedyTime = TimeSpan.FromSeconds(5);

    public static void Run(World world, WorldHost host, FaultStep step)
    {
        if (world.Statements is not { } checks || !host.IsTakingPart)
            return;
        var status = checks.StatusOf(host);
        foreach (var finding in Health.Of(status).Findings)
        {
            var printed = Printed().Match(checks.Rules.Remedy(finding));
            if (!printed.Success || world.Log.Leader is not { } leader)
                continue;
            world.Hosts[leader].Submit(CommandOf(status, printed.Groups["verb"].Value, printed.Groups["name"].Value));
            world.RunFor(RemedyTime);
            var stays = Health.Of(checks.StatusOf(host)).Findings.Any(f => f.Code == finding.Code);
            checks.Expect(!stays, "remedy", status, $"{finding.Code} stays after {printed.Value}");
        }
    }

    private static Command CommandOf(ClusterStatus status, string verb, string name) =>
        verb switch
        {
            "node activate" => new Activate(new NodeId(name)),
            "resource move" => new RequestMove(SlotOf(status, name), null),
            "resource start" => new SwitchSlot(SlotOf(status, name), SwitchKind.Start),
            _ => name.Length == 0 ? new LeaveMaintenance() : new SwitchPartMaintenance([name], IsOn: false),
        };

    /// <summary>A group stands for its first member.</summary>
    private static SlotId SlotOf(ClusterStatus status, string name) =>
        SlotId.TryParse(
            status.Slots.FirstOrDefault(s => s.Group == name && s.GroupPlace == 1)?.Slot ?? name,
            out var slot
        )
            ? slot
            : throw new FormatException($"a remedy names {name}, which is neither a slot nor a group");

    [GeneratedRegex(
        @"drcm (?<verb>node activate|resource move|resource start|maintenance off)( (?<name>\S+))? (ends|starts)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: -1
    )]
    private static partial Regex Printed();
}
