using Drcm.Cli.Changing.Joining;
using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Commands;
using Command = System.CommandLine.Command;

namespace Drcm.Cli.Changing;

/// <summary><c>drcm node</c>: commands of an operator for one node, or for those of a site.</summary>
internal static class NodeCommand
{
    public static Command Create() =>
        CommandAction.Family(
            "node",
            "add or remove a node, put it on standby or activate it; confirm that a dead one is switched off",
            InviteCommand.Create(),
            JoinCommand.Create(),
            Standby(),
            Activate(),
            RemoveNodeCommand.Create(),
            ConfirmDownCommand.Create()
        );

    public static Argument<string> Name() => new("NODE") { Description = "its nodename in cm.cfg" };

    public static Argument<string> NameOrSite() =>
        new("NODE|SITE") { Description = "a nodename in cm.cfg, or site:NAME for all nodes of that site" };

    /// <summary>The node with this name, or the nodes of <c>site:NAME</c>.</summary>
    /// <exception cref="ControlException">There is no such node or site.</exception>
    public static NodeLine[] Named(ClusterStatus status, string word) =>
        status.Nodes.Where(node => node.IsNamedBy(word)).ToArray() is [_, ..] nodes
            ? nodes
            : throw new ControlException(
                $"there is no {NamedNodes.Described(word)}",
                NamedNodes.Remedy(word, status.Nodes.Select(n => n.Name), status.Nodes.Select(n => n.Site)),
                ExitCodes.Usage
            );

    private static Command Standby()
    {
        var (node, end) = (NameOrSite(), new EndOptions());
        var (gap, loss) = (OperatorAction.AcceptGap(), OperatorAction.AcceptLoss());
        var force = OperatorAction.Force("a start is known to fail, or the node's reboot would end the quorum");
        var votes = new Option<bool>("--hand-over-votes")
        {
            Description = "if a reboot of the node would end the quorum, let the remaining nodes take over the votes",
        };
        var command = new Command(
            "standby",
            "move the node's resources to other nodes and start none there until it is activated; it still votes"
        )
        {
            node,
            gap,
            loss,
            force,
            votes,
        };
        end.AddTo(command);
        return command.Moving(
            async (parsed, client, cancellationToken) =>
            {
                var name = parsed.GetRequiredValue(node);
                var request = end.Limit(
                    parsed,
                    new NodeStandbyRequest(name, parsed.GetValue(gap), parsed.GetValue(loss), parsed.GetValue(force))
                    {
                        HandsOverVotes = parsed.GetValue(votes),
                    }
                );
                return request with { Node = await NodenameAsync(client, name, cancellationToken) };
            }
        );
    }

    private static Command Activate()
    {
        var node = NameOrSite();
        return new Command("activate", "end a standby, or the wait for failback after repeated deaths") { node }.Moving(
            async (parsed, client, cancellationToken) =>
                new NodeActivateRequest(await NodenameAsync(client, parsed.GetRequiredValue(node), cancellationToken))
        );
    }

    /// <summary>The nodename for what the operator has typed. Users of pcs name a node by its full host name.</summary>
    internal static async Task<string> NodenameAsync(
        ControlClient client,
        string name,
        CancellationToken cancellationToken
    )
    {
        if (!name.Contains('.'))
            return name;
        var nodes = (await client.StatusAsync(cancellationToken)).Nodes;
        var meant = nodes.FirstOrDefault(node => node.Name == name)
            ?? nodes.FirstOrDefault(node => name.Equals(node.Hostname, StringComparison.OrdinalIgnoreCase));
        return meant?.Name ?? name;
    }
}
