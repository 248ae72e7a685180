using Drcm.Property.Tests.Views.Forecasts;
using Drcm.Simulation.Cluster;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;
using Xunit;

namespace Drcm.Property.Tests.Decisions;

/// <summary>Wishes of operators that end by themselves, in random clusters with one wrong clock and changing
/// leaders.</summary>
public sealed class WishEndProperties
{
    private const int Clusters = 120;

    private static readonly TimeSpan Lasts = TimeSpan.FromHours(2);
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(1);

    /// <summary>Two equal clusters: in one, the wish ends by itself; in the other, an operator ends it.</summary>
    [Fact]
    public void End_AnyWish_ComesInTimeAndDoesWhatTheOppositeCommandDoes() =>
        ForEach(
            (random, bench, twin, wish) =>
            {
                Assert.NotEmpty(twin.Cluster.Ask(wish).Events);
                twin.Cluster.Settle();
                twin.Cluster.Ask(Opposite(wish));
                twin.Cluster.Settle();

                // A duration, or a time of day.
                var until = new WishEnd(bench.Cluster.Now + Lasts);
                bench.Cluster.Ask(random.Below(2) == 0 ? For(wish, Lasts) : wish with { End = until });
                Pass(random, bench.Cluster, Lasts - Moment);
                Assert.Contains(Wishes.Of(bench.Cluster.State), w => w.Until is not null);
                Pass(random, bench.Cluster, Moment);

                Assert.Empty(Wishes.Of(bench.Cluster.State));
                Assert.Equal(Owners(twin.Cluster.State), Owners(bench.Cluster.State));
            }
        );

    [Fact]
    public void End_WishThatWasRepeatedWithoutAnEnd_DoesNotCome() =>
        ForEach(
            (random, bench, _, wish) =>
            {
                bench.Cluster.Ask(For(wish, Lasts));
                bench.Cluster.Settle();
                Assert.Empty(bench.Cluster.Ask(wish with { End = new WishEnd(bench.Cluster.Now + Lasts) }).Events);
                Assert.NotEmpty(bench.Cluster.Ask(wish).Events);
                Pass(random, bench.Cluster, Lasts * 2);

                Assert.NotEmpty(Wishes.Of(bench.Cluster.State));
            }
        );

    /// <summary>The forecast lets the same time pass.</summary>
    [Fact]
    public void After_WishWithAnEnd_ResourcesEndWhereTheForecastSays() =>
        ForEach(
            (random, bench, _, wish) =>
            {
                var forecast = bench.Begin();
                var result = forecast.After(new WhatIf.Commanded(For(wish, Lasts)));
                bench.Cluster.Ask(For(wish, Lasts));
                Pass(random, bench.Cluster, Lasts);

                Assert.True(result.IsSettled);
                Assert.Equal(Owners(bench.Cluster.State), Owners(forecast.State));
            }
        );

    private static void ForEach(Action<SplitMix64, ForecastBench, ForecastBench, WishCommand> check)
    {
        var taken = 0;
        for (var seed = 1; seed <= Clusters; seed++)
        {
            var random = new SplitMix64((ulong)seed);
            var definition = RandomCluster.Of(random, random.Between(3, 6));
            var (bench, twin) = (new ForecastBench(definition), new ForecastBench(definition));
            var wish = Wish(random, bench.Cluster.State);
            if (Decider.Decide(bench.Cluster.State, wish).Events.IsEmpty)
                continue;
            taken++;
            var wrong = bench.Cluster.Hosts.Values.ElementAt(random.Below(bench.Cluster.Hosts.Count));
            wrong.ClockError = TimeSpan.FromDays(random.Between(-3, 3));
            try
            {
                check(random, bench, twin, wish);
            }
            catch (Exception e) when (e is Xunit.Sdk.IAssertionException)
            {
                Assert.Fail($"seed {seed}, {wish}: {e.Message}");
            }
        }
        Assert.True(taken > Clusters / 2, $"only {taken} commands had an effect");
    }

    /// <summary>Lets time pass, after which another node leads.</summary>
    private static void Pass(SplitMix64 random, ModelCluster cluster, TimeSpan time)
    {
        cluster.Settle();
        cluster.Now += time;
        cluster.Leader = cluster.State.Voters[random.Below(cluster.State.Voters.Count)];
        cluster.Settle();
    }

    private static WishCommand For(WishCommand wish, TimeSpan lasts) =>
        wish with
        {
            End = new WishEnd(DateTimeOffset.UnixEpoch + lasts, lasts),
        };

    private static WishCommand Wish(SplitMix64 random, ClusterState state)
    {
        var node = state.Nodes.Keys.ElementAt(random.Below(state.Nodes.Count));
        var slot = state.Slots.Keys.ElementAt(random.Below(state.Slots.Count));
        return random.Below(6) switch
        {
            0 => new SetStandby(node),
            1 => new RequestMove(slot, node),
            2 => new SwitchSlot(slot, SwitchKind.Stop),
            3 => new SwitchPartMaintenance([node.Value], IsOn: true),
            4 => new SwitchPartMaintenance([slot.ToString()], IsOn: true),
            _ => new EnterMaintenance(),
        };
    }

    private static Command Opposite(WishCommand wish) =>
        wish switch
        {
            SetStandby c => new Activate(c.Node),
            RequestMove c => new RequestMove(c.Slot, null),
            SwitchPartMaintenance c => new SwitchPartMaintenance(c.Names, IsOn: false),
            SwitchSlot c => new SwitchSlot(c.Slot, SwitchKind.Start),
            _ => new LeaveMaintenance(),
        };

    private static string Owners(ClusterState state) =>
        string.Join(' ', state.Slots.Values.Select(s => $"{s.Id}={s.Owner}/{s.Phase}"));
}
