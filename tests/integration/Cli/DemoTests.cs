using System.Text.Json;
using System.Text.RegularExpressions;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>The demo with real daemons. Times depend on the machine, so they are only compared with each other. A
/// daemon that stands still for a second is killed by its guard, and the demo has failed then, so nothing else runs at
/// the same time.</summary>
[Timed]
public sealed partial class DemoTests : IDisposable
{
    /// <summary>Limit for a takeover, as a multiple of D. It allows for a machine that is busy with other
    /// work.</summary>
    private const double TakeoverPerBound = 20;

    private readonly TemporaryDirectory _directory = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Demo_Json_TellsOfTakeoverAndFailbackWithoutOverlap()
    {
        var result = await RunProgram.ToEndAsync(RunProgram.Drcm, ["demo", "--json"], Token);

        Assert.True(result.Exit == 0, result.Errors);
        using var json = JsonDocument.Parse(result.Output);
        var story = json.RootElement;
        Assert.True(story.GetProperty("ok").GetBoolean());
        Assert.Equal(3, story.GetProperty("nodes").GetInt32());
        Assert.Equal(9, story.GetProperty("resources").GetInt32());
        Assert.Equal(0, story.GetProperty("overlap_ms").GetDouble());
        Assert.True(story.GetProperty("events").GetInt32() > 0);
        var bound = story.GetProperty("detection_bound_ms").GetDouble();
        Assert.InRange(story.GetProperty("takeover_ms").GetDouble() / bound, 0.1, TakeoverPerBound);
        Assert.True(story.GetProperty("healthy_ms").GetDouble() > 0);
        Assert.True(story.GetProperty("failback_ms").GetDouble() > 0);
    }

    [Fact]
    public async Task Demo_TwoNodes_AddsAWitnessAndSaysSo()
    {
        var config = _directory.Write("cm.cfg", TwoNodes);
        using var demo = RunProgram.StartInterruptible("demo", "--stay", "--config", config);
        var said = "";
        while (!said.Contains("in a browser", StringComparison.Ordinal))
        {
            var line = await demo.StandardOutput.ReadLineAsync(Token);
            if (line is null)
                Assert.Fail(await demo.StandardError.ReadToEndAsync(Token));
            said += line + "\n";
        }
        var page = await PageAsync(new Uri(PageAddress().Match(said).Value));
        await RunProgram.InterruptAsync(demo, Token);

        Assert.StartsWith("<!doctype html>", page, StringComparison.Ordinal);
        Assert.Contains("a witness that runs no resources is added", said, StringComparison.Ordinal);
        Assert.Contains("3 daemons start", said, StringComparison.Ordinal);
    }

    /// <summary>A takeover takes a minute, so that the interruption comes before its end.</summary>
    [Fact]
    public async Task Demo_Interrupted_LeavesNothingBehind()
    {
        var config = _directory.Write(
            "cm.cfg",
            TwoNodes.Replace(
                "dead_node_count = 60;",
                "keep_alive_interval_ms = 100\ndead_node_count = 600\nelection_timeout_ms = 750",
                StringComparison.Ordinal
            )
        );
        using var demo = RunProgram.StartInterruptible("demo", "--config", config);
        string? directory = null;
        while (await demo.StandardOutput.ReadLineAsync(Token) is { } line)
        {
            if (DirectoryName().Match(line) is { Success: true } match)
                directory = match.Value;
            if (line.Contains("healthy after", StringComparison.Ordinal))
                break;
        }
        Assert.NotNull(directory);
        Assert.NotEmpty(ProcessesOf(directory));

        await RunProgram.InterruptAsync(demo, Token);

        Assert.Equal(130, demo.ExitCode);
        Assert.False(Directory.Exists(directory));
        Assert.Empty(ProcessesOf(directory));
    }

    [Fact]
    public async Task Demo_DaemonThatEndsAtOnce_FailsWithASentence()
    {
        var result = await RunProgram.ToEndAsync(
            RunProgram.Drcm,
            ["demo", "--json"],
            Token,
            ("DRCM_DRCMD", "/bin/false")
        );

        Assert.Equal(1, result.Exit);
        Assert.Contains("ended by itself", result.Errors, StringComparison.Ordinal);
        using var json = JsonDocument.Parse(result.Output);
        Assert.False(json.RootElement.GetProperty("ok").GetBoolean());
    }

    /// <summary>The port opens a moment after the daemon has begun its work.</summary>
    private static async Task<string> PageAsync(Uri address)
    {
        using var client = new HttpClient();
        var page = "";
        await Wait.UntilAsync(
            "the page is served",
            async limit =>
            {
                try
                {
                    page = await client.GetStringAsync(address, limit);
                    return true;
                }
                catch (HttpRequestException)
                {
                    return false;
                }
            },
            Token
        );
        return page;
    }

    private static List<string> ProcessesOf(string directory)
    {
        var found = new List<string>();
        foreach (var process in Directory.EnumerateDirectories("/proc").Where(path => char.IsAsciiDigit(path[^1])))
        {
            try
            {
                if (File.ReadAllText($"{process}/environ").Contains($"DRCM_DEMO={directory}", StringComparison.Ordinal))
                    found.Add(process);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                continue; // Gone meanwhile.
            }
        }
        return found;
    }

    [GeneratedRegex(@"/\S*drcm-demo-\d+", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex DirectoryName();

    [GeneratedRegex(@"http://\S+", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex PageAddress();

    private const string TwoNodes = """
        [CM_SERVER]
        dead_node_count = 60;
        [CM_CRONTABS]
        apps, /etc/drcm/crontabs/apps, /etc/cron.d, /etc/drcm/resources/crontab.sh
        [CM_IPADDRS]
        web, 192.168.122.25, 255.255.255.0, eth0:1, /etc/drcm/resources/ipv4addr.sh
        [CM_NODE]
        nodename = cmnode1
        hostname = vm1.example.com
        keep_alive_ip = 192.168.122.111
        node_floating_ip_addrs = web
        node_backup_crontabs = cmnode2:apps
        [CM_NODE]
        nodename = cmnode2
        hostname = vm2.example.com
        keep_alive_ip = 192.168.122.112
        node_crontabs = apps
        node_backup_floating_ip_addrs = cmnode1:web
        """;
}
