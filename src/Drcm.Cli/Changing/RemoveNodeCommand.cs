using System.Diagnostics;
using Drcm.Cli.Configuration;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Editing;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Command = System.CommandLine.Command;

namespace Drcm.Cli.Changing;

/// <summary><c>drcm node remove</c>: moves the resources of a node, applies a cm.cfg without it, and has its
/// daemon end.</summary>
internal static class RemoveNodeCommand
{
    /// <summary>The voters change in a few entries of the log, and perhaps after an election.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private static readonly string NotYet = RefusalCode.NotYet.Word();

    public static Command Create()
    {
        var (node, options) = (NodeCommand.Name(), new ApplyOptions(alwaysAsks: true));
        var command = new Command(
            "remove",
            "take a node out of cm.cfg: its resources get new home nodes and move there, and its daemon ends"
        )
        {
            node,
        };
        return options
            .AddTo(command)
            .Asking(
                async (parsed, client, cancellationToken) =>
                {
                    var file = await FileInForce.ReadAsync(parsed, client, cancellationToken);
                    return await RunAsync(
                        parsed.Terminal,
                        parsed.GetRequiredValue(node),
                        file,
                        options.Of(parsed),
                        client,
                        cancellationToken
                    );
                }
            );
    }

    private static async Task<int> RunAsync(
        Terminal terminal,
        string name,
        FileInForce file,
        ApplyOptions.Choices chosen,
        ControlClient client,
        CancellationToken cancellationToken
    )
    {
        var before = await client.StatusAsync(cancellationToken);
        var text = Without(terminal, name, file, before);
        var evacuation = await Evacuation.PlanAsync(name, text, before, client, cancellationToken);
        if (chosen.Config is { } config)
            ClusterCheck.RequireRoom(config, before, name);
        ControlException? interruption = null;
        var choices = chosen with
        {
            Waits = true,
            Basis = file,
            Warning = $"{name} leaves the cluster. {WhatIsLeft(text)}{WhatItKeeps(name, before)}",
            Prepare = async status =>
            {
                RequireOtherCopies(name, status);
                evacuation = await Evacuation.PlanAsync(name, text, status, client, cancellationToken);
                interruption = InterruptedMoves(name);
                await evacuation.RunAsync(terminal, chosen.AsJson, cancellationToken);
                interruption = InterruptedChange(name);
            },
        };
        try
        {
            var exit = await ApplyCommand.RunAsync(
                terminal,
                $"cm.cfg without {name}",
                text,
                choices,
                client,
                cancellationToken
            );
            if (choices.IsDryRun)
                return exit;
            if (exit == ExitCodes.Success)
            {
                await evacuation.EndAsync(cancellationToken);
                return await EndDaemonAsync(terminal, name, file, choices.AsJson, client, cancellationToken);
            }
            if (exit == ExitCodes.Failed && (await client.PreviewAsync(text, cancellationToken)).IsInForce)
            {
                await terminal.Error.WriteLineAsync(
                    $"drcm: cm.cfg no longer has {name}, but its daemon still runs; undo that with drcm config "
                        + $"rollback, or correct the error, and {EndByHand(name)}",
                    CancellationToken.None
                );
            }
            return exit;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested && interruption is not null)
        {
            throw interruption;
        }
    }

    private static ControlException InterruptedMoves(string name) =>
        new(
            $"{name} stays in the cluster, but the moves that have begun continue",
            "repeat the removal, or cancel each move with drcm resource move RESOURCE",
            ExitCodes.Interrupted
        );

    private static ControlException InterruptedChange(string name) =>
        new(
            $"the resources have left {name}, and its daemon may still run",
            $"if cm.cfg still has {name}, repeat the removal. Otherwise {EndByHand(name)}",
            ExitCodes.Interrupted
        );

