using Drcm.StateMachine.Views.History;

namespace Drcm.Cli.Changing.Drills;

/// <summary>Reads the times of a drill from the events in the log, which the leader has stamped.</summary>
internal static class DrillTimes
{
    /// <param name="turn">Index of the command that ended the standby; 0: something else ended it.</param>
    /// <returns>Nothing if the daemon cannot be asked.</returns>
    public static async Task<(ImmutableArray<DrillMove> Away, ImmutableArray<DrillMove> Back)> ReadAsync(
        ControlClient client,
        DrillPlan plan,
        long turn
    )
    {
        try
        {
            var request = new EventsRequest(After: plan.Before.Cluster.Applied);
            var events = await client
                .EventsAsync(request, CancellationToken.None)
                .Where(e => e.IsEffective)
                .ToListAsync();
            if (turn == 0)
                turn = events.Find(e => e.Event == "node.activated")?.Index ?? long.MaxValue;
            return (Moves(plan.Moving, events, e => e.Index < turn), Moves(plan.Moving, events, e => e.Index >= turn));
        }
        catch (ControlException)
        {
            return ([], []);
        }
    }

    /// <summary>The moves of one direction.</summary>
    public static ImmutableArray<DrillMove> Moves(
        IEnumerable<ForecastOwnerLine> moving,
        IEnumerable<EventLine> events,
        Func<EventLine, bool> isOfLeg
    )
    {
        var about = events.ToLookup(e => e.Slot ?? e.Resource, StringComparer.Ordinal);
        return [.. moving.Select(m => Of(m, about[m.Slot], [.. OfSlot(m.Slot).Where(isOfLeg)])).OfType<DrillMove>()];

        IEnumerable<EventLine> OfSlot(string slot) => about[slot].Concat(about[slot[..slot.LastIndexOf('@')]]);
    }

    /// <param name="all">The events of the slot in both directions.</param>
    /// <param name="events">Those of one direction, with those of its resource.</param>
    /// <returns>Null: nothing has happened to the slot.</returns>
    private static DrillMove? Of(ForecastOwnerLine moving, IEnumerable<EventLine> all, EventLine[] events)
    {
        var revoked = Array.Find(events, e => e.Event == "slot.revoked");
        var stopped = Array.Find(events, e => e.Event == "resource.stopped");
        var assigned = Array.FindLast(events, e => e.Event == "slot.assigned");
        var started = Array.FindLast(events, e => e.Event == "resource.started" && e.Index >= assigned?.Index);
        // A primary has stopped long before its slot is revoked.
        var takeover = Array.Find(events, e => e.Event == "database.takeover_begun" && e.Index < revoked?.Index);
        var from = revoked is null
            ? null
            : all.FirstOrDefault(e => e.Event == "slot.assigned" && e.Token == revoked.Token)?.Node ?? moving.Before;
        return revoked is null && assigned is null
            ? null
            : new DrillMove(
                moving.Slot,
                from,
                assigned?.Node,
                Between(revoked, stopped),
                Between(assigned, started),
                Between(takeover ?? revoked, started)
            );
    }

    private static double? Between(EventLine? first, EventLine? second) =>
        (second?.At - first?.At) is { } time ? Math.Max(0, Math.Round(time.TotalMilliseconds)) : null;
}
