using Drcm.Integration.Tests.Cli;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Http;

/// <summary>The status page in a crisis, on a small phone.</summary>
[Calm]
public sealed class CrisisPageTests
{
    private const string FirstResourceIsOnScreen =
        "$('resources').firstChild.getBoundingClientRect().bottom <= innerHeight "
        + "&& document.documentElement.scrollWidth <= innerWidth";

    private static readonly ClusterStatus NodeIsDown = FakeDaemon.Status with
    {
        Flapping = [new("ip:web@n1", false, 6, default)],
        Databases =
        [
            new(
                "postgres:shop",
                "n1",
                default,
                1,
                1,
                IsListInForce: true,
                ["n2"],
                0,
                null,
                null,
                [new("n2", "n2_ac2bc440", ReplicaRole.Standby, IsAwaited: true, "", 0, 0, 0, null, "")]
            ),
        ],
    };

    private static CancellationToken Ended => TestContext.Current.CancellationToken;

    [Fact]
    public async Task StatusPage_NodeIsDown_AnswersFirstAndFoldsTheRest()
    {
        Assert.SkipUnless(Chromium.IsInstalled, "needs chromium");
        await using var served = await ServedHttp.StartAsync();
        served.Source.Past(FakeDaemon.Event(1, "database.secured") with { Reason = "on n2_ac2bc440_slot, a_0123abcd" });
        await using var page = await OpenAsync(served, NodeIsDown);

        Assert.Equal("DEGRADED – n1 – drcm", await page.EvaluateAsync("document.title", Ended));
        Assert.Matches(
            "^DEGRADED: Clients are served.*\n+1 node down: n3; start its host.*\n+Details, and . more findings?$",
            await page.EvaluateAsync("$('health').innerText.trim()", Ended)
        );
        Assert.Equal("true", await page.EvaluateAsync(FirstResourceIsOnScreen, Ended));
        await page.UntilShownAsync("takes over: yes", Ended);
        await page.UntilShownAsync("on n2, a_0123abcd", Ended);

        Assert.Equal("false", await page.EvaluateAsync("$('f-node').checkVisibility()", Ended));
        await page.EvaluateAsync("$('f-open').click()", Ended);
        Assert.Equal("true", await page.EvaluateAsync("$('f-node').checkVisibility()", Ended));
    }

    [Fact]
    public async Task StatusPage_NoQuorum_HasNoOldReasonsAndFoldsTheRecovery()
    {
        Assert.SkipUnless(Chromium.IsInstalled, "needs chromium");
        await using var served = await ServedHttp.StartAsync();
        var silent = NodeIsDown.Nodes[1] with { HeardMs = 15000, SilentMs = 15000, Reason = "it was activated" };
        await using var page = await OpenAsync(
            served,
            NodeIsDown with
            {
                Cluster = NodeIsDown.Cluster with { HasQuorum = false, LeaseRemainingMs = 0 },
                Nodes = NodeIsDown.Nodes.SetItem(1, silent),
                Slots = [NodeIsDown.Slots[0] with { IsUnconfirmed = true }],
            }
        );

        var shown = await page.EvaluateAsync("document.body.innerText", Ended);
        Assert.Matches(
            "(?s)CRITICAL: n1 cannot tell whether clients.*drcm ping.*1 unconfirmed.*n2 has been silent",
            shown
        );
        Assert.DoesNotMatch("recover|1 not running|was activated|n1 was down", shown);
        Assert.Equal("true", await page.EvaluateAsync(FirstResourceIsOnScreen, Ended));

        await page.EvaluateAsync("$('health').querySelector('summary').click()", Ended);
        await page.UntilShownAsync("drcm cluster recover --dry-run", Ended);
    }

    private static async Task<Chromium> OpenAsync(ServedHttp served, ClusterStatus status)
    {
        served.Source.Shown = status;
        var page = await Chromium.StartAsync(Ended);
        try
        {
            await page.ResizeAsync(360, 640, Ended);
            await page.GoAsync(served.Client.BaseAddress!, Ended);
            await page.UntilShownAsync("eth0 192.0.2.1/24", Ended);
            return page;
        }
        catch
        {
            await page.DisposeAsync();
            throw;
        }
    }
}
