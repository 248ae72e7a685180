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

/// <summary><c>drcm node remove</c>: applies a cm.cfg without the node, then has its daemon end.</summary>
internal static class RemoveNodeCommand
{
    /// <summary>The voters change in a few entries of the log, and perhaps after an election.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private static readonly string NotYet = RefusalCode.NotYet.Word();

    public static Command Create()
    {
        var (node, options) = (NodeCommand.Name(), new ApplyOptions(alwaysAsks: true));
        var command = new Command(
            "remove", "take a node out of cm.cfg: its resources get new home nodes and move there, and its daemon ends")
        {
            node,
        };
        return options.AddTo(command).Asking(async (parsed, client, cancellationToken) =>
        {
            var choices = options.Of(parsed) with { Waits = true };
            var file = await FileInForce.ReadAsync(parsed, client, cancellationToken);
            var name = parsed.GetRequiredValue(node);
            var before = await client.StatusAsync(cancellationToken);
            var text = Without(name, file, before);
            await RequireSuccessorsAsync(name, text, before, client, cancellationToken);
            choices = choices with
            {
                Basis = file,
                Warning = $"{name} leaves the cluster. {WhatIsLeft(text)}",
                LastCheck = status =>
                {
                    RequireOtherCopies(name, status);
                    return RequireSuccessorsAsync(name, text, status, client, cancellationToken);
                },
            };
            var exit = await ApplyCommand.RunAsync($"cm.cfg without {name}", text, choices, client, cancellationToken);
            if (choices.IsDryRun) return exit;
            if (exit == ExitCodes.Success)
                return await EndDaemonAsync(name, file, choices.AsJson, client, cancellationToken);
            if (exit == ExitCodes.Failed && (await client.PreviewAsync(text, cancellationToken)).IsInForce)
            {
                await Console.Error.WriteLineAsync(
                    $"drcm: cm.cfg no longer has {name}, but its daemon still runs; undo that with drcm config "
                    + $"rollback, or correct the error, and {KeepRunning(name)}; then run systemctl disable --now "
                    + $"drcm on {name}");
            }
            return exit;
        });
    }

    /// <exception cref="ControlException">The node cannot be removed.</exception>
    private static string Without(string name, FileInForce file, ClusterStatus status)
    {
        if (!status.Nodes.Any(n => n.Name == name))
        {
            throw ControlException.NotFound(
                $"the cluster has no node {name}", Nearest.Remedy(name, [.. status.Nodes.Select(n => n.Name)]));
        }
        if (name == status.Cluster.Node)
        {
            // Its daemon stops reading the log before the removal is complete.
            throw ControlException.Invalid(
                $"{name} cannot remove itself",
                status.Nodes.Length > 1 ? "run this on a node that stays" : "end drcm with systemctl stop drcm");
        }
        RequireOtherCopies(name, status);
        if (status.Cluster.FeatureLevel < FeatureLevel.Fourth
            && status.Slots.FirstOrDefault(s => s.Home == name && s.StoppedWith is not null) is { } stopped)
        {
            throw ControlException.NeedsUpgrade(
                $"{stopped.Resource} is stopped, and nodes of the earlier release would start it when {name} is gone",
                "upgrade all nodes first, or start it");
        }
        var owners = new Dictionary<SlotId, NodeId>();
        foreach (var slot in status.Slots)
        {
            if (slot.Owner is { } owner && SlotId.TryParse(slot.Slot, out var id)) owners[id] = new NodeId(owner);
        }
        var ready = status.Nodes.Where(n => n is { Status: NodeStatus.Up, Standby: StandbyKind.None });
        var removal = new NodeRemoval(
            file.Text, new NodeId(name), owners, ready.Select(n => new NodeId(n.Name)).ToHashSet());
        if (removal.Obstacles.IsEmpty) return removal.Text;
        foreach (var obstacle in removal.Obstacles) Console.Error.WriteLine(obstacle.Render(file.Path));
        throw ControlException.Invalid(
            $"{name} is still needed, nothing was changed", "change these lines first with drcm config edit");
    }

