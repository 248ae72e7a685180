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
            var ofSlot = events.ToLookup(e => e.Slot, StringComparer.Ordinal);
            return (Moves(e => e.Index < turn), Moves(e => e.Index >= turn));

            ImmutableArray<DrillMove> Moves(Func<EventLine, bool> isOfLeg) =>
                [
                    .. plan
                        .Moving.Select(m => Of(m, ofSlot[m.Slot], [.. ofSlot[m.Slot].Where(isOfLeg)]))
                        .OfType<DrillMove>(),
                ];
        }
        catch (ControlException)
        {
            return ([], []);
        }
    }

    /// <param name="all">The events of the slot in both directions.</param>
    /// <param name="events">Those of one direction.</param>
    /// <returns>Null: nothing has happened to the slot.</returns>
    private static DrillMove? Of(ForecastOwnerLine moving, IEnumerable<EventLine> all, EventLine[] events)
    {
        var revoked = Array.Find(events, e => e.Event == "slot.revoked");
        var stopped = Array.Find(events, e => e.Event == "resource.stopped");
        var assigned = Array.FindLast(events, e => e.Event == "slot.assigned");
        var started = Array.FindLast(events, e => e.Event == "resource.started" && e.Index >= assigned?.Index);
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
                Between(revoked, started)
            );
    }

    private static double? Between(EventLine? first, EventLine? second) =>
        (second?.At - first?.At) is { } time ? Math.Max(0, Math.Round(time.TotalMilliseconds)) : null;
}
