using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Service.Http;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>An application that every node lists as its own.</summary>
[Calm]
public sealed class EverywhereStories : IDisposable
{
    private readonly LoopbackCluster _cluster = new() { HttpPort = FreePort.Next() };

    private readonly TemporaryDirectory _files = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _cluster.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task Restart_ApplicationOnEveryNode_IsNodeByNodeAndEndsAtTheFirstThatFails()
    {
        var start = _files.Write(
            "start",
            $"#!/bin/sh\ntest ! -e {_files["broken"]}.$DRCM_NODE || {{ echo no room here; exit 1; }}\ntouch \"$1\"\n",
            isProgram: true
        );
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, Text(start));
        await _cluster.UntilAtHomeAsync(2, [1, 2, 3], Test);
        var before = await TokensAsync();
        await using var page = Chromium.IsInstalled ? await Chromium.StartAsync(Test) : null;

        await SeeAsync(page, "3 of 3 nodes", rows: 1);
        Assert.Matches(
            "\napplication:all +- +3 of 3 nodes +running",
            (await _cluster.RunAsync(2, ["status"], Test)).Output
        );
        var plan = await _cluster.RunAsync(2, ["resource", "restart", "all", "--dry-run"], Test);
        Assert.Matches(
            "(?s)stop .*all +n1 .*start .*all +n1 .*stop .*all +n2 .*start .*all +n2 .*stop .*all +n3 "
                + ".*start .*all +n3 ",
            plan.Output
        );
        Assert.Equal(before, await TokensAsync());

        var restarted = await _cluster.RunAsync(2, ["resource", "restart", "all", "--wait"], Test);
        Assert.True(restarted.Exit == 0, restarted.Errors);
        var after = await TokensAsync();
        Assert.True(before[2] < after[0] && after[0] < after[1] && after[1] < after[2], string.Join(' ', after));

        _files.Write("broken.n2", "");
        var failed = await _cluster.RunAsync(2, ["resource", "restart", "all", "--wait"], Test);
        Assert.Equal(1, failed.Exit);
        Assert.Contains("drcm: application:all@n2 does not run on n2: ", failed.Errors, StringComparison.Ordinal);
        Assert.Contains(
            "drcm: application:all@n3 was not restarted and goes on running; ",
            failed.Errors,
            StringComparison.Ordinal
        );
        Assert.Equal(after[2], (await TokensAsync())[2]);
        var why = await _cluster.RunAsync(3, ["why", "application:all@n3"], Test);
        Assert.Contains(
            "because application:all@n2 failed on n2: it was restarted on n1 only",
            why.Output,
            StringComparison.Ordinal
        );
        Assert.Matches(
            "\napplication:all +- +2 of 3 nodes +not everywhere .*\n  application:all +n2 +n2 +not running",
            (await _cluster.RunAsync(2, ["status"], Test)).Output
        );
        await SeeAsync(page, "2 of 3 nodes", rows: 2);
    }

    /// <param name="rows">Rows of the application on the status page.</param>
    private async Task SeeAsync(Chromium? page, string count, int rows)
    {
        if (page is null)
            return;
        await page.ResizeAsync(1200, 900, Test);
        await page.GoAsync(new Uri($"http://{_cluster.Address(1)}:{_cluster.HttpPort}/"), Test);
        await page.UntilShownAsync(count, Test);
        await page.PictureAsync($"everywhere-{rows}", Test);
        await page.ResizeAsync(360, 900, Test);
        await page.PictureAsync($"everywhere-{rows}-phone", Test);
        Assert.Equal(
            $"{rows}",
            await page.EvaluateAsync(
                "[...document.querySelectorAll('#resources b')].filter(b => "
                    + "b.textContent.startsWith('application:all')).length",
                Test
            )
        );
    }

    private string Text(string start)
    {
        var text = _cluster.Text([1, 2, 3]);
        var row = text.Split('\n')
            .First(l => l.StartsWith("app1,", StringComparison.Ordinal))
            .Replace("app1", "all", StringComparison.Ordinal);
        return text.Replace(
                "[CM_APPLICATIONS]\n",
                $"[CM_APPLICATIONS]\n{row.Replace(" touch ", $" {start} ", StringComparison.Ordinal)}\n",
                StringComparison.Ordinal
            )
            .Replace("node_applications = ", "node_applications = all, ", StringComparison.Ordinal);
    }

    /// <summary>Asks the node that carries out the commands. When they return, the others may not have read the result
    /// in the log yet.</summary>
    private async Task<long[]> TokensAsync() =>
        [.. (await _cluster.Control(2).StatusAsync(Test)).Slots.Where(s => s.Nickname == "all").Select(s => s.Token)];
}