    private static void RequireOtherCopies(string name, ClusterStatus status)
    {
        if (OnlyCopies.On(name, status) is not { } data) return;
        throw ControlException.Invalid(
            $"{name} may have data that no other node has, so nothing was changed: {data.Why}", data.Remedy);
    }

    /// <exception cref="ControlException">Something that runs on the node cannot move to another one now.</exception>
    private static async Task RequireSuccessorsAsync(
        string name, string text, ClusterStatus status, ControlClient client, CancellationToken cancellationToken)
    {
        SlotLine[] own = [.. status.Slots.Where(s => s.Owner == name)];
        if (own.FirstOrDefault(s => status.Cluster.InMaintenance || s.MaintainedWith is not null) is { } held)
        {
            throw ControlException.Invalid(
                $"{held.Resource} cannot leave {name} during a maintenance, so nothing was changed",
                $"end it with drcm maintenance off {held.MaintainedWith}".TrimEnd());
        }
        // A copy that has no other node ends with its node.
        SlotLine[] moving = [.. own.Where(s => s.IsRunning && (s.Home != name || s.Backups is not []))];
        if (moving is []) return;
        // With a new home, a slot begins without its failures, and so the forecast does not know them.
        foreach (var slot in moving.Where(s => s.Home == name))
        {
            if (slot.Failures.FirstOrDefault(f => f.IsBarred && f.Node != name) is not { } failed) continue;
            throw ControlException.Invalid(
                $"{slot.Resource} has failed on {failed.Node} and might move there, so nothing was changed",
                $"correct that, then run drcm resource clear {ShellWords.Quoted(slot.Slot)}");
        }
        var plan = await client.ForecastAsync(
            new ControlRequest(ControlProtocol.Version, ControlProtocol.ConfigApply, File: text), cancellationToken);
        foreach (var outage in plan.Outages.Where(o => o.LastsMs is null))
        {
            if (moving.FirstOrDefault(s => s.Resource == outage.Slot.Split('@')[0]) is not { } lost) continue;
            throw ControlException.Invalid(
                $"{lost.Resource} would stay down, so nothing was changed: {outage.Why}",
                "make another node ready for it first");
        }
    }

    private static string WhatIsLeft(string text)
    {
        if (CmConfigReader.Read(text).Definition is not { } next) return "";
        var survival = Survival.On(new LinuxHost(), next);
        return survival.Survives is [var first, ..]
            ? $"The rest survives {first}."
            : $"The rest does not survive {survival.StopsFor[0]}.";
    }

    /// <summary>Until then, the node may have the primary of a database.</summary>
    private static string KeepRunning(string name) =>
        $"leave drcm running there until drcm why {ShellWords.Quoted(name)} no longer knows the node";

    /// <returns>The exit code.</returns>
    private static async Task<int> EndDaemonAsync(
        string name, FileInForce former, bool asJson, ControlClient client, CancellationToken cancellationToken)
    {
        var request = new ControlRequest(
            ControlProtocol.Version, ControlProtocol.NodeDismiss, Node: name, File: former.Text);
        var began = Stopwatch.GetTimestamp();
        var answer = await client.CommandAsync(request, cancellationToken);
        while (answer.Refusal == NotYet && Stopwatch.GetElapsedTime(began) < Patience)
        {
            await Task.Delay(Pause, cancellationToken);
            answer = await client.CommandAsync(request, cancellationToken);
        }
        if (answer.Outcome != CommandOutcome.Committed)
        {
            throw new ControlException(
                $"cm.cfg no longer has {name}, but {string.Join("; ", answer.Lines)}",
                KeepRunning(name), ExitCodes.Failed);
        }
        foreach (var line in answer.Lines) await (asJson ? Console.Error : Console.Out).WriteLineAsync(line);
        return ExitCodes.Success;
    }
}
