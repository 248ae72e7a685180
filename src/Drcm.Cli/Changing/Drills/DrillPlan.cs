using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Cli.Changing.Drills;

/// <summary>What a drill would move, and what speaks against it.</summary>
/// <param name="Before">The cluster as the drill has to leave it.</param>
/// <param name="Forecast">Of the standby; null: the node cannot stand by.</param>
/// <param name="Obstacles">Why there can be no drill.</param>
/// <param name="Warnings">Why there should be none; <c>--force</c> overrules them.</param>
internal sealed record DrillPlan(
    ClusterStatus Before,
    ForecastAnswer? Forecast,
    ImmutableArray<string> Obstacles,
    ImmutableArray<string> Warnings
)
{
    /// <summary>The running slots that the standby stops, with their owners before and afterwards.</summary>
    public ImmutableArray<ForecastOwnerLine> Moving { get; } = Forecast is null ? [] : Stopped(Forecast);

    /// <exception cref="ControlException">The daemon cannot be asked, or there is no such node or site.</exception>
    public static async Task<DrillPlan> MakeAsync(
        ControlClient client,
        DrillOptions options,
        CancellationToken cancellationToken
    )
    {
        await client.CheckTargetsAsync(cancellationToken);
        return await MakeAsync(await client.StatusAsync(cancellationToken), options, r =>
            client.ForecastAsync(r, cancellationToken)
        );
    }

    public static async Task<DrillPlan> MakeAsync(
        ClusterStatus status,
        DrillOptions options,
        Func<ControlRequest, Task<ForecastAnswer>> foretell
    )
    {
        var health = Health.Of(status);
        var findings = health.Findings.Where(f => f.Severity != HealthLevel.Good).Select(f => f.Text).ToList();
        if (health.Level == HealthLevel.Critical)
            return new DrillPlan(status, null, [.. findings], []);
        var nodes = NodeCommand.Named(status, options.Node);
        if (WhyNot(status, options.Node, nodes) is { } whyNot)
            return new DrillPlan(status, null, [whyNot], []);
        var standby = new NodeStandbyRequest(options.Node);
        var ending = await foretell(options.Ending(standby));
        if (!ending.Refused.IsEmpty)
            return new DrillPlan(status, null, [.. ending.Refused.Select(Obstacle)], []);
        var forecast = await foretell(standby);
        return new DrillPlan(
            status,
            forecast,
            [.. ObstaclesIn(forecast, options, nodes)],
            [.. findings, .. WithoutBackup(status, forecast, nodes)]
        );
    }

    /// <summary>Why the drill is refused; empty: it is not.</summary>
    public ImmutableArray<string> Refusals(bool isForced) => isForced ? Obstacles : [.. Obstacles, .. Warnings];

    private static string Obstacle(string refusal) => $"The drill's standby is refused, also with --force: {refusal}.";

    private static ImmutableArray<ForecastOwnerLine> Stopped(ForecastAnswer forecast)
    {
        var stepped = forecast.Steps.Where(s => !s.InPlace).Select(s => s.Slot).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. forecast.Owners.Where(o => o.Before is not null && (o.Before != o.After || stepped.Contains(o.Slot))),
        ];
    }

    private static bool Has(NodeLine[] nodes, string? name) => Array.Exists(nodes, node => node.Name == name);

    private static string? WhyNot(ClusterStatus status, string name, NodeLine[] nodes)
    {
        if (Array.Find(nodes, n => n.Status != NodeStatus.Up && (n.IsActive || n.Name == name)) is { } down)
            return $"{down.Name} is not up; drcm status shows what to do.";
        if (Array.Find(nodes, n => n.Standby != StandbyKind.None) is { } standing)
            return $"{standing.Name} is on standby already; drcm status shows what ends that.";
        if (!status.Slots.Any(s => Has(nodes, s.Owner)))
            return $"{name} runs no resource; name a node that does.";
        if (status.Cluster.InMaintenance)
            return "Maintenance is on, so nothing moves; drcm maintenance off ends it.";
        return status.Slots.FirstOrDefault(s => s.Phase is SlotPhase.Assigned or SlotPhase.Revoked) is { } slot
            ? $"{slot.Slot} is starting or stopping; try again when that is over."
            : null;
    }

    private static IEnumerable<string> ObstaclesIn(ForecastAnswer forecast, DrillOptions options, NodeLine[] nodes)
    {
        if (!forecast.Owners.Any(o => Has(nodes, o.Before) && o.After is { } after && !Has(nodes, after)))
            yield return $"No resource of {options.Node} would move to another node, so there is nothing to rehearse.";
        if (!forecast.IsSettled)
            yield return "Resources would move again and again; see drcm node standby --dry-run.";
        var needed = TimeSpan.FromMilliseconds(forecast.LastsMs) + options.Hold;
        if (needed >= options.Timeout)
            yield return $"The moves and --hold would take {Words.Span(needed)}; give a longer --timeout.";
    }

    /// <summary>A resource that goes on running on another node too needs no backup.</summary>
    private static IEnumerable<string> WithoutBackup(ClusterStatus status, ForecastAnswer forecast, NodeLine[] nodes)
    {
        var owners = forecast.Owners.ToDictionary(o => o.Slot, StringComparer.Ordinal);
        var served = status
            .Slots.Where(s => owners.GetValueOrDefault(s.Slot)?.After is { } after && !Has(nodes, after))
            .Select(s => (s.Kind, s.Nickname))
            .ToHashSet();
        return status
            .Slots.Where(s =>
                owners.GetValueOrDefault(s.Slot)?.Before is not null && !served.Contains((s.Kind, s.Nickname))
            )
            .DistinctBy(s => s.Group ?? s.Slot, StringComparer.Ordinal)
            .Select(s => (Name: s.Group ?? s.Slot, s.Backups, owners[s.Slot].After))
            .Select(s =>
                $"{s.Name} would {(s.After is null ? "stop" : $"stay on {s.After}")}: "
                + (
                    s.Backups.IsEmpty
                        ? "it has no backup node. List one in cm.cfg."
                        : $"no other node can take it now. See drcm why {ShellWords.Quoted(s.Name)}."
                )
            );
    }
}
