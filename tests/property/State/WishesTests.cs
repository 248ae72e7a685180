using Drcm.Property.Tests.Decisions;
using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.State;

/// <summary>The view of everything that operators want.</summary>
public sealed class WishesTests
{
    private static readonly DateTimeOffset Later = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly ModelCluster _cluster = Running(FeatureLevel.Newest);

    [Fact]
    public void Of_OneOfEachKind_TellsWhatWhoAndSince()
    {
        foreach (var command in Commands())
            Assert.NotEmpty(_cluster.Ask(command).Events);

        var wishes = Wishes.Of(_cluster.State);
        Assert.Equal(
            ["Standby n3", "Move ip:web1@n1 n2", "Stop service:web@n2", "Maintenance", "Silence n1"],
            wishes.Select(w => $"{w.Kind} {w.Subject} {w.Target}".TrimEnd())
        );
        Assert.All(wishes, w => Assert.StartsWith("operator ann", w.By, StringComparison.Ordinal));
        Assert.All(wishes, w => Assert.NotNull(w.Since));
        Assert.Equal(Later, wishes[^1].Until);
    }

    [Fact]
    public void Of_WishesThatOperatorsHaveEnded_IsEmptyAndTheStateKeepsNothingOfThem()
    {
        foreach (var command in Commands())
            _cluster.Ask(command);

        foreach (
            var command in new Command[]
            {
                new LeaveMaintenance(),
                new Activate(new("n3")),
                new RequestMove(Slot("ip:web1@n1"), null),
                new SwitchSlot(Slot("service:web@n2"), SwitchKind.Start),
                new SilenceAlerts("n1", DateTimeOffset.MinValue, "operator ann"),
            }
        )
            Assert.NotEmpty(_cluster.Ask(command).Events);

        Assert.Empty(Wishes.Of(_cluster.State));
        var left = _cluster
            .State.Nodes.Values.Select(n => n.StandbyNote)
            .Append(_cluster.State.MaintenanceNote)
            .Concat(_cluster.State.Slots.Values.SelectMany(s => new[] { s.MoveNote, s.StopNote }));
        Assert.All(left, Assert.Null);
    }

    [Fact]
    public void Of_GroupThatOneCommandConcerns_IsOneWish()
    {
        var cluster = Running(FeatureLevel.Newest, "three-group");

        cluster.Ask(new RequestMove(Slot("service:db@n1"), new("n2")));
        cluster.Ask(new SwitchSlot(default, SwitchKind.Stop) { Group = "pg" });

        Assert.Equal(["Move group:pg", "Stop group:pg"], Wishes.Of(cluster.State).Select(w => $"{w.Kind} {w.Subject}"));
    }

    /// <summary>Nodes of the release before have no such fields, and must have the same state.</summary>
    [Fact]
    public void Of_ClusterWithAnOlderNode_KnowsOnlyWhatIsWanted()
    {
        var cluster = Running(FeatureLevel.Second);
        foreach (var command in Commands())
            Assert.NotEmpty(cluster.Ask(command).Events);

        var wishes = Wishes.Of(cluster.State);

        Assert.Equal(5, wishes.Length);
        Assert.All(wishes, w => Assert.Null(w.Since));
        Assert.All(wishes.Where(w => w.Kind != WishKind.Silence), w => Assert.Equal("", w.By));
    }

    private static ModelCluster Running(int level, string definition = "three")
    {
        var cluster = new ModelCluster();
        foreach (var node in new[] { "n1", "n2", "n3" })
            cluster.Host(new(node)).Install(level);
        cluster.Ask(new Configure(StoryRun.Definition(definition)) { Reports = cluster.View().Reports });
        cluster.Settle();
        Assert.Equal(level, cluster.State.Level);
        return cluster;
    }

    private static Command[] Commands() =>
        [
            new SetStandby(new("n3")),
            new RequestMove(Slot("ip:web1@n1"), new("n2")),
            new SwitchSlot(Slot("service:web@n2"), SwitchKind.Stop),
            new EnterMaintenance(),
            new SilenceAlerts("n1", Later, "operator ann: new disk"),
        ];

    private static SlotId Slot(string text) =>
        SlotId.TryParse(text, out var slot) ? slot : throw new ArgumentException(text, nameof(text));
}
