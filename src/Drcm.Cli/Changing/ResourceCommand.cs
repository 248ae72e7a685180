using Drcm.Cli.Shell.Acting;

namespace Drcm.Cli.Changing;

/// <summary><c>drcm resource</c>: commands with which an operator decides whether and where a resource runs.</summary>
internal static class ResourceCommand
{
    public static Command Create() =>
        CommandAction.Family(
            "resource",
            "move, stop, start or restart a resource; forget its failures",
            Move(),
            Stop(),
            Start(),
            Restart(),
            Clear()
        );

    private static Command Stop()
    {
        var (resource, end) = (Name(), new EndOptions());
        var command = new Command("stop", "stop a resource; it stays stopped on every node until it is started here")
        {
            resource,
        };
        end.AddTo(command);
        return command.Moving(
            async (parsed, client, cancellationToken) =>
                end.Limit(
                    parsed,
                    new ResourceStopRequest(
                        await SlotOrGroupAsync(client, parsed.GetRequiredValue(resource), cancellationToken)
                    )
                )
        );
    }

    private static Command Start()
    {
        var resource = Name();
        var command = new Command("start", "start a resource that was stopped here") { resource };
        return command.Moving(
            async (parsed, client, stop) =>
                new ResourceStartRequest(await SlotOrGroupAsync(client, parsed.GetRequiredValue(resource), stop))
        );
    }

    private static Command Restart()
    {
        var resource = Name();
        var command = new Command(
            "restart",
            "stop a resource and start it again on the same node; if several nodes run it, one after the other"
        );
        command.Arguments.Add(resource);
        return command.Moving(
            async (parsed, client, stop) =>
                new ResourceRestartRequest(
                    await SlotOrGroupAsync(client, parsed.GetRequiredValue(resource), stop, mayBeOnSeveral: true)
                )
        );
    }

