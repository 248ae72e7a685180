using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.Cli.Shell.Acting;

/// <summary>Where a slot has to be when a command has taken effect.</summary>
/// <param name="Node">The node that has to run it; null: none may.</param>
/// <param name="Former">Token of the start that has to be over; 0: the present one may go on.</param>
internal sealed record Goal(string Slot, string? Node, long Former)
{
    /// <summary>It has to run, on whichever node.</summary>
    public bool IsAnywhere { get; init; }

    /// <summary>It may also stay stopped with one of these slots.</summary>
    public ImmutableArray<string> Excuses { get; init; } = [];

    /// <summary>The operator has asked for this slot on <see cref="Node"/>.</summary>
    public bool IsRequestedMove { get; init; }

    /// <summary>A failback that has to wait for something, such as a push. The command succeeds without it.</summary>
    public bool IsOptional { get; init; }

    /// <summary>The goals of all slots that the command stops, starts or moves, or that it names.</summary>
    public static ImmutableArray<Goal> Of(ControlRequest request, ForecastAnswer forecast, ClusterStatus before)
    {
        // The steps of its forecast are those that it waits for.
        if (request is MaintenanceStartRequest)
            return [];
        // A start that is under way keeps its token, although the forecast has it as a step.
        var tokens = before
            .Slots.Where(s =>
                s.Phase != SlotPhase.Assigned || forecast.Steps.Any(t => t.Slot == s.Slot && t.Action == StepKind.Stop)
            )
            .ToDictionary(s => s.Slot, s => s.Token);
        var named = before.Slots.Where(s => IsNamed(request, s)).ToArray();
        // The forecast expects that what fails goes on failing. Whoever clears the failures has mended their cause.
        if (request is ResourceClearRequest && named.Where(s => s.IsFailing).ToArray() is [_, ..] bad)
            return [.. bad.Select(slot => new Goal(slot.Slot, null, 0) { IsAnywhere = true })];
        // What ends by itself later is no part of the effect. What cannot start anywhere does not count either, unless
        // the command is about it.
        var goals = forecast
            .Steps.Where(s => !(s.AtMs >= forecast.EndsMs))
            .GroupBy(s => s.Slot)
            .ToDictionary(
                s => s.Key,
                s => new Goal(
                    s.Key,
                    s.Last() is { Action: StepKind.Start } last && (!last.Fails || named.Any(n => n.Slot == s.Key))
                        ? last.Node
                        : null,
                    s.Any(step => step is { Action: StepKind.Start, InPlace: false })
                        ? tokens.GetValueOrDefault(s.Key)
                        : 0
                )
            );
        foreach (var slot in named)
        {
            // The forecast may already know that the command cannot do what it says.
            if (request is ResourceMoveRequest { Target: { } node })
                goals[slot.Slot] = new Goal(slot.Slot, node, 0) { IsRequestedMove = true };
            else if (request is ClusterStopRequest)
                goals[slot.Slot] = new Goal(slot.Slot, null, 0);
            else if (request is ResourceRestartRequest && goals.GetValueOrDefault(slot.Slot) is { Node: null })
                goals[slot.Slot] = new Goal(slot.Slot, slot.Owner, slot.Token);
        }
        // A slot may go to another node than the forecast has, or come back. Where it runs is checked afterwards.
        if (request is NodeStandbyRequest)
            return [.. goals.Values.Select(g => g with { IsAnywhere = g.Node is not null })];
        if (request is NodeActivateRequest { Node: { } home })
            return [.. goals.Values, .. Failbacks(home, before).Where(g => !goals.ContainsKey(g.Slot))];
        if (request is not (ClusterStartRequest or ResourceStartRequest))
            return [.. goals.Values];
        // A start names no node, and that of a database is chosen only when its replicas have reported.
        var stopped = before
            .Slots.Where(s => !s.IsRunning && !s.IsUnconfirmed)
            .Select(s => s.Slot)
            .ToHashSet(StringComparer.Ordinal);
        return
        [
            .. goals.Values.Select(g => g with { IsAnywhere = g.Node is not null && stopped.Contains(g.Slot) }),
            .. WithoutStep(named, goals, before),
        ];
    }

