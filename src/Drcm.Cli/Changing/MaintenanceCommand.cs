using Drcm.Cli.Shell.Acting;

namespace Drcm.Cli.Changing;

/// <summary><c>drcm maintenance</c>: the cluster, or a part of it, is left as it is. Leases still apply: if a node's
/// lease ends, its exclusive resources are released.</summary>
internal static class MaintenanceCommand
{
    /// <summary>Distinguishes a node from a resource with the same name.</summary>
    private const string Node = "node:";

    public static Command Create()
    {
        var off = Names("the maintenance of the whole cluster");
        return CommandAction.Family(
            "maintenance",
            "keep the cluster, or parts of it, from being started, moved and stopped; "
                + "a node that is cut off from the others still stops its exclusive resources",
            On(),
            new Command("off", "end maintenance: drcm adopts what runs, and starts what does not") { off }.Moving(
                async (parsed, client, stop) =>
                    parsed.GetValue(off) is { Length: > 0 } names
                        ? new PartMaintenanceOffRequest(await PartsAsync(client, names, stop))
                        : new MaintenanceOffRequest()
            )
        );
    }

    private static Command On()
    {
        var (on, end) = (Names("the whole cluster"), new EndOptions());
        var force = OperatorAction.Force("a start, stop or move is under way; otherwise wait up to 2 minutes for it");
        var command = new Command("on", "begin maintenance. It includes what moves together with a named part")
        {
            on,
            force,
        };
        end.AddTo(command);
        return command.Moving(
            async (parsed, client, stop) =>
            {
                MaintenanceStartRequest request = parsed.GetValue(on) is { Length: > 0 } names
                    ? new PartMaintenanceOnRequest(await PartsAsync(client, names, stop))
                    : new MaintenanceOnRequest();
                return end.Limit(parsed, request with { AwaitsMoves = !parsed.GetValue(force) });
            }
        );
    }

    private static Argument<string[]> Names(string otherwise) =>
        new("NAME")
        {
            Description = $"a node, a resource as in drcm resource, or group:nickname; default: {otherwise}",
            Arity = ArgumentArity.ZeroOrMore,
        };

    /// <summary>The nodes, slots and groups that the operator's names mean.</summary>
    private static async Task<ImmutableArray<string>> PartsAsync(
        ControlClient client,
        string[] names,
        CancellationToken cancellationToken
    )
    {
        var status = await client.StatusAsync(cancellationToken);
        var words = ImmutableArray.CreateBuilder<string>();
        foreach (var name in names.Distinct(StringComparer.Ordinal))
        {
            var node = status.Nodes.FirstOrDefault(n => n.Name == name || $"{Node}{n.Name}" == name)?.Name;
            if (node == name && status.Slots.FirstOrDefault(s => s.Nickname == name) is { } slot)
            {
                throw ControlException.Invalid(
                    $"{name} is a node and a resource",
                    $"write {Node}{name} or {slot.Kind}:{name}",
                    ExitCodes.Usage
                );
            }
            words.Add(node ?? await ResourceCommand.SlotOrGroupAsync(client, name, cancellationToken));
        }
        return words.ToImmutable();
    }
}
