using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;
using Xunit;

namespace Drcm.Property.Tests.Views.Forecasts;

/// <summary>What a forecast says about a command is what happens after the command.</summary>
public sealed class AgreementTests
{
    private const int Clusters = 150;

    [Fact]
    public void After_RandomCommandInRandomCluster_ResourcesEndWhereTheForecastSays()
    {
        var moved = 0;
        for (var seed = 1; seed <= Clusters; seed++)
        {
            var random = new SplitMix64((ulong)seed);
            var bench = new ForecastBench(RandomCluster.Of(random, random.Between(3, 6)));
            for (var step = 0; step < 3; step++)
            {
                var command = Command(random, bench.Cluster.State);
                var forecast = bench.Begin();
                var result = forecast.After(new WhatIf.Commanded(command));
                var (before, known) = (bench.Cluster.State, bench.Cluster.Log.Count);
                bench.Cluster.Ask(command);
                bench.Cluster.Settle();

                if (!result.Steps.IsEmpty)
                    moved++;
                Assert.True(result.IsSettled, $"seed {seed}: {command} does not come to rest");
                Assert.True(
                    Owners(bench.Cluster.State) == Owners(forecast.State),
                    $"seed {seed}, {command}:\nforecast {Owners(forecast.State)}\n"
                        + $"happened {Owners(bench.Cluster.State)}"
                );
                var (said, happened) = (Steps(result), Steps(before, bench.Cluster.Log.Skip(known)));
                Assert.True(said == happened, $"seed {seed}, {command}:\nforecast {said}\nhappened {happened}");
            }
        }
        Assert.True(moved > Clusters / 2, $"only {moved} commands had an effect");
    }

    private static Command Command(SplitMix64 random, ClusterState state)
    {
        var node = state.Nodes.Keys.ElementAt(random.Below(state.Nodes.Count));
        var slot = state.Slots.Keys.ElementAt(random.Below(state.Slots.Count));
        return random.Below(7) switch
        {
            0 => new SetStandby(node),
            1 => new Activate(node),
            2 => new RequestMove(slot, node),
            3 => new SwitchSlot(slot, SwitchKind.Stop),
            4 => new SwitchSlot(slot, SwitchKind.Start),
            5 => new SwitchSlot(slot, SwitchKind.Restart),
            _ => new SwitchSlot(default, SwitchKind.Restart) { Resource = slot.Resource },
        };
    }

    /// <summary>Each slot with the nodes that stop and start it, in order.</summary>
    private static string Steps(ForecastResult result) =>
        Steps(result.Steps.Select(s => (s.Slot, $"{(s.Kind == StepKind.Stop ? "stop" : "start")} {s.Node}")));

    private static string Steps(
        ClusterState before,
        IEnumerable<(LogIndex Index, EventBatch Batch, Applied Applied)> log
    )
    {
        var steps = new List<(SlotId, string)>();
        foreach (var (_, batch, applied) in log)
        {
            foreach (var e in batch.Events)
            {
                if (e.Event is SlotRevoked revoked)
                    steps.Add((revoked.Slot, $"stop {before.Slots[revoked.Slot].Owner}"));
                if (e.Event is SlotAssigned assigned)
                    steps.Add((assigned.Slot, $"start {assigned.Node}"));
            }
            before = applied.State;
        }
        return Steps(steps);
    }

    private static string Steps(IEnumerable<(SlotId Slot, string What)> steps) =>
        string.Join(
            '\n',
            steps
                .GroupBy(s => s.Slot)
                .OrderBy(s => s.Key)
                .Select(s => $"{s.Key}: {string.Join(", ", s.Select(w => w.What))}")
        );

    private static string Owners(ClusterState state) =>
        string.Join(' ', state.Slots.Values.Select(s => $"{s.Id}={s.Owner}/{Words.Of(s.Phase)}"));
}
