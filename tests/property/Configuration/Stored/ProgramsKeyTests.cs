using Drcm.StateMachine.Configuration.Stored;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Stored;

public sealed class ProgramsKeyTests
{
    [Fact]
    public void Missing_ProgramsOfAVendor_WaitForLevelSix()
    {
        var definition = SyncCopiesTests.Read("programs=/opt/vendor/17/bin").Definition!;

        var feature = Assert.Single(FeatureTable.Missing(FeatureTable.All, definition, level: 5));
        Assert.StartsWith("programs in ", feature.Name, StringComparison.Ordinal);
        Assert.Empty(FeatureTable.Missing(FeatureTable.All, definition, level: 6));
    }
}
