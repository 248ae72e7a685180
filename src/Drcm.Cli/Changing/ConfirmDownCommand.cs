using Drcm.Cli.Shell.Acting;

namespace Drcm.Cli.Changing;

/// <summary><c>drcm node confirm-down</c>: an operator confirms that a host is off. A wrong confirmation lets resources
/// run twice, so the command asks.</summary>
internal static class ConfirmDownCommand
{
    private const string Explanation =
        "confirm that a node which is down is switched off, so that other nodes may start the resources it may still "
        + "run (state unknown); or that a host no longer runs the DataReel Cluster Manager. "
        + "Check it first: if the host still runs, its resources run twice. Refused while the node is up or reachable";

    public static Command Create()
    {
        var node = NodeCommand.NameOrSite();
        var reason = new Option<string?>("--reason")
        {
            Description = $"why you are sure, for the log; at most {ControlProtocol.ReasonCharsMax} characters",
            HelpName = "TEXT",
        };
        var yes = new Option<bool>("--yes") { Description = "do not ask" };
        return new Command("confirm-down", Explanation) { node, reason, yes }.Changing(
            async (parsed, client, cancellationToken) =>
            {
                var name = parsed.GetRequiredValue(node);
                if (Sites.NameIn(name) is not null)
                    name = await OfSiteAsync(parsed.Terminal, name, parsed.GetValue(yes), client, cancellationToken);
                else if (!parsed.GetValue(yes))
                    Ask(parsed.Terminal, name, await client.StatusAsync(cancellationToken));
                return new ConfirmDownRequest(name, parsed.GetValue(reason));
            }
        );
    }

    /// <returns>The name for the request. A site of one node becomes that node, because the survivor of a pair accepts
    /// its name without a leader.</returns>
    /// <exception cref="ControlException">There is no such site, or the user did not confirm.</exception>
    private static async Task<string> OfSiteAsync(
        Terminal terminal,
        string site,
        bool isConfirmed,
        ControlClient client,
        CancellationToken cancellationToken
    )
    {
        var status = await client.StatusAsync(cancellationToken);
        var nodes = NodeCommand.Named(status, site);
        if (!isConfirmed)
        {
            Confirmation.Ask(
                terminal,
                "confirm-down",
                string.Concat(nodes.Select(node => $"{Holdings(node, status)}\n"))
                    + "Other nodes will start these resources at once. If a host still runs, its resources run twice.",
                site,
                "that each of these hosts is switched off",
                $"give --yes when you have seen that these hosts are off: {Hosts(nodes)}"
            );
            if (Hosts(NodeCommand.Named(await client.StatusAsync(cancellationToken), site)) != Hosts(nodes))
                throw ControlException.Invalid($"{site} has other hosts by now", "run the command again");
        }
        return nodes is [var only] ? only.Name : site;
    }

    private static string Hosts(NodeLine[] nodes) => string.Join(", ", nodes.Select(node => node.Hostname));

    private static string Holdings(NodeLine node, ClusterStatus status)
    {
        var held = status.Slots.Where(s => s.Owner == node.Name || s.LeftTo == node.Name).Select(s => s.Slot);
        var what = string.Join(", ", held.DefaultIfEmpty("nothing according to the log"));
        return $"{node.Name} (host {node.Hostname}, {node.Address}) owns {what}.";
    }

    /// <exception cref="ControlException">The user did not confirm, or there is no terminal.</exception>
    private static void Ask(Terminal terminal, string node, ClusterStatus status)
    {
        if (status.Nodes.Any(line => line.Name == node && line.RunsOriginal))
        {
            var left = status.Slots.Where(slot => slot.LeftTo == node).Select(slot => slot.Slot).ToList();
            Confirmation.Ask(
                terminal,
                "confirm-down",
                $"{node} ran the DataReel Cluster Manager. Other nodes will start its resources at once: "
                    + $"{(left.Count == 0 ? "none now" : string.Join(", ", left))}.\n"
                    + $"If that program or one of its resources still runs on {node}, they run twice.",
                node,
                "that both are stopped",
                "give --yes when you have seen that they are stopped"
            );
            return;
        }
        var held = status.Slots.Where(slot => slot.Owner == node).Select(slot => slot.Slot).ToList();
        var follows =
            held.Count == 0
                ? $"{node} owns nothing according to the log."
                : $"Other nodes will start the resources of {node} at once: {string.Join(", ", held)}.";
        Confirmation.Ask(
            terminal,
            "confirm-down",
            $"{follows}\nIf that host still runs, its resources run twice.",
            node,
            "that it is switched off",
            "give --yes when you have seen that the host is off"
        );
    }
}
