using System.Text.Json;
using Drcm.Integration.Tests.Cli;
using Drcm.Node.History.AuditTool;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Http;

/// <summary>The status page with 500 resources, in a real browser.</summary>
[Calm]
public sealed class LargeClusterPageTests
{
    private const string Names =
        "[...document.querySelectorAll('#resources td.name b')].map(b => b.textContent).join(' ')";
    private const string Marked = "<img src=x>";

    private static CancellationToken Ended => TestContext.Current.CancellationToken;

    [Fact]
    public async Task StatusPage_With500Resources_ShowsProblemsFirstAndFiltersAndUnfolds()
    {
        Assert.SkipUnless(Chromium.IsInstalled, "needs chromium");
        await using var served = await ServedHttp.StartAsync();
        served.Source.Shown = FakeDaemon.Status with { Slots = [.. Slots()] };
        await using var page = await Chromium.StartAsync(Ended);
        await page.ResizeAsync(360, 740, Ended);
        await page.GoAsync(served.Client.BaseAddress!, Ended);
        await page.UntilShownAsync("500 resources", Ended);

        Assert.StartsWith(
            "group:g77 ip:g77 service:g77 service:s250 group:g1 group:g2 ",
            await page.EvaluateAsync(Names, Ended),
            StringComparison.Ordinal
        );
        await IsAsync(
            "n3 down,1 not running,1 on a backup,498 running at home",
            "[...$('counts').children].map(b => b.textContent)"
        );
        await IsAsync(
            "true",
            "$('counts').getBoundingClientRect().bottom < innerHeight && document.documentElement.scrollWidth <= "
                + "innerWidth"
        );
        await IsAsync("0", "document.images.length");

        await DoAsync("document.querySelector('[data-key=\"group:g77@n1\"]').click()");
        await DoAsync("(b => { b.focus(); b.click(); })(document.querySelector('[data-key=\"group:g2@n2\"]'))");
        await DoAsync("drawResources()");
        Assert.StartsWith(
            "group:g77 service:s250 group:g1 group:g2 ip:g2 service:g2 group:g3 ",
            await page.EvaluateAsync(Names, Ended),
            StringComparison.Ordinal
        );
        await IsAsync(
            "group:g2 true",
            "document.activeElement.textContent + ' ' + document.activeElement.ariaExpanded"
        );

        await ChooseAsync("state", "away");
        await IsAsync("service:s250", Names);
        await ChooseAsync("state", "");
        await ChooseAsync("node", "n1");
        await IsAsync("251 of 500 resources", "$('shown').textContent");
        await ChooseAsync("kind", "ip");
        await IsAsync("50 of 500 resources", "$('shown').textContent");
        await ChooseAsync("text", "G99");
        await IsAsync("group:g99 ip:g99", Names);
        await IsAsync("#node=n1&kind=ip&text=G99", "location.hash");
        await ChooseAsync("text", Marked);
        await IsAsync("None of 500 resources matches.", "$('shown').textContent");

        await DoAsync("$('reset').click(), $('more').click()");
        await IsAsync("400", "document.querySelectorAll('#resources tr:not(.member)').length");
        await DoAsync("location.hash = 'state=down'");
        await page.UntilShownAsync("1 of 500 resources", Ended);

        Task DoAsync(string script) => page.EvaluateAsync($"({script})", Ended);

        Task ChooseAsync(string filter, string value) =>
            DoAsync(
                $"$('f-{filter}').value = {JsonSerializer.Serialize(value)}, "
                    + $"$('f-{filter}').dispatchEvent(new Event('input'))"
            );

        async Task IsAsync(string expected, string expression) =>
            Assert.Equal(expected, await page.EvaluateAsync(expression, Ended));
    }

    [Fact]
    public async Task StatusPage_DatabaseFails_BeginsWithItAndListsTheBadChecks()
    {
        Assert.SkipUnless(Chromium.IsInstalled, "needs chromium");
        const string Why = "start failed: max_connections is too low";
        await using var served = await ServedHttp.StartAsync();
        served.Source.Shown = FakeDaemon.Status with
        {
            Slots =
            [
                Slot("application", "app", 2) with
                {
                    Phase = SlotPhase.Free,
                    Owner = null,
                    Lacks = "service:db",
                },
                Slot("ip", "www", 2),
                Slot("service", "db", 1) with
                {
                    IsFailing = true,
                    WhyFailing = Why,
                    LastFailure = Why,
                },
            ],
            Unfit = [new("n2", "check:ready", "it answers 503", DateTimeOffset.UnixEpoch, ["ip:www@n2"])],
        };
        await using var page = await Chromium.StartAsync(Ended);
        await page.ResizeAsync(1200, 900, Ended);

        await page.GoAsync(served.Client.BaseAddress!, Ended);

        await page.UntilShownAsync("Bad checks", Ended);
        await page.PictureAsync("cause", Ended);
        Assert.StartsWith(
            $"db does not run, because it fails on n1: {Why}. drcm why db says more.|app does not run without db.|"
                + "Perhaps because of that, check:ready is bad on n2",
            await page.EvaluateAsync(
                "[...$('health').querySelectorAll('details p')].map(p => p.textContent).join('|')",
                Ended
            ),
            StringComparison.Ordinal
        );
        Assert.Matches(
            "^ip:www.*check bad.*check:ready is bad: it answers 503$",
            await page.EvaluateAsync("$('resources').children[1].textContent", Ended)
        );
    }

