using Drcm.Node.Resources.Checks;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Checks;

public sealed class UnitPartsTests
{
    private const string Main = "postgresql@15-main.service";

    [Theory]
    [InlineData(true, "active", "forking", false)]
    [InlineData(true, "failed", "forking", true)]
    [InlineData(true, "deactivating", "forking", true)]
    [InlineData(true, "inactive", "forking", true)]
    [InlineData(true, "inactive", "oneshot", false)]
    [InlineData(true, null, null, false)]
    [InlineData(false, "inactive", "forking", false)]
    [InlineData(false, "failed", "forking", true)]
    public async Task WhyDead_StateOfAPart_NamesItIfItHasDied(bool isWanted, string? state, string? type, bool isDead)
    {
        var parts = new UnitParts(isWanted ? [Main, "network.target"] : [], [Main]);

        var why = await parts.WhyDeadAsync((_, property) => Task.FromResult(property == "Type" ? type : state));

        Assert.Equal(isDead ? $"{Main} is {state}" : null, why);
    }
}
