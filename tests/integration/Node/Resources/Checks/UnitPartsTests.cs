using Drcm.Node.Resources.Checks;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Checks;

public sealed class UnitPartsTests
{
    private const string Main = "postgresql@15-main.service";

    [Theory]
    [InlineData(true, "active", false, false)]
    [InlineData(true, "failed", false, true)]
    [InlineData(true, "deactivating", false, true)]
    [InlineData(true, "inactive", false, true)]
    [InlineData(true, "inactive", true, false)]
    [InlineData(true, null, false, false)]
    [InlineData(false, "inactive", false, false)]
    [InlineData(false, "failed", false, true)]
    public async Task WhyDead_StateOfAPart_NamesItIfItHasDied(bool isWanted, string? state, bool isDone, bool isDead)
    {
        var parts = new UnitParts(isWanted ? [Main, "network.target"] : [], [Main]);

        var why = await parts.WhyDeadAsync(_ => Task.FromResult(state is null ? null : new PartState(state, isDone)));

        Assert.Equal(isDead ? $"{Main} is {state}" : null, why);
    }
}
