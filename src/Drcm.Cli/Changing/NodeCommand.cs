using Drcm.Cli.Changing.Joining;
using Drcm.Cli.Shell.Acting;

namespace Drcm.Cli.Changing;

/// <summary><c>drcm node</c>: commands of an operator for one node.</summary>
internal static class NodeCommand
{
    public static Command Create() => CommandAction.Family(
        "node", "add or remove a node, put it on standby or activate it; confirm that a dead one is switched off",
        InviteCommand.Create(),
        JoinCommand.Create(),
        Standby(),
        Activate(),
        RemoveNodeCommand.Create(),
        ConfirmDownCommand.Create());

    public static Argument<string> Name() => new("NODE") { Description = "its nodename in cm.cfg" };

    private static Command Standby()
    {
        var (node, end, gap) = (Name(), new EndOptions(), OperatorAction.AcceptGap());
        var command = new Command("standby", "move the node's resources to other nodes and start none there until it is activated; it still votes") { node, gap };
        end.AddTo(command);
        return command.Moving((parsed, client, cancellationToken) =>
        {
            var request = end.Limit(parsed, Of(ControlProtocol.NodeStandby, parsed.GetRequiredValue(node)));
            return ByNodenameAsync(client, request with { AcceptsGap = parsed.GetValue(gap) }, cancellationToken);
        });
    }

    private static Command Activate()
    {
        var node = Name();
        return new Command("activate", "end a standby, or the wait for failback after repeated deaths") { node }
            .Moving((parsed, client, cancellationToken) => ByNodenameAsync(
                client, Of(ControlProtocol.NodeActivate, parsed.GetRequiredValue(node)), cancellationToken));
    }

    /// <summary>Users of pcs name a node by its full host name.</summary>
    internal static async Task<ControlRequest> ByNodenameAsync(
        ControlClient client, ControlRequest request, CancellationToken cancellationToken)
    {
        if (request.Node is not { } name || !name.Contains('.')) return request;
        var nodes = (await client.StatusAsync(cancellationToken)).Nodes;
        var meant = nodes.FirstOrDefault(node => node.Name == name)
            ?? nodes.FirstOrDefault(node => name.Equals(node.Hostname, StringComparison.OrdinalIgnoreCase));
        return request with { Node = meant?.Name ?? name };
    }

    private static ControlRequest Of(string command, string node) => new(ControlProtocol.Version, command, Node: node);
}
