using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Describing;

public sealed class ClusterNameTests
{
    [Theory]
    [InlineData("shop-1", "shop-1", false)]
    [InlineData("", null, false)]
    [InlineData("my shop", null, true)]
    [InlineData("a123456789b123456789c123456789d123456789e", null, true)]
    public void Read_OnlyAGoodName_IsStoredAndNeedsTheFifthLevel(string written, string? name, bool isRefused)
    {
        var file = CmConfigReader.Read(
            $"[CM_SERVER]\ncluster_name = {written}\n"
                + "[CM_NODE]\nnodename = n1\nhostname = n1\nkeep_alive_ip = 192.0.2.1\n"
        );
        var stored = CanonicalText.Render(file.Definition!);
        var missing = FeatureTable.Missing(FeatureTable.All, file.Definition!, FeatureLevel.Fourth);

        Assert.Equal(name, StoredText.Read(stored).Name);
        Assert.Equal(name is not null, stored.Contains("cluster_name", StringComparison.Ordinal));
        Assert.Equal(name is null, missing.IsEmpty);
        Assert.Equal(isRefused, file.Diagnostics.Any(d => $"{d}".Contains("at most 40", StringComparison.Ordinal)));
    }
}
