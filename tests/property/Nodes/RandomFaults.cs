using Drcm.Simulation.Cluster;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>Some seeds of the whole-cluster simulation: random faults hit the real cores, and every step is checked for
/// safety. Then all faults end, and the cluster must settle within a time limit. A failure prints its seed.
/// <c>DRCM_SEED=n</c> runs only that seed, and <c>DRCM_SEEDS=n</c> runs more. For many seeds, <c>tests/simulation --
/// cluster</c> is faster.</summary>
public sealed class RandomFaults
{
    private const int SeedsDefault = 20;

    [Fact]
    public void AtMostOneOwnerPerResource_ThenEverySlotOwned()
    {
        var first = ulong.TryParse(Environment.GetEnvironmentVariable("DRCM_SEED"), out var one) ? one : 1;
        var count = int.TryParse(Environment.GetEnvironmentVariable("DRCM_SEEDS"), out var n) ? n : SeedsDefault;
        if (one > 0)
            count = 1;
        for (var seed = first; seed < first + (ulong)count; seed++)
        {
            var run = new ClusterRun(
                ClusterStory.Of(seed, nodes: null, new ClusterOptions().Faulty),
                WorldRules.WithWords
            ).Run(mustSettle: true);
            Assert.True(run.Violation.Length == 0, $"seed {seed}: {run.Violation}\n{run.World.Story}\n{run.Story}");
        }
    }
}
