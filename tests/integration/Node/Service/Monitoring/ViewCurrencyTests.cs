using Drcm.Node.Service.Scraping;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Monitoring;

/// <summary>When a node reports the state of the cluster.</summary>
public sealed class ViewCurrencyTests
{
    /// <param name="scrapes">One every 5 s. q: with a quorum; e: a majority, but no leader; c: cut off.</param>
    [Theory]
    [InlineData("qeqeq", "11111")]
    [InlineData("qeeeq", "11101")]
    [InlineData("qceq", "1001")]
    [InlineData("eq", "01")]
    public void IsCurrent_WithoutAQuorum_OnlyDuringAnElectionThatFollowsOne(string scrapes, string expected)
    {
        var (currency, timeout) = (new ViewCurrency(), TimeSpan.FromSeconds(1));

        var answers = scrapes.Select((s, i) => currency.IsCurrent(timeout * 5 * i, s == 'q', s != 'c', timeout));

        Assert.Equal(expected, string.Concat(answers.Select(isCurrent => isCurrent ? '1' : '0')));
    }
}