    [Fact]
    public async Task StatusPage_CheckOfAnAddressWasBad_TimelineHasTheOutage()
    {
        Assert.SkipUnless(Chromium.IsInstalled, "needs chromium");
        await using var served = await ServedHttp.StartAsync();
        served.Source.Shown = FakeDaemon.Status with { Slots = [Slot("ip", "www", 1), Slot("ip", "mail", 1)] };
        var now = DateTimeOffset.UtcNow;
        var outage = new OutageLine("ip:www@n1", now.AddHours(-2), now.AddHours(-1), 3600, 0, "check", "n1", 9, "503");
        var history = JsonSerializer.Serialize(
            new AuditJsonOwners(now, now, long.MaxValue, []) { Outages = [outage] },
            AuditJson.Default.AuditJsonOwners
        );
        await using var page = await Chromium.StartAsync(Ended);
        await page.ResizeAsync(1200, 1100, Ended);
        await page.GoAsync(served.Client.BaseAddress!, Ended);
        await page.UntilShownAsync("ip:www", Ended);

        await page.EvaluateAsync($"(owned = {history}, drawTimeline())", Ended);

        await page.UntilShownAsync("no answer for clients", Ended);
        await page.PictureAsync("outage", Ended);
        Assert.Matches(
            "^No answer for clients, [^|]*: 503$",
            await page.EvaluateAsync(
                "[...document.querySelectorAll('svg .outage')].map(o => o.textContent).join('|')",
                Ended
            )
        );
    }

    [Fact]
    public async Task StatusPage_ProblemAndNotes_BannerHasTheProblemAndAGroupAppearsOnce()
    {
        Assert.SkipUnless(Chromium.IsInstalled, "needs chromium");
        await using var served = await ServedHttp.StartAsync();
        SlotLine[] members = [.. Slots().Take(2)];
        served.Source.Shown = FakeDaemon.Status with
        {
            Slots = [.. members, Slot("service", "db", 1) with { Phase = SlotPhase.Unknown, Owner = "n3" }],
            Without = [new("locked memory", "its guard may be late", "CAP_IPC_LOCK")],
            Flapping = [new("ip:g1@n1", false, 6, default), new("service:g1@n1", false, 6, default)],
        };
        foreach (var (i, member) in members.Index())
        {
            var line = FakeDaemon.Event(i + 1, "resource.started", slot: member.Slot);
            served.Source.Past(line with { At = DateTimeOffset.UnixEpoch, Reason = $"n1 started {member.Slot}" });
        }
        await using var page = await Chromium.StartAsync(Ended);
        await page.ResizeAsync(1200, 1300, Ended);

        await page.GoAsync(served.Client.BaseAddress!, Ended);

        await page.UntilShownAsync("n1 started group:g1", Ended);
        await page.PictureAsync("notes", Ended);
        Assert.Equal("1", await page.EvaluateAsync("$('events').children.length", Ended));
        var banner = await page.EvaluateAsync("$('health').innerHTML", Ended);
        Assert.Matches("switch it off and run <code[^>]*>drcm node confirm-down n3</code>", banner);
        Assert.DoesNotMatch("CAP_IPC_LOCK|changed its owner", banner);
        Assert.Equal(
            "group:g1 changed its owner 6 times within an hour.|1 permanent note",
            await page.EvaluateAsync(
                "$('notes').querySelector('p').textContent + '|' + $('permanent').innerText.trim()",
                Ended
            )
        );
    }

    /// <summary>100 groups and 300 single services, in turns on n1 and n2. One has failed, one runs on its
    /// backup.</summary>
    private static IEnumerable<SlotLine> Slots()
    {
        for (var i = 1; i <= 100; i++)
        {
            yield return Slot("ip", $"g{i}", i) with
            {
                Group = $"group:g{i}",
                GroupPlace = 1,
            };
            yield return Slot("service", $"g{i}", i) with
            {
                Group = $"group:g{i}",
                GroupPlace = 2,
                IsFailing = i == 77,
                LastFailure = Marked,
            };
        }
        for (var i = 1; i <= 300; i++)
            yield return Slot("service", $"s{i}", i) with
            {
                Owner = i == 250 ? "n1" : Home(i),
            };
    }

    private static string Home(int number) => number % 2 == 1 ? "n1" : "n2";

    private static SlotLine Slot(string kind, string nickname, int number) =>
        new(
            $"{kind}:{nickname}@{Home(number)}",
            kind,
            nickname,
            Home(number),
            Home(number),
            SlotPhase.Started,
            1,
            DateTimeOffset.UnixEpoch,
            "it is at home",
            [],
            "",
            IsExclusive: true,
            IsRetired: false,
            null,
            [],
            ""
        );
}