    private static Command Move()
    {
        var resource = Name();
        var node = new Argument<string?>("NODE")
        {
            Description = "the node that has to run it; default: cancel an earlier move",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var (end, gap, loss) = (new EndOptions(), OperatorAction.AcceptGap(), OperatorAction.AcceptLoss());
        var force = OperatorAction.Force("its start is known to fail there");
        var command = new Command(
            "move",
            "move a resource: its owner stops it, then NODE starts it. It stays there until that node dies or the "
                + "move is cancelled"
        )
        {
            resource,
            node,
            gap,
            loss,
            force,
        };
        end.AddTo(command);
        return command.Moving(
            async (parsed, client, cancellationToken) =>
                end.Limit(
                    parsed,
                    new ResourceMoveRequest(
                        await SlotAsync(client, parsed.GetRequiredValue(resource), cancellationToken),
                        parsed.GetValue(node),
                        parsed.GetValue(gap),
                        parsed.GetValue(loss),
                        parsed.GetValue(force)
                    )
                )
        );
    }

    private static Command Clear()
    {
        var resource = Name();
        var isStopped = new Option<bool>("--stopped")
        {
            Description = "its stop failed, and you have checked that it is stopped there",
        };
        var withNewRow = new Option<bool>("--with-new-row")
        {
            Description =
                "its stop failed: stop it with its present row in cm.cfg, not with the one it was started with",
        };
        var on = new Option<string?>("--on")
        {
            Description = "node where the stop failed; default: the owner",
            HelpName = "NODE",
        };
        var yes = new Option<bool>("--yes") { Description = "do not ask" };
        return new Command(
            "clear",
            "forget the failures of a resource, so that nodes may try it again at once; or resolve a failed stop"
        )
        {
            resource,
            isStopped,
            withNewRow,
            on,
            yes,
        }.Moving(
            async (parsed, client, cancellationToken) =>
            {
                var name = parsed.GetRequiredValue(resource);
                var (stopped, byRow, node) = (
                    parsed.GetValue(isStopped),
                    parsed.GetValue(withNewRow),
                    parsed.GetValue(on)
                );
                CheckClearOptions(parsed, name, stopped, byRow);
                if (!stopped && !byRow)
                    return new ResourceClearRequest(await SlotOrGroupAsync(client, name, cancellationToken));
                var slot =
                    ResourceId.TryParse(name, out _) && node is not null
                        ? name
                        : await SlotAsync(client, name, cancellationToken, mayHaveLeft: true);
                if (stopped && !parsed.GetValue(yes))
                {
                    Confirmation.Ask(
                        parsed.Terminal,
                        "clear --stopped",
                        $"If {name} still runs there, it will run twice.",
                        name,
                        $"that it is stopped{(node is null ? " on its owner" : $" on {node}")}",
                        "give --yes when you have looked"
                    );
                }
                return stopped ? new ResourceStoppedRequest(slot, node) : new ResourceStopByNewRowRequest(slot, node);
            }
        );
    }

    /// <exception cref="ControlException">The options do not fit each other, or a group.</exception>
    private static void CheckClearOptions(ParseResult parsed, string name, bool stopped, bool byRow)
    {
        if (stopped && byRow)
            throw new ControlException(
                "--stopped and --with-new-row exclude each other",
                "a stopped resource needs no stop",
                ExitCodes.Usage
            );
        if ((stopped || byRow) && Array.Find(["--dry-run", "--wait"], parsed.GetValue<bool>) is { } option)
        {
            throw new ControlException(
                "no forecast can tell whether a failed stop ends",
                $"leave out {option}",
                ExitCodes.Usage
            );
        }
        var isGroup = GroupDefinition.NicknameIn(name) is not null;
        if (isGroup && (stopped || byRow))
            throw new ControlException(
                $"{name} is a group",
                "name the member whose stop failed; drcm status shows it",
                ExitCodes.Usage
            );
    }

    private static Argument<string> Name() =>
        new("RESOURCE")
        {
            Description = "its nickname, or that of its group. If not unique: kind:nickname or kind:nickname@home",
        };

    /// <summary>Resolves a name from the command line to a slot or a group.</summary>
    /// <exception cref="ControlException">The name matches no resource, or several.</exception>
    internal static async Task<string> SlotOrGroupAsync(
        ControlClient client,
        string name,
        CancellationToken cancellationToken,
        bool mayBeOnSeveral = false
    ) =>
        GroupDefinition.NicknameIn(name) is null
            ? await SlotAsync(client, name, cancellationToken, mayBeOnSeveral: mayBeOnSeveral, mayBeGroup: true)
            : name;

    /// <summary>Resolves a name from the command line to a slot, <c>kind:nickname@home</c>.</summary>
    /// <param name="mayHaveLeft">A resource that is no longer in the configuration may still run on a node.</param>
    /// <param name="mayBeOnSeveral">If several nodes list the resource as their own, it is named without a
    /// node.</param>
    /// <param name="mayBeGroup">False: the first member stands for a group.</param>
    /// <exception cref="ControlException">The name matches no resource, or several.</exception>
    private static async Task<string> SlotAsync(
        ControlClient client,
        string name,
        CancellationToken cancellationToken,
        bool mayHaveLeft = false,
        bool mayBeOnSeveral = false,
        bool mayBeGroup = false
    )
    {
        if (SlotId.TryParse(name, out _))
            return name;
        var all = (await client.StatusAsync(cancellationToken)).Slots;
        if (GroupDefinition.NicknameIn(name) is not null)
        {
            return all.FirstOrDefault(slot => slot.Group == name)?.Slot
                ?? throw ControlException.NotFound(
                    $"there is no {name} in this cluster",
                    "drcm status lists groups with their members"
                );
        }
        var slots = all.Where(slot => slot.Nickname == name || $"{slot.Kind}:{slot.Nickname}" == name).ToList();
        if (slots.Count == 0 && !all.Any(slot => slot.Group == $"group:{name}"))
        {
            var services = all.Where(slot => slot.Kind == ResourceKind.Service.Word());
            slots.AddRange(services.Where(slot => ServiceDefinition.IsSameUnit(slot.Description, name)));
        }
        return slots switch
        {
            [var one] => one.Slot,
            [var one, ..] when mayBeOnSeveral && slots.All(slot => slot.Resource == one.Resource) =>
                $"{one.Kind}:{one.Nickname}",
            _ when !mayHaveLeft
                    && all.FirstOrDefault(slot => slot.Group == $"group:{name}") is { } member
                    && slots.All(slot => slot.Group == member.Group) => mayBeGroup ? member.Group! : member.Slot,
            [] when mayHaveLeft && ResourceId.TryParse(name, out _) => name,
            [] => throw ControlException.NotFound(
                $"there is no resource {name}",
                Nearest.Remedy(
                    name,
                    [.. all.Select(slot => $"{slot.Kind}:{slot.Nickname}").Distinct(StringComparer.Ordinal)]
                )
            ),
            _ => throw ControlException.Invalid(
                $"{name} is more than one resource",
                $"name one: {string.Join(", ", slots.Select(slot => slot.Slot))}",
                ExitCodes.Usage
            ),
        };
    }
}
