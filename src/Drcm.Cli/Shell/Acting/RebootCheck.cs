using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;

namespace Drcm.Cli.Shell.Acting;

/// <summary>Whether a node that stands by is safe to reboot.</summary>
internal static class RebootCheck
{
    /// <summary>Whether the leader has refused a standby only because the node has it already.</summary>
    /// <param name="refusal">As <see cref="CommandAnswer.Refusal"/>.</param>
    public static bool IsRepeated(ControlRequest request, string? refusal) =>
        request is NodeStandbyRequest
        && (refusal == RefusalCode.Unchanged.Word() || refusal == RefusalCode.NotEmpty.Word());

    /// <summary>A second standby succeeds if the node is safe to reboot.</summary>
    /// <param name="waits">The caller waits for the moves, and checks afterwards.</param>
    public static async Task<CommandAnswer> RepeatedAsync(
        ControlClient client,
        ControlRequest request,
        bool waits,
        CancellationToken cancellationToken
    )
    {
        var standby = (NodeStandbyRequest)request;
        return !waits && await WhyNotAsync(client, standby, cancellationToken) is [_, ..] why
            ? CommandAnswer.Refused(RefusalCode.NotEmpty, why)
            : new(CommandOutcome.Committed, 0, [$"{standby.Node} stands by already"]);
    }

    /// <summary>Asks the leader what it would answer to the same standby now. A leader below feature level 6 does not
    /// say what stays or whether the quorum would, but the status does.</summary>
    /// <returns>Why the node is not safe to reboot; empty: it is.</returns>
    public static async Task<ImmutableArray<string>> WhyNotAsync(
        ControlClient client,
        NodeStandbyRequest standby,
        CancellationToken cancellationToken
    )
    {
        var status = await client.StatusAsync(cancellationToken);
        var nodes = status.Nodes.Where(node => node.IsNamedBy(standby.Node!)).ToArray();
        if (Array.Find(nodes, node => node.Standby != StandbyKind.Operator) is { } active)
            return [$"{active.Name} no longer stands by: {active.Reason}"];
        var again = await client.ForecastAsync(
            standby with
            {
                IsForced = false,
                HandsOverVotes = false,
            },
            cancellationToken
        );
        if (again.Refusal is { } refusal && refusal != RefusalCode.Unchanged.Word())
            return again.Refused;
        var voters = status.Nodes.Where(node => node.IsVoter).ToArray();
        var left = voters.Except(nodes).Count(node => node.IsUp);
        if (
            status.Cluster is { FeatureLevel: < FeatureLevel.Sixth, Pair: null }
            && voters.Length > 2
            && left * 2 <= voters.Length
        )
            return [$"a reboot of {standby.Node} would end the quorum: {left} of {voters.Length} voters would be left"];
        return
        [
            .. from slot in status.Slots
            where nodes.Any(node => node.Name == slot.Owner) && (slot.Home != slot.Owner || !slot.Backups.IsEmpty)
            select $"{slot.Slot} is still on {slot.Owner}; drcm why {ShellWords.Quoted(slot.Slot)} says why",
        ];
    }
}
