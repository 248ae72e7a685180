extern alias daemon;

using Xunit;
using Patience = daemon::Drcm.Node.Host.Clock.Patience;

namespace Drcm.Integration.Tests.Node.Host;

public sealed class PatienceTests
{
    [Theory]
    [InlineData(null, 1)]
    [InlineData("", 1)]
    [InlineData("much", 1)]
    [InlineData("0.5", 1)]
    [InlineData("0", 1)]
    [InlineData("-3", 1)]
    [InlineData("10", 10)]
    [InlineData("1000000", 100)]
    public void FactorOf_AnyValue_NeverShortensAndHasALimit(string? value, int factor) =>
        Assert.Equal(factor, Patience.FactorOf(value));
}
