using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Describing;

/// <summary>What a cluster is said to survive.</summary>
public sealed class SurvivalTests
{
    /// <summary>What remains of a cluster with a witness when one of its two nodes has been removed.</summary>
    [Fact]
    public void Of_OneNodeAndAWitness_AdvisesAnotherNodeAndNoSecondWitness()
    {
        var definition = CmConfigReader.Read(Sample.Text(node2: "witness = 1")).Definition!;

        var survival = Survival.Of(ConfigSummary.Of(definition));

        Assert.Equal("a second machine that runs resources, as a backup of a", survival.HelpsMost);
        Assert.Contains("the loss of a, by crash or planned: nothing is taken over", survival.StopsFor);
    }
}
