using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Http;

/// <summary>What a person sees on the status page of a node, in a real browser, while a cluster lives through a
/// takeover.</summary>
internal static class StatusPageStory
{
    private const int DesktopWidth = 1200;
    private const int PhoneWidth = 360;
    private const int Height = 1100;

    private const string HealthyRowsHaveTwoLines =
        "[...document.querySelectorAll('tr.calm')].length > 2 && [...document.querySelectorAll('tr.calm')].every(r => "
        + "r.offsetHeight < 3 * parseFloat(getComputedStyle(document.body).lineHeight))";

    private const string NoRowRepeatsItsName =
        "[...document.querySelectorAll('#resources tr')].every(r => "
        + "!r.querySelector('.why').textContent.includes(r.querySelector('b').textContent))";

    /// <summary>Every resource runs on its home node.</summary>
    public static async Task SeeHealthyAsync(Chromium page, string node, int bars, CancellationToken cancellationToken)
    {
        await page.ResizeAsync(DesktopWidth, Height, cancellationToken);
        await page.GoAsync(new Uri($"http://{node}/"), cancellationToken);
        await page.UntilShownAsync("running", cancellationToken);
        await UntilBarsAsync(page, bars, cancellationToken);
        await page.PictureAsync("before", cancellationToken);
        await page.ResizeAsync(PhoneWidth, Height, cancellationToken);
        await page.PictureAsync("phone-before", cancellationToken);
        Assert.Equal("true", await page.EvaluateAsync(HealthyRowsHaveTwoLines, cancellationToken));
        Assert.Equal("true", await page.EvaluateAsync(NoRowRepeatsItsName, cancellationToken));
        await page.ResizeAsync(DesktopWidth, Height, cancellationToken);
    }

    /// <param name="reason">Text of an event that contains HTML markup.</param>
    public static async Task SeeTakeoverAsync(
        Chromium page,
        int bars,
        string reason,
        CancellationToken cancellationToken
    )
    {
        await page.UntilShownAsync("running on a backup", cancellationToken);
        await page.UntilShownAsync(reason, cancellationToken);
        await UntilBarsAsync(page, bars, cancellationToken);
        await page.PictureAsync("after", cancellationToken);
        await page.PreferAsync("dark", cancellationToken);
        await page.PictureAsync("dark", cancellationToken);
        await page.ResizeAsync(PhoneWidth, Height, cancellationToken);
        Assert.Equal(
            "true",
            await page.EvaluateAsync($"document.documentElement.scrollWidth <= {PhoneWidth}", cancellationToken)
        );
        await page.PictureAsync("phone-dark", cancellationToken);
        var dark = await page.EvaluateAsync("getComputedStyle(document.body).backgroundColor", cancellationToken);
        await page.PreferAsync("light", cancellationToken);
        Assert.NotEqual(
            dark,
            await page.EvaluateAsync("getComputedStyle(document.body).backgroundColor", cancellationToken)
        );
        await page.PictureAsync("phone", cancellationToken);
        await page.ResizeAsync(DesktopWidth, Height, cancellationToken);
    }

    /// <summary>The daemon has ended: the page shows since when, and links to the other nodes.</summary>
    public static async Task SeeEndAsync(Chromium page, string otherNode, CancellationToken cancellationToken)
    {
        await page.UntilShownAsync("The daemon of this node has not answered since", cancellationToken);
        Assert.Equal(
            $"http://{otherNode}/",
            await page.EvaluateAsync("document.querySelector('#health a').href", cancellationToken)
        );
        await page.PictureAsync("gone", cancellationToken);
    }

    private static Task UntilBarsAsync(Chromium page, int bars, CancellationToken cancellationToken) =>
        page.UntilAsync($"document.querySelectorAll('#timeline rect').length == {bars}", cancellationToken);
}
