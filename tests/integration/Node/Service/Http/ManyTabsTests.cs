using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Http;

/// <summary>A browser opens six connections to a host, for all of its tabs together.</summary>
[Calm]
public sealed class ManyTabsTests
{
    private const int Tabs = 9;

    private static CancellationToken Ended => TestContext.Current.CancellationToken;

    [Fact]
    public async Task StatusPage_InMoreTabsThanTheBrowserHasConnections_EachIsAnswered()
    {
        Assert.SkipUnless(Chromium.IsInstalled, "needs chromium");
        await using var served = await ServedHttp.StartAsync();
        await using var browser = await Chromium.StartAsync(Ended);
        var tabs = new List<BrowserTab>();
        try
        {
            for (var i = 0; i < Tabs; i++)
                tabs.Add(await browser.OpenAsync(served.Client.BaseAddress!, Ended));
            foreach (var tab in tabs)
                await tab.UntilAsync("typeof ask == 'function'", Ended);

            foreach (var tab in tabs)
                await tab.EvaluateAsync(
                    "ask('/healthz').then(() => window.fate = 'answered', () => window.fate = 'lost')",
                    Ended
                );

            foreach (var tab in tabs)
            {
                await tab.UntilAsync("'fate' in window", Ended);
                Assert.Equal("answered", await tab.EvaluateAsync("window.fate", Ended));
            }
        }
        finally
        {
            foreach (var tab in tabs)
                await tab.DisposeAsync();
        }
    }
}