    /// <exception cref="ControlException">The node cannot be removed.</exception>
    private static string Without(Terminal terminal, string name, FileInForce file, ClusterStatus status)
    {
        if (!status.Nodes.Any(n => n.Name == name))
        {
            // After a repeated command, the nearest name is that of a node that has to stay.
            throw ControlException.NotFound($"the cluster has no node {name}", "drcm status lists its nodes");
        }
        if (name == status.Cluster.Node)
        {
            // Its daemon stops reading the log before the removal is complete.
            throw ControlException.Invalid(
                $"{name} cannot remove itself",
                status.Nodes.Length > 1 ? "run this on a node that stays" : "end drcm with systemctl stop drcm"
            );
        }
        RequireOtherCopies(name, status);
        if (status.Cluster.FeatureLevel < FeatureLevel.Fourth)
            RequireNoOlderHeir(name, status);
        var owners = new Dictionary<SlotId, NodeId>();
        foreach (var slot in status.Slots)
        {
            if (slot.Owner is { } owner && SlotId.TryParse(slot.Slot, out var id))
                owners[id] = new NodeId(owner);
        }
        var ready = status.Nodes.Where(n => n is { Status: NodeStatus.Up, Standby: StandbyKind.None });
        var removal = new NodeRemoval(
            file.Text,
            new NodeId(name),
            owners,
            ready.Select(n => new NodeId(n.Name)).ToHashSet()
        );
        if (removal.Obstacles.IsEmpty)
            return removal.Text;
        foreach (var obstacle in removal.Obstacles)
            terminal.Error.WriteLine(obstacle.Render(file.Path));
        throw ControlException.Invalid(
            $"{name} is still needed, nothing was changed",
            "change these lines first with drcm config edit"
        );
    }

    /// <summary>Earlier releases make mistakes when a resource gets a new home node.</summary>
    private static void RequireNoOlderHeir(string name, ClusterStatus status)
    {
        var older = status
            .Nodes.Where(n => n.Status == NodeStatus.Up && n.Name != name)
            .Select(n => n.Name)
            .Intersect(status.UpgradeWaitsFor.Select(behind => behind.Node), StringComparer.Ordinal)
            .ToArray();
        foreach (var slot in status.Slots.Where(s => s.Home == name))
        {
            if (slot.StoppedWith is not null)
            {
                throw ControlException.NeedsUpgrade(
                    $"{slot.Resource} is stopped, and nodes of the earlier release would start it when {name} is gone",
                    "upgrade all nodes first, or start it"
                );
            }
            // Such a node never stops the former slot of a group that it runs.
            if (older.FirstOrDefault(slot.Backups.Contains) is not { } heir)
                continue;
            throw ControlException.NeedsUpgrade(
                $"{heir} has an earlier release, and cannot become the home of {slot.Resource}; nothing was changed",
                $"upgrade {heir} first"
            );
        }
    }

    private static void RequireOtherCopies(string name, ClusterStatus status)
    {
        if (OnlyCopies.On(name, status) is not { } data)
            return;
        throw ControlException.Invalid(
            $"{name} may have data that no other node has, so nothing was changed: {data.Why}",
            data.Remedy
        );
    }

    private static string WhatIsLeft(string text)
    {
        if (CmConfigReader.Read(text).Definition is not { } next)
            return "";
        var survival = Survival.On(new LinuxHost(), next);
        return survival.Survives is [var first, ..]
            ? $"The rest survives {first}."
            : $"The rest does not survive {survival.StopsFor[0]}.";
    }

    /// <summary>The cluster forgets these paths with the node, and its host may be erased next.</summary>
    private static string WhatItKeeps(string name, ClusterStatus status) =>
        status.SetAside.Where(l => l.Node == name && l.Until is null).Select(l => l.Path).ToArray() is [_, ..] paths
            ? $" Data that may exist nowhere else stay on its host, in {Words.List(paths)}."
            : "";

    /// <summary>Until then, the node may have the primary of a database.</summary>
    private static string KeepRunning(string name) =>
        $"leave drcm running there until drcm why {ShellWords.Quoted(name)} no longer knows the node";

    private static string EndByHand(string name) =>
        $"{KeepRunning(name)}; then run systemctl disable --now drcm on {name}";

    /// <returns>The exit code.</returns>
    private static async Task<int> EndDaemonAsync(
        Terminal terminal,
        string name,
        FileInForce former,
        bool asJson,
        ControlClient client,
        CancellationToken cancellationToken
    )
    {
        var request = new NodeDismissRequest(name, former.Text);
        var began = Stopwatch.GetTimestamp();
        var answer = await client.CommandAsync(request, cancellationToken);
        while (answer.Refusal == NotYet && Stopwatch.GetElapsedTime(began) < Timeout)
        {
            await Task.Delay(Pause, cancellationToken);
            answer = await client.CommandAsync(request, cancellationToken);
        }
        if (answer.Outcome != CommandOutcome.Committed)
        {
            throw new ControlException(
                $"cm.cfg no longer has {name}, but {string.Join("; ", answer.Lines)}",
                KeepRunning(name),
                ExitCodes.Failed
            );
        }
        foreach (var line in answer.Lines)
            await (asJson ? terminal.Error : terminal.Out).WriteLineAsync(line, CancellationToken.None);
        return ExitCodes.Success;
    }
}
