using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Text;
using static Drcm.StateMachine.Views.Status.Findings.FindingWords;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about what operators want, each with the command that ends it.</summary>
internal static class WishFindings
{
    public static IEnumerable<Finding> Of(ClusterStatus status) =>
        OfMaintenance(status).Concat(OfPlacement(status)).Concat(OfStops(status)).Concat(OfSilences(status));

    private static IEnumerable<Finding> OfMaintenance(ClusterStatus status)
    {
        if (status.Cluster.InMaintenance)
        {
            var details = Details(
                status,
                status.Wishes.FirstOrDefault(wish => wish is { Kind: WishKind.Maintenance, Subject: "" })
            );
            yield return new(
                HealthLevel.Degraded,
                "maintenance",
                [],
                $"Maintenance is on{details}: nothing is started or moved",
                "drcm maintenance off ends it"
            );
        }
        foreach (var part in status.Wishes.Where(wish => wish is { Kind: WishKind.Maintenance, Subject.Length: > 0 }))
        {
            yield return new(
                HealthLevel.Degraded,
                "maintenance",
                [part.Subject],
                $"{part.Subject} is in maintenance{Details(status, part)}: drcm does not start, "
                    + "stop or move its resources",
                $"drcm maintenance off {ShellWords.Quoted(part.Subject)} ends that"
            );
        }
    }

    private static IEnumerable<Finding> OfPlacement(ClusterStatus status)
    {
        if (Standbys(status) is { IsEmpty: false } standby)
        {
            yield return new(
                HealthLevel.Degraded,
                "standby",
                standby,
                $"{Count(standby.Length, "node")} on standby: {Detailed(status, WishKind.Standby, standby)}",
                $"drcm node activate {ShellWords.Quoted(standby[0])} ends {That(standby)}"
            );
        }
        if (Moved(status) is { IsEmpty: false } moved)
        {
            yield return new(
                HealthLevel.Degraded,
                "moved",
                moved,
                $"{CountResources(moved)} moved by an operator: {Detailed(status, WishKind.Move, moved)}",
                $"drcm resource move {ShellWords.Quoted(moved[0])} ends {That(moved)}"
            );
        }
    }

    private static IEnumerable<Finding> OfStops(ClusterStatus status)
    {
        if (status.ClusterStop is { } stop)
        {
            yield return new(
                HealthLevel.Good,
                "cluster-stopped",
                [],
                $"The cluster is stopped{Details(status, stop)}, and opens no new alerts",
                "drcm cluster start starts it"
            );
        }
        else if (Stopped(status) is { IsEmpty: false } stopped)
        {
            var first = status.Slots.FirstOrDefault(slot => slot.Slot == stopped[0])?.StoppedWith ?? stopped[0];
            yield return new(
                HealthLevel.Good,
                "stopped",
                stopped,
                $"{CountResources(stopped)} stopped by an operator: " + $"{Detailed(status, WishKind.Stop, stopped)}",
                $"drcm resource start {ShellWords.Quoted(first)} starts "
                    + $"{(stopped.Length == 1 ? "it" : "the first one")}"
            );
        }
    }

    private static IEnumerable<Finding> OfSilences(ClusterStatus status)
    {
        foreach (var silence in status.Wishes.Where(wish => wish.Kind == WishKind.Silence))
        {
            var isOfAll = silence.Subject == AlertState.Everything;
            yield return new(
                HealthLevel.Good,
                "silenced",
                isOfAll ? [] : [silence.Subject],
                $"No alerts {(isOfAll ? "" : $"about {silence.Subject} ")}are sent ({silence.Details(Time(status))})",
                $"drcm alerts silence {ShellWords.Quoted(silence.Subject)} off ends that"
            );
        }
    }

    /// <summary>Slots and groups that run on a backup node only because an operator has moved them there.</summary>
    public static ImmutableArray<string> Moved(ClusterStatus status)
    {
        var wanted = status
            .Slots.Where(slot => slot.MoveTarget is not null)
            .Select(slot => (slot.Group ?? slot.Slot, slot.MoveTarget))
            .ToHashSet();
        return wanted.Count == 0
            ? []
            : Grouped(status, slot =>
                slot is { IsRunning: true, StaysAway: false, ApartFrom: null }
                && !slot.IsAtHome
                && wanted.Contains((slot.Group ?? slot.Slot, slot.Owner))
            );
    }

    private static ImmutableArray<string> Standbys(ClusterStatus status) =>
        NodesWith(status, n => n is { IsActive: true, Status: NodeStatus.Up, Standby: StandbyKind.Operator });

    private static ImmutableArray<string> Stopped(ClusterStatus status) =>
        Grouped(status, slot =>
            slot is { Phase: SlotPhase.Free, StoppedWith: not null } && JobFindings.JobOf(status, slot) is null
        );

    /// <summary>The names, each with who wanted it, since when and until when.</summary>
    private static string Detailed(ClusterStatus status, WishKind kind, ImmutableArray<string> names)
    {
        var wishes = status.Wishes.Where(wish => wish.Kind == kind).ToLookup(wish => wish.Subject);
        return Names([.. names.Select(name => name + Details(status, wishes[name].FirstOrDefault()))]);
    }

    private static string Details(ClusterStatus status, WishLine? wish) =>
        wish?.Details(Time(status)) is { Length: > 0 } details ? $" ({details})" : "";

    private static Func<DateTimeOffset, string> Time(ClusterStatus status) => at => TimeText.Short(at, status.At);

    private static string That(ImmutableArray<string> names) => names.Length == 1 ? "that" : "the first of these";
}