    public bool IsReached(SlotLine? now) =>
        IsAnywhere
            ? (now is { IsRunning: true } && now.Token > Former)
                || (now?.StoppedWith is { } stopped && Excuses.Contains(stopped))
        : Node is null ? now is null or { Owner: null }
        : now is { IsRunning: true } && now.Owner == Node && now.Token > Former;

    /// <summary>Whether a requested move is over, because a start has failed, and all runs elsewhere again.</summary>
    /// <param name="open">The goals that are not reached.</param>
    public static bool HaveGoneBack((Goal Goal, SlotLine? Now)[] open) =>
        open.Any(o => o.Goal.IsRequestedMove)
        && open.All(o => o.Now is { IsRunning: true, MoveTarget: null })
        && open.Any(o => o.Now!.Failures.Any(f => f.Node == o.Goal.Node));

    /// <summary>A node starts or stops the slot, or may still have to release it.</summary>
    public static bool IsUnderWay(SlotLine? now) =>
        now
            is {
                IsFailing: false,
                WaitsFor: null,
                Phase: SlotPhase.Assigned or SlotPhase.Revoked or SlotPhase.Releasing
            };

    /// <summary>Changes whenever something happens to the slot.</summary>
    public static string Trace(SlotLine? now) =>
        now is null
            ? ""
            : $"{now.Slot} {now.Phase} {now.Owner} {now.Token} {now.IsFailing} {now.Failures.Sum(f => f.Count)}";

    public string WhyMissed(SlotLine? now, ClusterStatus status)
    {
        if (now is { IsRunning: true } && now.Owner == Node)
            return $"{Slot} was not restarted and goes on running; drcm why {ShellWords.Quoted(Slot)} says why";
        var wanted =
            IsAnywhere ? (now is { IsRunning: true } ? $"stays on {now.Owner}" : "does not run")
            : Node is null ? "is not stopped"
            : $"does not run on {Node}";
        var why = now switch
        {
            null => "it has left the configuration",
            _ when !status.Cluster.HasQuorum => $"{status.Cluster.Node} has lost the quorum, and sees no progress",
            { IsFailing: true } or { Phase: SlotPhase.Unknown } => now.LastFailure,
            _ when now.Failures.Any(f => f.Node == Node) => now.LastFailure,
            { Lacks: { } first } => $"{first} has to run first",
            _ => status.Databases.FirstOrDefault(d => d.Database == now.Resource)?.WhyNoPrimary ?? now.Reason,
        };
        return $"{Slot} {wanted}: {why}; drcm why {ShellWords.Quoted(Slot)} says more";
    }

    /// <summary>The slots that return to their home node by themselves. A forecast leaves out those that wait for a
    /// push or a check.</summary>
    private static IEnumerable<Goal> Failbacks(string home, ClusterStatus before) =>
        from slot in before.Slots
        where slot.Home == home && !before.Cluster.InMaintenance
        where slot is { IsRunning: true, IsAtHome: false, IsKeptAway: false, IsRetired: false, MaintainedWith: null }
        where slot.MoveTarget is null
        select new Goal(slot.Slot, home, 0) { IsOptional = true };

    /// <summary>What a start names has to run, even if the forecast finds no node for it. The start of the cluster
    /// leaves out what an operator has stopped separately.</summary>
    private static IEnumerable<Goal> WithoutStep(SlotLine[] named, Dictionary<string, Goal> goals, ClusterStatus before)
    {
        var wishes = before.Wishes.Where(w => w.Kind == WishKind.Stop && before.ClusterStop is not null);
        var kept = before.Slots.Where(s => wishes.Any(w => w.Subject == s.Slot || w.Subject == s.Group));
        ImmutableArray<string> excuses = [.. kept.Select(s => s.Slot)];
        return named
            .GroupBy(s => s.Resource)
            .Where(copies => !copies.Any(s => goals.ContainsKey(s.Slot) || s.IsRunning))
            .SelectMany(copies => copies)
            .Where(s => s is { IsRetired: false, LeftTo: null, MaintainedWith: null } && !before.Cluster.InMaintenance)
            .Select(s => new Goal(s.Slot, null, 0) { IsAnywhere = true, Excuses = excuses });
    }

    private static bool IsNamed(ControlRequest request, SlotLine slot) =>
        request is ClusterStopRequest or ClusterStartRequest
        || (
            request is IResourceRequest { Resource: { } name }
            && (name == slot.Slot || name == slot.Resource || name == slot.Group)
        );
}
