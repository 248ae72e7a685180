using System.Reflection;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Xunit;

namespace Drcm.Property.Tests.State.Snapshots;

/// <summary>Every property of the state is part of a snapshot and is restored from it (O13): each property is changed,
/// and the bytes must change with it.</summary>
public sealed class SnapshotCoverageTests
{
    /// <summary>Properties that are computed from others.</summary>
    private static readonly string[] Derived = [nameof(ClusterState.Definition), nameof(ClusterState.Holders)];

    public static TheoryData<Type, string> Properties()
    {
        var data = new TheoryData<Type, string>();
        foreach (var type in new[] { typeof(ClusterState), typeof(NodeState), typeof(SlotState) })
        {
            foreach (var property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance))
            {
                if (property.CanWrite && !Derived.Contains(property.Name))
                    data.Add(type, property.Name);
            }
        }
        return data;
    }

    [Theory]
    [MemberData(nameof(Properties))]
    public void EveryProperty_Changed_ChangesTheBytesAndComesBack(Type type, string name)
    {
        var property = type.GetProperty(name)!;
        var sample = Part(StateSamples.State, type);
        var changed = Clone(sample);
        property.SetValue(changed, Other(property.GetValue(sample), property.PropertyType, name));

        var state = With(changed);
        var restored = StateSnapshot.Decode(StateSnapshot.Encode(state));

        Assert.NotEqual(StateDigest.Of(StateSamples.State), StateDigest.Of(state));
        Assert.Equal(StateDigest.Of(state), StateDigest.Of(restored));
        // Compared as text, because records compare their collections by reference.
        Assert.Equal(Text(property.GetValue(changed)), Text(property.GetValue(Part(restored, type))));
    }

    private static object Part(ClusterState state, Type type) =>
        type == typeof(ClusterState) ? state
        : type == typeof(NodeState) ? state.Nodes.Values.First()
        : state.Slots.Values.First();

    private static ClusterState With(object part) =>
        part switch
        {
            ClusterState state => state,
            NodeState node => StateSamples.State with
            {
                Nodes = StateSamples.State.Nodes.SetItem(StateSamples.Node.Id, node),
            },
            _ => StateSamples.State with
            {
                Slots = StateSamples.State.Slots.SetItem(StateSamples.Slot.Id, (SlotState)part),
            },
        };

    private static object Clone(object record) =>
        record.GetType().GetMethod("<Clone>$", BindingFlags.Public | BindingFlags.Instance)!.Invoke(record, null)!;

    private static object Other(object? value, Type type, string name) =>
        value switch
        {
            _ when name == nameof(ClusterState.DefinitionText) => $"{value}\n",
            bool b => !b,
            int n => n + 1,
            TimeSpan time => time + TimeSpan.FromTicks(1),
            string s => $"{s}x",
            LogIndex index => new LogIndex(index.Value + 1),
            Incarnation incarnation => new Incarnation(incarnation.Value + 1),
            NodeId => new NodeId("n0"),
            SlotId slot => slot with { Home = new NodeId("n0") },
            Enum e => Enum.ToObject(e.GetType(), (Convert.ToInt32(e, null) + 1) % Enum.GetValues(e.GetType()).Length),
            DateTimeOffset at => at.AddTicks(1),
            ImmutableSortedDictionary<NodeId, int> counts => counts.Add(new NodeId("n0"), 1),
            ImmutableSortedDictionary<NodeId, string> texts => texts.Add(new NodeId("n0"), "web.socket"),
            ImmutableSortedDictionary<NodeId, DateTimeOffset> times => times.Add(
                new NodeId("n0"),
                DateTimeOffset.UnixEpoch
            ),
            ImmutableSortedDictionary<NodeId, Disturbance> disturbances => disturbances.Add(
                new NodeId("n0"),
                new Disturbance(AddressTrouble.Claimed, "somebody answers", DateTimeOffset.UnixEpoch)
            ),
            ImmutableSortedDictionary<string, LostLink> links => links.Add(
                "eth0",
                new LostLink(LinkFault.Silent, DateTimeOffset.UnixEpoch)
            ),
            ImmutableSortedDictionary<string, Unfitness> unfit => unfit.Add(
                "check:haproxy",
                new Unfitness("haproxy.service is failed", DateTimeOffset.UnixEpoch)
            ),
            ImmutableSortedDictionary<string, LogIndex> copies => copies
                .Add("sites", new LogIndex(7))
                .Add("www", new LogIndex(3)),
            ImmutableSortedDictionary<string, DatabaseState> databases => databases.Add("shop", StateSamples.Database),
            ImmutableSortedDictionary<string, SetAsideData> kept => kept.Add(
                "/a",
                new("www", "/a", 1, "a push", DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue)
            ),
            ImmutableSortedDictionary<string, DiskState> disks => disks.Add("r0", StateSamples.Disk),
            ImmutableSortedDictionary<string, DirectoryState> rows => rows.Add("www", StateSamples.Directory),
            ImmutableSortedDictionary<string, WishNote> parts => parts.Add("n1", StateSamples.Note),
            ImmutableSortedDictionary<NodeId, NodeState> nodes => nodes.Remove(new NodeId("n2")),
            ImmutableSortedDictionary<SlotId, SlotState> slots => slots.Remove(slots.Keys.Last()),
            ImmutableSortedDictionary<SlotId, CrontabRecord> => StateSamples.Crontabs,
            ImmutableArray<SlotId> users => users.Add(StateSamples.Slot.Id),
            ImmutableSortedSet<NodeId> set => set.Add(new NodeId("n0")),
            FormerTiming former => former with { Lease = former.Lease + TimeSpan.FromTicks(1) },
            null when type == typeof(string) => "x",
            null when type == typeof(KeyRotation) => new KeyRotation("5f70bf18", KeyStep.SendNew, new LogIndex(7)),
            null when type == typeof(PairState) => StateSamples.Pair,
            null when type == typeof(AlertState) => StateSamples.Alerts,
            null when type == typeof(RecoveryState) => StateSamples.Recovery,
            null when type == typeof(WishNote) => StateSamples.Note,
            null when type == typeof(Deaths) => new Deaths([DateTimeOffset.UnixEpoch], DelayFailback: true),
            null when type == typeof(StopOrder) => new StopOrder(new NodeId("n0")),
            null when type == typeof(PlannedMove) => new PlannedMove(new("n0"), new Incarnation(2), new NodeId("n1")),
            null when type == typeof(NodeId?) => new NodeId("n0"),
            null when type == typeof(DateTimeOffset?) => DateTimeOffset.UnixEpoch,
            _ => throw new NotSupportedException($"teach this test to change a {type.Name}: {name}"),
        };

    private static string Text(object? value) =>
        value switch
        {
            null => "",
            string s => s,
            Deaths deaths => $"{Text(deaths.At)} {deaths.DelayFailback}",
            System.Collections.IEnumerable many => string.Join('\n', many.Cast<object>()),
            _ => value.ToString()!,
        };
}
