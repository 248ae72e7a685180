using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Views.Forecasts;

/// <summary>Learns from past events how long resources take to start and stop. The time in which a resource only waited
/// for others does not count, and neither do starts and stops that have failed before they succeeded.</summary>
/// <param name="topology">The order in which resources start.</param>
public sealed class PastTimes(Topology topology)
{
    /// <summary>The newest samples count, because disks and databases grow.</summary>
    private const int SamplesMax = 9;

    private readonly SortedDictionary<SlotId, Passage> _passages = [];
    private readonly SortedDictionary<ResourceId, Queue<TimeSpan>> _starts = [];
    private readonly SortedDictionary<ResourceId, Queue<TimeSpan>> _stops = [];

    /// <summary>Takes the next event that has had an effect, in the order of the log.</summary>
    /// <param name="name">Its stored name.</param>
    public void Add(string name, SlotId slot, DateTimeOffset at)
    {
        if (!_passages.TryGetValue(slot, out var passage))
            _passages[slot] = passage = new Passage();
        if (name == SlotEventTypes.SlotAssigned.Name)
            passage.Assigned = at;
        else if (name == SlotEventTypes.SlotRevoked.Name)
            passage.Revoked = at;
        else if (name == SlotEventTypes.ResourceStarted.Name)
        {
            // The first start of a database includes its setup, and says nothing about a promotion.
            if (passage.Started is null && slot.Resource.Kind.IsDatabase())
                passage.Assigned = null;
            passage.Started = at;
            Keep(_starts, slot.Resource, passage.Assigned, at, Before(slot).Select(b => b.Started));
            passage.Assigned = null;
        }
        else if (name == SlotEventTypes.ResourceStopped.Name)
        {
            passage.Stopped = at;
            var awaited = Users(slot).Concat(Outlasted(slot));
            Keep(_stops, slot.Resource, passage.Revoked, at, awaited.Select(other => other.Stopped));
            passage.Revoked = null;
        }
        else if (name == SlotEventTypes.ResourceFailed.Name)
            passage.Assigned = null;
        else if (name == SlotEventTypes.ResourceUnknown.Name)
            passage.Revoked = null;
    }

    /// <summary>Takes the next event about a database. All its servers stop and start for an operator or a restore,
    /// which takes far longer than a move.</summary>
    public void Add(string name, ResourceId database)
    {
        if (name != ReplicaEventTypes.DatabaseStarted.Name)
            return;
        _stops.Remove(database);
        foreach (var (_, passage) in _passages.Where(p => p.Key.Resource == database))
            passage.Started = null;
    }

    public RunTimes Result() => new(Medians(_starts), Medians(_stops));

    private static ImmutableSortedDictionary<ResourceId, TimeSpan> Medians(
        SortedDictionary<ResourceId, Queue<TimeSpan>> samples
    ) => samples.ToImmutableSortedDictionary(s => s.Key, s => s.Value.Order().ElementAt(s.Value.Count / 2));

    /// <param name="others">When the resources were ready for which this one had to wait.</param>
    private static void Keep(
        SortedDictionary<ResourceId, Queue<TimeSpan>> all,
        ResourceId id,
        DateTimeOffset? asked,
        DateTimeOffset done,
        IEnumerable<DateTimeOffset?> others
    )
    {
        if (asked is not { } begun)
            return;
        foreach (var ready in others.OfType<DateTimeOffset>().Where(o => o > begun && o <= done).ToArray())
            begun = ready > begun ? ready : begun;
        if (done < begun)
            return;
        if (!all.TryGetValue(id, out var samples))
            all[id] = samples = new Queue<TimeSpan>();
        samples.Enqueue(done - begun);
        if (samples.Count > SamplesMax)
            samples.Dequeue();
    }

    private IEnumerable<Passage> Before(SlotId slot) =>
        Passages(topology.After.GetValueOrDefault(slot.Resource, []), slot.Home);

    private IEnumerable<Passage> Users(SlotId slot) =>
        Passages(topology.After.Where(a => a.Value.Contains(slot.Resource)).Select(a => a.Key), slot.Home);

    /// <summary>When the server of a database ends, its address waits for it, against the usual order.</summary>
    private IEnumerable<Passage> Outlasted(SlotId slot) =>
        slot.Resource.Kind == ResourceKind.Ip
            ? Passages(StartOrder.AllBefore(topology.After, slot.Resource).Where(r => r != slot.Resource), slot.Home)
            : [];

    private IEnumerable<Passage> Passages(IEnumerable<ResourceId> resources, NodeId home) =>
        resources.Select(r => _passages.GetValueOrDefault(new SlotId(r, home))).OfType<Passage>();

    /// <summary>The newest events of a slot.</summary>
    private sealed class Passage
    {
        public DateTimeOffset? Assigned { get; set; }

        public DateTimeOffset? Started { get; set; }

        public DateTimeOffset? Revoked { get; set; }

        public DateTimeOffset? Stopped { get; set; }
    }
}
