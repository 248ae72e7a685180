using Drcm.Property.Tests.Decisions;
using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Xunit;

namespace Drcm.Property.Tests.State;

/// <summary>The random histories and the simulations show that no state violates them. These show that they can
/// fail.</summary>
public sealed class InvariantTests
{
    private readonly ClusterState _sound = Settled();
    private readonly List<string> _notes = [];

    private SlotState Holder => _sound.Slots.Values.First(s => s.HeldIdentity.Length > 0);

    [Fact]
    public void OfChange_SecondHolderOfAnIdentity_IsFound()
    {
        var other = _sound.Slots.Values.First(s => s.Id != Holder.Id && s.Owner is not null);
        var twice = SlotChanges.Put(_sound, other with { HeldIdentity = Holder.HeldIdentity });

        Assert.Empty(Invariants.OfWhole(_sound));
        Assert.Contains($"{other.Id} holds the same as {Holder.Id}", Invariants.OfChange(_sound, twice));
        Assert.Contains($"{Holder.Id} is not the only holder", Invariants.OfWhole(twice));
    }

    [Fact]
    public void OfChange_TokenGoesBack_IsFound()
    {
        var after = SlotChanges.Put(_sound, Holder with { Token = new LogIndex(Holder.Token.Value - 1) });

        Assert.Contains($"{Holder.Id} has a lower token than before", Invariants.OfChange(_sound, after));
    }

    [Fact]
    public void Follow_StateIsWrong_SaysSoOnceAndUntilItIsSound()
    {
        var watch = new StateWatch(_notes.Add);
        var wrong = SlotChanges.Put(_sound, Holder with { Owner = null });

        watch.Follow(_sound, wrong);
        watch.Follow(wrong, wrong with { InMaintenance = true });
        Assert.Equal($"{Holder.Id} has an owner that does not fit its phase", watch.Violation);
        watch.Follow(wrong, _sound);

        Assert.Null(watch.Violation);
        Assert.Single(_notes);
    }

    [Fact]
    public void Checked_ListNeedsMoreCopiesThanItHas_IsRefused()
    {
        var (watch, node) = (new StateWatch(_notes.Add), Holder.Owner!.Value);
        Decision Promotion(int needed) =>
            new([new(new DatabasePromoted("shop", LogIndex.None, node, "a", default, new(["b"], needed)), "")], []);

        var refused = watch.Checked(_sound, Promotion(needed: 2));

        Assert.Empty(refused.Events);
        Assert.Contains("waits for more replicas", Assert.Single(refused.Refusals).Sentence, StringComparison.Ordinal);
        Assert.Single(watch.Checked(_sound, Promotion(needed: 1)).Events);
    }

    private static ClusterState Settled()
    {
        var cluster = new ModelCluster();
        cluster.Ask(new Configure(StoryRun.Definition("three")));
        foreach (var node in cluster.State.Nodes.Keys)
            cluster.Host(node).Install(FeatureLevel.Newest);
        cluster.Settle();
        return cluster.State;
    }
}
