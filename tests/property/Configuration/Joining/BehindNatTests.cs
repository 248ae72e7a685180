using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Joining;

public sealed class BehindNatTests
{
    [Fact]
    public void AddTo_WitnessBehindNat_MarksOnlyItsSection()
    {
        var first = new NewNode("n1", "h1", "10.0.0.1", IsWitness: false).FirstFile();
        var witness = new NewNode("w", "h2", "192.0.2.9", IsWitness: true) { IsBehindNat = true };

        var definition = CmConfigReader.Read(witness.AddTo(first)).Definition!;

        Assert.Equal("w", Assert.Single(definition.Nodes, node => node.IsBehindNat).Id.Value);
        var feature = Assert.Single(FeatureTable.Missing(FeatureTable.All, definition, level: 4));
        Assert.StartsWith("behind_nat", feature.Name, StringComparison.Ordinal);
    }
}
