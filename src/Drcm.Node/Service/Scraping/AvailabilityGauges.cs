using System.Diagnostics.Metrics;
using Drcm.Node.History.Metrics;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.History;

namespace Drcm.Node.Service.Scraping;

/// <summary>The metrics that show slots and groups as their clients see them.</summary>
internal static class AvailabilityGauges
{
    private sealed record Subject(string Name, bool IsToRun, KeyValuePair<string, object?>[] Labels);

    /// <param name="meter">Has room for a series for each slot. There are never more groups than slots.</param>
    public static void AddTo(Meter meter, IFigures source, EventMeter events)
    {
        meter.CreateObservableGauge(
            "drcm_slot_available",
            () => Available(source, Slots),
            "",
            "1: the slot runs, and so does everything that its clients need. "
                + "One that an operator has stopped is left out."
        );
        meter.CreateObservableGauge(
            "drcm_group_available",
            () => Available(source, Groups),
            "",
            "1: all members run, apart from crontabs. A group that an operator has stopped is left out."
        );
        meter.CreateObservableCounter(
            "drcm_slot_outage",
            () => Outages(source, events, Slots),
            "s",
            "Time in which the slot was not available, since this daemon's start."
        );
        meter.CreateObservableCounter(
            "drcm_group_outage",
            () => Outages(source, events, Groups),
            "s",
            "Time in which the group was not available, since this daemon's start."
        );
    }

    /// <summary>False if an operator has stopped the slot.</summary>
    public static bool IsToRun(ClusterState state, SlotState slot) =>
        slot.Phase != SlotPhase.Free || Stops.By(state, slot.Id) is null;

    private static IEnumerable<Measurement<double>> Available(
        IFigures source,
        Func<ClusterState, IEnumerable<Subject>> subjects
    )
    {
        if (source.Current?.Seen is not { } seen)
            return [];
        var unavailable = Availability.Unavailable(seen.State, seen.Reported);
        return subjects(seen.State)
            .Where(s => s.IsToRun)
            .Select(s => new Measurement<double>(unavailable.Contains(s.Name) ? 0 : 1, s.Labels));
    }

    private static IEnumerable<Measurement<double>> Outages(
        IFigures source,
        EventMeter events,
        Func<ClusterState, IEnumerable<Subject>> subjects
    )
    {
        if (source.Newest?.Seen is not { } seen)
            return [];
        var sums = events.Outages();
        return subjects(seen.State)
            .Select(s => new Measurement<double>(Math.Round(sums.GetValueOrDefault(s.Name).TotalSeconds, 3), s.Labels));
    }

    private static IEnumerable<Subject> Slots(ClusterState state) =>
        from slot in state.Slots.Values
        where !slot.IsRetired
        let name = $"{slot.Id}"
        select new Subject(name, IsToRun(state, slot), [new("slot", name), new("kind", slot.Id.Resource.Kind.Word())]);

    private static IEnumerable<Subject> Groups(ClusterState state) =>
        ClientNeeds
            .Of(state.Definition)
            .Where(n => ClientNeeds.IsGroup(n.Subject))
            .GroupBy(n => n.Subject, StringComparer.Ordinal)
            .Select(g => new Subject(g.Key, g.Any(n => IsToRun(state, state.Slots[n.Slot])), [new("group", g.Key)]));
}
