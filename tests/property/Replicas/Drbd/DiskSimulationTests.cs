using Drcm.Simulation.Disks;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Drbd;

/// <summary>Some seeds of the simulation of DRBD resources. <c>tests/simulation -- disks</c> tries many.</summary>
public sealed class DiskSimulationTests
{
    private const ulong Seeds = 100;

    public static TheoryData<string> Breaks => [.. DiskBreaks.All.Keys];

    [Fact]
    public void Run_UnderFaults_LosesNoAcknowledgedWrite()
    {
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            var run = new DiskRun(seed, DiskRules.All);
            Assert.True(
                run.Run().Length == 0,
                $"seed {seed}: {run.World.Violation}\n{string.Join('\n', run.World.Story)}"
            );
        }
    }

    [Fact]
    public void Run_PeerRebootsUnnoticedWhileItIsSynchronised_LosesNoAcknowledgedWrite() =>
        Assert.Empty(new DiskRun(8605458, DiskRules.All).Run());

    [Fact]
    public void Run_SlotIsRevokedBeforeItsMount_AHostWrites() =>
        Assert.Empty(new DiskRun(15432209, DiskRules.All).Run());

    [Fact]
    public void Run_OfTwoNodesWithoutAWitness_LosesNoAcknowledgedWrite()
    {
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            var run = new PairedDisks(seed, DiskRules.All);
            Assert.True(run.Run().Length == 0, $"seed {seed}:\n{string.Join('\n', run.Story)}");
        }
    }

    [Theory]
    [MemberData(nameof(Breaks))]
    public void Run_WithoutAPartOfTheProtocol_LosesAWrite(string name) => Assert.NotNull(DiskBreaks.FirstLoss(name));
}
