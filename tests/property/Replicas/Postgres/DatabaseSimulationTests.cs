using Drcm.Simulation.Databases;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

/// <summary>Some seeds of the simulation of replicated databases. <c>tests/simulation -- databases</c> tries
/// many.</summary>
public sealed class DatabaseSimulationTests
{
    private const ulong Seeds = 200;

    public static TheoryData<string> Breaks => [.. DatabaseBreaks.All.Keys];

    [Fact]
    public void Run_UnderFaults_LosesNoAcknowledgedRow()
    {
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            var run = new DatabaseRun(seed, DatabaseRules.All);
            Assert.True(
                run.Run().Length == 0,
                $"seed {seed}: {run.World.Violation}\n{string.Join('\n', run.World.Story)}"
            );
        }
    }

    [Fact]
    public void Run_WithRestoresAndUpgrades_LosesNoAcknowledgedRow()
    {
        for (var seed = DatabaseRun.FirstWithSites; seed < DatabaseRun.FirstWithSites + Seeds; seed++)
        {
            var run = new DatabaseRun(seed, DatabaseRules.All);
            Assert.True(run.Run() is "", $"seed {seed}: {run.World.Violation}\n{string.Join('\n', run.World.Story)}");
        }
    }

    [Fact]
    public void Run_WithSetBacksAndChangesOfSync_LosesNoRowUnannounced()
    {
        for (var seed = DatabaseRun.FirstWithMishaps; seed < DatabaseRun.FirstWithMishaps + Seeds; seed++)
        {
            var run = new DatabaseRun(seed, DatabaseRules.All);
            Assert.True(run.Run() is "", $"seed {seed}: {run.World.Violation}\n{string.Join('\n', run.World.Story)}");
        }
    }

    [Fact]
    public void Run_OperatorChoosesTheReplicaWithTheRowsOfASetBack_LosesNoRowUnannounced() =>
        Assert.Equal("", new DatabaseRun(15429601, DatabaseRules.All).Run());

    [Fact]
    public void Run_ANewPrimaryFailsBeforeItsListIsProven_AReplicaTakesOverWithAllRows()
    {
        var takeovers = 0;
        for (ulong offset = 0; offset < Seeds; offset++)
        {
            var seed = DatabaseRun.FirstWithEarlySuccessors + offset;
            var run = new DatabaseRun(seed, DatabaseRules.All);
            Assert.True(run.Run() is "", $"seed {seed}: {run.World.Violation}\n{string.Join('\n', run.World.Story)}");
            takeovers += run.World.Leader.EarlyTakeovers;
        }
        Assert.NotEqual(0, takeovers);
    }

    [Fact]
    public void Run_OfTwoNodesWithoutAWitness_LosesNoAcknowledgedRow()
    {
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            var run = new PairedRun(seed, DatabaseRules.All);
            Assert.True(run.Run() is { Length: 0 }, $"seed {seed}:\n{string.Join('\n', run.Story)}");
        }
    }

    [Theory]
    [MemberData(nameof(Breaks))]
    public void Run_WithoutAPartOfARule_LosesARow(string name) => Assert.NotNull(DatabaseBreaks.FirstLoss(name));
}
